package org.pgwatchdog.tools.reference;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/// Finds the metrics, their labels and the HTTP routes in the daemon's sources. The output of a running node would not
/// do, because a node omits the metrics of features that it does not use.
final class HttpReference {
    private static final Path DAEMON =
            ReferencePage.ROOT.resolve("daemon/src/main/java/org/pgwatchdog/daemon");
    private static final Path METRICS = DAEMON.resolve("status/MetricsText.java");
    private static final String CALL = "\\b(gauges?|counter|family)\\(\\s*\"";

    /// The groups are the method, the metric's name, its type if the method is `family`, and its help text.
    private static final Pattern METRIC =
            Pattern.compile(CALL + "(\\w+)\",\\s*(?:\"(\\w+)\",\\s*)?\"([^\"]+)\"\\s*[,)]");

    private static final Pattern LABEL = Pattern.compile("\\blabel\\(\\s*\"(\\w+)\"");
    private static final Pattern ROUTE = Pattern.compile("\"(/[^\"]*|\\w+\\.js)\"");

    private HttpReference() {}

    /// The table of all metrics, sorted by name.
    static String metrics() throws IOException {
        String source = Files.readString(METRICS).replaceAll("\"\\s*\\+\\s*\"", "");
        List<List<String>> rows =
                METRIC.matcher(source)
                        .results()
                        .map(HttpReference::row)
                        .sorted(Comparator.comparing(row -> row.getFirst()))
                        .toList();
        assertThat(rows)
                .as("the metrics of %s whose name and help text are literals", METRICS)
                .isNotEmpty()
                .hasSameSizeAs(Pattern.compile(CALL).matcher(source).results().toList());
        Markdown page = new Markdown();
        page.table(List.of("Metric", "Type", "Help text"), rows);
        return page.text();
    }

    /// The names of all labels, and all paths. A path that continues with a number ends in `N`.
    static Set<String> labelsAndRoutes() throws IOException {
        Set<String> found = new TreeSet<>();
        LABEL.matcher(Files.readString(METRICS)).results().forEach(one -> found.add(one.group(1)));
        ROUTE.matcher(Files.readString(DAEMON.resolve("StatusPages.java")))
                .results()
                .map(one -> one.group(1))
                .map(path -> path.startsWith("/") ? path : "/" + path)
                .map(path -> path.length() > 1 && path.endsWith("/") ? path + "N" : path)
                .forEach(found::add);
        return found;
    }

    private static List<String> row(MatchResult metric) {
        String type = Objects.requireNonNullElse(metric.group(3), metric.group(1));
        String suffix =
                switch (type) {
                    case "counter" -> "_total";
                    case "info" -> "_info";
                    default -> "";
                };
        return List.of(
                "`pgwatchdog_" + metric.group(2) + suffix + "`",
                type.equals("gauges") ? "gauge" : type,
                metric.group(4));
    }
}
