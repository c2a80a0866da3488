package org.pgwatchdog.itest.comparison;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/// The file of results. Each run is a line with these fields, separated by tabs: the time, the cluster, the row, its figures
/// (separated by spaces), and a note about the conditions. The figures of a run that could not be completed are `failed`.
record Results(Path file) {
    private static final String FAILED = "failed";
    private static final int FIELDS = 5;

    void add(String cluster, Row row, List<Double> figures, String note) throws IOException {
        append(
                cluster,
                row,
                figures.stream()
                        .map(figure -> String.format(Locale.ROOT, "%.3f", figure))
                        .collect(Collectors.joining(" ")),
                note);
    }

    void addFailure(String cluster, Row row, String note) throws IOException {
        append(cluster, row, FAILED, note);
    }

    private void append(String cluster, Row row, String figures, String note) throws IOException {
        String time = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
        String line = String.join("\t", time, cluster, row.key(), figures, note) + "\n";
        Files.writeString(file, line, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        System.err.print("  " + line);
    }

    /// The figures of each run of a cell so far, including the runs that failed.
    List<String> runs(String cluster, Row row) throws IOException {
        return lines().stream()
                .filter(fields -> fields[1].equals(cluster) && fields[2].equals(row.key()))
                .map(fields -> fields[3])
                .toList();
    }

    private List<String[]> lines() throws IOException {
        return (Files.exists(file) ? Files.readAllLines(file) : List.<String>of())
                .stream()
                        .map(line -> line.split("\t", -1))
                        .filter(fields -> fields.length == FIELDS)
                        .toList();
    }

    /// All results in Markdown, without empty rows and columns. A cell has the median and the range, or the total, and the number of runs.
    String table(List<String> known) throws IOException {
        List<String[]> lines = lines();
        List<String> clusters =
                known.stream()
                        .filter(name -> lines.stream().anyMatch(fields -> fields[1].equals(name)))
                        .toList();
        StringBuilder table = new StringBuilder("| | " + String.join(" | ", clusters) + " |\n");
        table.append("|---".repeat(1 + clusters.size())).append("|\n");
        for (Row row : Row.values()) {
            if (lines.stream().noneMatch(fields -> fields[2].equals(row.key()))) {
                continue;
            }
            for (int figure = 0; figure < row.figures().size(); figure++) {
                table.append("| " + row.title() + ": " + row.figures().get(figure).name() + " |");
                for (String cluster : clusters) {
                    table.append(" " + cell(runs(cluster, row), row, figure) + " |");
                }
                table.append('\n');
            }
        }
        return table.toString();
    }

    private static String cell(List<String> runs, Row row, int figure) {
        double[] values =
                runs.stream()
                        .filter(run -> !run.equals(FAILED))
                        .mapToDouble(run -> Double.parseDouble(run.split(" ", -1)[figure]))
                        .sorted()
                        .toArray();
        int count = values.length;
        String failures = count == runs.size() ? "" : runs.size() - count + " failed";
        if (count == 0) {
            return failures;
        }
        if (Double.isNaN(values[0])) {
            return "does not apply";
        }
        String runsTaken = ", n = " + count + (failures.isEmpty() ? "" : ", " + failures);
        if (row.figures().get(figure).isTotal()) {
            return Math.round(Arrays.stream(values).sum()) + " in total" + runsTaken;
        }
        double median = (values[(count - 1) / 2] + values[count / 2]) / 2;
        String format = "%." + row.figures().get(figure).decimals() + "f";
        Object[] texts =
                Arrays.stream(new double[] {median, values[0], values[count - 1]})
                        .mapToObj(value ->
                                Double.isInfinite(value)
                                        ? "no recovery"
                                        : String.format(Locale.ROOT, format, value))
                        .toArray();
        return "%s (%s–%s)".formatted(texts) + runsTaken;
    }
}
