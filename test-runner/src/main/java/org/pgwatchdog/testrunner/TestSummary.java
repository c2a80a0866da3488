package org.pgwatchdog.testrunner;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pgwatchdog.testrunner.TestResult.Outcome;

/// Prints the times of the test classes, and names every test that was skipped, was repeated or has failed.
///
/// The arguments are the file of the [CpuTimes], and then directories with Maven's test reports. The exit code is 1 if a test has failed.
public final class TestSummary {
    /// Quicker classes are only counted.
    private static final double LISTED_SECONDS = 20;

    private static final int MESSAGE_LENGTH = 300;

    private final List<ClassReport> classes = new ArrayList<>();
    private final Map<String, Double> cpuTimes;

    TestSummary(Path cpuFile, List<Path> directories) throws IOException {
        cpuTimes = CpuTimes.read(cpuFile);
        for (Path directory : directories.stream().filter(Files::isDirectory).toList()) {
            try (var files = Files.newDirectoryStream(directory, "TEST-*.xml")) {
                for (Path file : files) {
                    classes.add(ClassReport.read(file));
                }
            }
        }
        classes.sort(Comparator.comparingDouble(ClassReport::seconds).reversed());
    }

    public static void main(String[] arguments) throws IOException {
        var summary =
                new TestSummary(
                        Path.of(arguments[0]), Stream.of(arguments).skip(1).map(Path::of).toList());
        System.out.print(summary.text());
        System.exit(summary.hasFailures() ? 1 : 0);
    }

    boolean hasFailures() {
        return !tests(Outcome.FAILED).isEmpty();
    }

    String text() {
        return times()
                + section("Skipped tests", Outcome.SKIPPED)
                + section("Tests that passed only when they were repeated", Outcome.REPEATED)
                + section("Failed tests", Outcome.FAILED)
                + "\n%d passed, %d failed, %d skipped\n"
                        .formatted(
                                tests(Outcome.PASSED).size() + tests(Outcome.REPEATED).size(),
                                tests(Outcome.FAILED).size(),
                                tests(Outcome.SKIPPED).size());
    }

    private String times() {
        var text = new StringBuilder("\nTime of the test classes:\n");
        List<ClassReport> slow =
                classes.stream().filter(one -> one.seconds() >= LISTED_SECONDS).toList();
        slow.forEach(one -> text.append(time(List.of(one), one.simpleName())));
        List<ClassReport> quick = classes.subList(slow.size(), classes.size());
        return text.append(time(quick, quick.size() + " quicker classes together")).toString();
    }

    private String time(List<ClassReport> some, String what) {
        double elapsed = some.stream().mapToDouble(ClassReport::seconds).sum();
        double cpu = some.stream().mapToDouble(one -> cpuTimes.getOrDefault(one.name(), 0.0)).sum();
        String cpuColumn = cpuTimes.isEmpty() ? "" : String.format(Locale.ROOT, "%6.0f s CPU", cpu);
        return String.format(Locale.ROOT, "%6.0f s%s  %s\n", elapsed, cpuColumn, what);
    }

    private String section(String title, Outcome outcome) {
        List<TestResult> tests = tests(outcome);
        String lines = tests.stream().map(TestSummary::line).collect(Collectors.joining());
        return "\n" + title + (tests.isEmpty() ? ": none\n" : ":\n" + lines);
    }

    private static String line(TestResult test) {
        String message = test.messages().getFirst().strip().replaceAll("\\s+", " ");
        message = message.replaceFirst(" at [\\w.$/@]+\\(.*", "");
        return "  %s: %s\n"
                .formatted(
                        test.name(),
                        message.substring(0, Math.min(message.length(), MESSAGE_LENGTH)));
    }

    private List<TestResult> tests(Outcome outcome) {
        return classes.stream()
                .flatMap(one -> one.tests().stream())
                .filter(test -> test.outcome() == outcome)
                .sorted(Comparator.comparing(TestResult::name))
                .toList();
    }
}
