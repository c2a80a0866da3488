package org.pgwatchdog.testrunner;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/// The approximate times of the long test classes, from `expected-times.txt`.
public final class ExpectedTimes {
    private ExpectedTimes() {}

    /// Returns the seconds of each listed class by its simple name, for the CI set or the night set, whichever is running.
    public static Map<String, Integer> ofThisRun() {
        int column = Boolean.getBoolean("itest.night") ? 2 : 1;
        try (InputStream table =
                Objects.requireNonNull(
                        ExpectedTimes.class.getResourceAsStream("expected-times.txt"))) {
            return new String(table.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .map(line -> line.strip().split("\\s+", -1))
                    .collect(
                            Collectors.toMap(
                                    words -> words[0], words -> Integer.valueOf(words[column])));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
