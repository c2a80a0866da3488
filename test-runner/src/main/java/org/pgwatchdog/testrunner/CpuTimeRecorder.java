package org.pgwatchdog.testrunner;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.DoubleSupplier;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.reporting.ReportEntry;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/// Records the CPU time of each test class in the file that the property `test.cpuTimes` names.
///
/// The time is that of this JVM and of the child processes for which it has waited. Classes that run at the same time share it equally.
/// A class that measures its own time publishes it as the report entry [#REPORT_KEY] instead.
public final class CpuTimeRecorder implements TestExecutionListener {
    public static final String REPORT_KEY = "cpu-seconds";

    /// The position of `utime`, `stime`, `cutime` and `cstime` after the command name in `/proc/self/stat`.
    private static final int FIRST_TIME_FIELD = 11;

    private static final double TICKS_PER_SECOND = 100;

    private final Optional<Path> file;
    private final DoubleSupplier clock;
    private final Map<String, Double> running = new HashMap<>();
    private final Map<String, Double> reported = new HashMap<>();
    private double distributed;

    public CpuTimeRecorder() {
        this(
                Optional.ofNullable(System.getProperty("test.cpuTimes")).map(Path::of),
                CpuTimeRecorder::processSeconds);
    }

    CpuTimeRecorder(Optional<Path> file, DoubleSupplier clock) {
        this.file = file;
        this.clock = clock;
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        className(test).ifPresent(this::started);
    }

    @Override
    public synchronized void reportingEntryPublished(TestIdentifier test, ReportEntry entry) {
        String seconds = entry.getKeyValuePairs().get(REPORT_KEY);
        if (seconds != null) {
            className(test).ifPresent(name -> reported.put(name, Double.valueOf(seconds)));
        }
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        className(test).ifPresent(this::finished);
    }

    synchronized void started(String name) {
        distribute();
        running.put(name, 0.0);
    }

    synchronized void finished(String name) {
        distribute();
        double seconds = reported.getOrDefault(name, running.getOrDefault(name, 0.0));
        running.remove(name);
        reported.remove(name);
        CpuTimes.append(file.orElseThrow(), name, seconds);
    }

    private void distribute() {
        double now = clock.getAsDouble();
        double used = now - distributed;
        running.replaceAll((_, seconds) -> seconds + used / running.size());
        distributed = now;
    }

    /// Returns a name only for a top-level class, whose ID consists of the engine and the class.
    private Optional<String> className(TestIdentifier test) {
        return file.isPresent()
                        && test.getUniqueIdObject().getSegments().size() == 2
                        && test.getSource().orElse(null) instanceof ClassSource source
                ? Optional.of(source.getClassName())
                : Optional.empty();
    }

    private static double processSeconds() {
        try {
            String stat = Files.readString(Path.of("/proc/self/stat"));
            String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
            return Arrays.stream(fields, FIRST_TIME_FIELD, FIRST_TIME_FIELD + 4)
                            .mapToLong(Long::parseLong)
                            .sum()
                    / TICKS_PER_SECOND;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
