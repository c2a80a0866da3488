package org.pgwatchdog.itest;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import org.pgwatchdog.itest.net.Await;

/// Says whether this machine has had CPU time to spare lately. The time of processes with a low priority counts as spare, because
/// `./test` runs the simulations in it.
final class MachineLoad {
    /// The interval at which [#sample] must be called.
    static final Duration PERIOD = Duration.ofMillis(500);

    private static final int SAMPLES = 30;

    /// The part of the CPU time that must be spare before another class begins.
    private static final double ROOM = 0.3;

    /// With less spare CPU time than this, a class that ends is not replaced.
    private static final double SATURATED = 0.2;

    private static final double UNLOADED = 0.8;

    // The columns of /proc/stat. Later columns repeat time that these contain.
    private static final int NICE = 1;
    private static final int IDLE = 3;
    private static final int IO_WAIT = 4;
    private static final int COLUMNS = 8;

    private final Deque<Ticks> samples = new ArrayDeque<>();

    private record Ticks(long spare, long total) {}

    /// Waits until most of the CPU time has been spare for a while.
    static void awaitIdle(Duration limit) {
        var load = new MachineLoad();
        Await.untilTrue(
                "an idle machine",
                limit,
                () -> {
                    load.sample();
                    return load.samples.size() == SAMPLES && load.spare() >= UNLOADED;
                });
    }

    void sample() {
        try {
            String allCpus = Files.readAllLines(Path.of("/proc/stat")).getFirst();
            long[] ticks =
                    Arrays.stream(allCpus.split(" +", -1))
                            .skip(1)
                            .limit(COLUMNS)
                            .mapToLong(Long::parseLong)
                            .toArray();
            samples.addLast(
                    new Ticks(
                            ticks[NICE] + ticks[IDLE] + ticks[IO_WAIT],
                            Arrays.stream(ticks).sum()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (samples.size() > SAMPLES) {
            samples.removeFirst();
        }
    }

    /// Forgets the samples, because the load is about to change.
    void reset() {
        samples.clear();
    }

    boolean hasRoom() {
        return samples.size() == SAMPLES && spare() >= ROOM;
    }

    boolean isSaturated() {
        return samples.size() == SAMPLES && spare() < SATURATED;
    }

    private double spare() {
        Ticks first = samples.getFirst();
        Ticks last = samples.getLast();
        return (double) (last.spare() - first.spare()) / (last.total() - first.total());
    }
}
