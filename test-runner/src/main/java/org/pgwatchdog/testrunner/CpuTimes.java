package org.pgwatchdog.testrunner;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/// The file to which all JVMs of a run append the CPU times of their test classes. Each line has a class name and a number of seconds.
final class CpuTimes {
    private CpuTimes() {}

    static void append(Path file, String className, double seconds) {
        try {
            Files.writeString(
                    file,
                    String.format(Locale.ROOT, "%s %.2f\n", className, seconds),
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Returns the seconds of each class, including its repetitions. The file may be missing.
    static Map<String, Double> read(Path file) throws IOException {
        if (!Files.exists(file)) {
            return Map.of();
        }
        return Files.readAllLines(file).stream()
                .map(line -> line.split(" ", -1))
                .collect(
                        Collectors.toMap(
                                words -> words[0], words -> Double.valueOf(words[1]), Double::sum));
    }
}
