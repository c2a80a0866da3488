package org.pgwatchdog.itest;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;

/// Says whether this machine has had CPU time to spare lately. The time of processes with a low priority counts as spare, because
/// `./test` runs the simulations in it.
final class MachineLoad {
    /// The interval at which [#sample] must be called.
    static final Duration PERIOD = Duration.ofMillis(500);

    private static final int SAMPLES = 30;

    /// The part of the CPU time that must be spare before another class begins.
    private static final double ROOM = 0.3;

    // The columns of /proc/stat. Later columns repeat time that these contain.
    private static final int NICE = 1;
    private static final int IDLE = 3;
    private static final int IO_WAIT = 4;
    private static final int COLUMNS = 8;

    private final Deque<Ticks> samples = new ArrayDeque<>();

    private record Ticks(long spare, long total) {}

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
        if (samples.size() < SAMPLES) {
            return false;
        }
        Ticks first = samples.getFirst();
        Ticks last = samples.getLast();
        return last.spare() - first.spare() >= ROOM * (last.total() - first.total());
    }
}
