package org.pgwatchdog.itest;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/// Says whether this machine has had CPU time to spare lately. The kernel's load average reacts too slowly for that.
final class MachineLoad {
    /// The interval at which [#sample] must be called.
    static final Duration PERIOD = Duration.ofMillis(200);

    private static final int SAMPLES = 40;

    /// Clusters work in bursts, so the CPUs are still idle at times with this many runnable threads for each of them.
    private static final double RUNNABLE_PER_CPU = 2;

    private final Deque<Integer> runnable = new ArrayDeque<>();

    void sample() {
        try {
            String counts =
                    Files.readAllLines(Path.of("/proc/loadavg")).getFirst().split(" ", -1)[3];
            // The sampling thread does not count.
            runnable.addLast(Integer.parseInt(counts.substring(0, counts.indexOf('/'))) - 1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (runnable.size() > SAMPLES) {
            runnable.removeFirst();
        }
    }

    /// Forgets the samples, because the load is about to change.
    void reset() {
        runnable.clear();
    }

    boolean hasRoom() {
        double limit = RUNNABLE_PER_CPU * Runtime.getRuntime().availableProcessors();
        return runnable.size() == SAMPLES
                && runnable.stream().mapToInt(Integer::intValue).sum() < limit * SAMPLES;
    }
}
