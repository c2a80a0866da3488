package org.pgwatchdog.itest.comparison;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.function.ToDoubleFunction;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.net.Command;

/// Measures a new cluster without clients: the CPU time and resident memory of the [Product#units], and the CPU time of the
/// whole host, which includes what their checks cost in PostgreSQL and in the proxy. Each figure is that of the host where it is
/// highest.
record IdleCost(Site site) {
    private static final Duration SPAN = Duration.ofMinutes(1);

    private static final double TICKS_PER_SECOND =
            Double.parseDouble(Command.mustRun("getconf", "CLK_TCK"));

    /// The fields of `/proc/PID/stat` after the name that hold the CPU time of the process and of its finished children.
    private static final int TIMES_FROM = 11;

    private static final int TIMES_TO = 15;

    private record Sample(double unitSeconds, double megabytes, double hostSeconds, double time) {
        Sample since(Sample before) {
            return new Sample(
                    unitSeconds - before.unitSeconds,
                    megabytes,
                    hostSeconds - before.hostSeconds,
                    time - before.time);
        }
    }

    List<Double> after(Duration age) {
        Await.elapse(age);
        List<Sample> before = Site.ALL.stream().map(this::sample).toList();
        Await.elapse(SPAN);
        List<Sample> used =
                Site.ALL.stream().map(host -> sample(host).since(before.get(host))).toList();
        return List.of(
                highest(used, one -> 100 * one.unitSeconds() / one.time()),
                highest(used, Sample::megabytes),
                highest(used, one -> 100 * one.hostSeconds() / one.time()));
    }

    private static double highest(List<Sample> samples, ToDoubleFunction<Sample> figure) {
        return samples.stream().mapToDouble(figure).max().orElseThrow();
    }

    private Sample sample(int host) {
        List<Long> pids =
                site.product().units().stream()
                        .flatMap(unit -> site.machine(host).pids(unit).stream())
                        .toList();
        long ticks = 0;
        long kilobytes = 0;
        for (long pid : pids) {
            try {
                Path process = Path.of("/proc", Long.toString(pid));
                String stat = Files.readString(process.resolve("stat"));
                // Patroni runs PostgreSQL in its own unit.
                if (!stat.contains(" (postgres) ")) {
                    String[] fields = stat.substring(stat.lastIndexOf(") ") + 2).split(" ", -1);
                    kilobytes += residentKilobytes(process);
                    ticks +=
                            Arrays.stream(fields, TIMES_FROM, TIMES_TO)
                                    .mapToLong(Long::parseLong)
                                    .sum();
                }
            } catch (IOException _) {
                // The process has ended, and its parent has its CPU time now.
            }
        }
        return new Sample(
                ticks / TICKS_PER_SECOND,
                kilobytes / 1024.0,
                site.machine(host).cpuTime().toNanos() / 1e9,
                System.nanoTime() / 1e9);
    }

    private static long residentKilobytes(Path process) throws IOException {
        return Files.readAllLines(process.resolve("status")).stream()
                .filter(line -> line.startsWith("VmRSS:"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                .sum();
    }
}
