package org.pgwatchdog.itest.monitoring;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.net.Command;
import org.pgwatchdog.itest.net.Netns;

/// A Prometheus on one host that scrapes pgwatchdogs, set up with the lines of docs/diagnose/monitoring.md, and the Alertmanager
/// that gets its alarms.
public final class Monitoring implements AutoCloseable {
    private static final Path MANUAL = Path.of("..", "docs", "diagnose/monitoring.md");
    private static final Path RULES = Path.of("..", "conf", "monitoring", "alerts.yml");
    private static final String PROMETHEUS = "127.0.0.1:9090";
    private static final String ALERTMANAGER = "127.0.0.1:9093";

    private final Netns host;
    private final Path directory;
    private final List<Process> processes;

    private Monitoring(Netns host, Path directory, List<Process> processes) {
        this.host = host;
        this.directory = directory;
        this.processes = processes;
    }

    /// Why they cannot run; empty if they can.
    public static Optional<String> obstacle() {
        return List.of("prometheus", "prometheus-alertmanager", "faketime").stream()
                .filter(program ->
                        !Command.run(
                                        Command.PATIENCE,
                                        List.of("sh", "-c", "command -v \"$0\"", program))
                                .succeeded())
                .findFirst()
                .map(program -> "no " + program + " on the path, see itest/packages");
    }

    /// Starts both on the host, and waits until every pgwatchdog was scraped.
    ///
    /// @param targets the addresses of the pgwatchdogs with their ports
    public static Monitoring on(Netns host, List<String> targets) {
        try {
            Path directory = Files.createTempDirectory("monitoring");
            Path configuration = directory.resolve("prometheus.yml");
            Files.writeString(configuration, asInTheManual(targets));
            Path routes =
                    Files.writeString(
                            directory.resolve("alertmanager.yml"),
                            "route: {receiver: people, group_wait: 0s}\nreceivers: [{name: people}]\n");
            Process alertmanager =
                    host.start(
                            directory.resolve("alertmanager.log"),
                            Map.of(),
                            List.of(
                                    "prometheus-alertmanager",
                                    "--config.file=" + routes,
                                    "--storage.path=" + directory.resolve("alertmanager"),
                                    "--cluster.listen-address=",
                                    "--web.listen-address=" + ALERTMANAGER));
            Process prometheus =
                    host.start(
                            directory.resolve("prometheus.log"),
                            Map.of(),
                            List.of(
                                    "prometheus",
                                    "--config.file=" + configuration,
                                    "--storage.tsdb.path=" + directory.resolve("prometheus"),
                                    "--web.listen-address=" + PROMETHEUS));
            Monitoring started = new Monitoring(host, directory, List.of(alertmanager, prometheus));
            started.awaitFigures(targets.size());
            return started;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void awaitFigures(int nodes) {
        try {
            Await.untilTrue(
                    "the first figures of all nodes",
                    Command.PATIENCE,
                    () -> value("count(up == 1) or vector(0)") == nodes);
        } catch (AssertionError silent) {
            close();
            throw silent;
        }
    }

    /// The example of the manual with other names of servers.
    private static String asInTheManual(List<String> targets) throws IOException {
        String example =
                Files.readString(MANUAL)
                        .lines()
                        .dropWhile(line -> !line.strip().startsWith("rule_files:"))
                        .takeWhile(line -> !line.isBlank())
                        .map(line -> line.substring(7))
                        .collect(Collectors.joining("\n", "", "\n"));
        String names =
                targets.stream().map(one -> "'" + one + "'").collect(Collectors.joining(", "));
        return example.replaceFirst("/usr\\S*/alerts\\.yml", RULES.toRealPath().toString())
                .replaceFirst("'server1.*'", names)
                .replaceFirst("'alertmanager:9093'", "'" + ALERTMANAGER + "'");
    }

    /// The alarms that are on now, as Alertmanager has them, in short.
    public Set<String> alarms() {
        return ask(ALERTMANAGER + "/api/v2/alerts").getAsJsonArray().asList().stream()
                .map(told -> Alarm.of(told).toString())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /// How many series an expression gives at any time since then.
    public int series(String expression, Instant since) {
        return result(
                        "query_range",
                        "query=" + expression,
                        "start=" + since.getEpochSecond(),
                        "end=" + Instant.now().getEpochSecond(),
                        "step=5")
                .size();
    }

    /// The only value that an expression has now; -1 while it has none.
    public double value(String expression) {
        JsonArray series = result("query", "query=" + expression);
        return series.isEmpty()
                ? -1
                : series.get(0).getAsJsonObject().getAsJsonArray("value").get(1).getAsDouble();
    }

    private JsonArray result(String page, String... parameters) {
        JsonElement answer = ask(PROMETHEUS + "/api/v1/" + page, parameters);
        return answer.isJsonObject()
                ? answer.getAsJsonObject().getAsJsonObject("data").getAsJsonArray("result")
                : new JsonArray();
    }

    /// What a page says; nothing while it cannot be asked.
    private JsonElement ask(String page, String... parameters) {
        List<String> words =
                new ArrayList<>(List.of("curl", "-sS", "--max-time", "5", "-G", "http://" + page));
        for (String parameter : parameters) {
            words.addAll(List.of("--data-urlencode", parameter));
        }
        Command curl = host.run(Duration.ofSeconds(10), words.toArray(String[]::new));
        // Prometheus says in plain words that it is still starting.
        if (!curl.succeeded() || !curl.output().matches("(?s)[\\[{].*")) {
            return new JsonArray();
        }
        JsonElement answer = JsonParser.parseString(curl.output());
        if (answer instanceof JsonObject told
                && told.has("status")
                && told.get("status").getAsString().equals("error")) {
            throw new AssertionError(String.join(" ", parameters) + ": " + answer);
        }
        return answer;
    }

    @Override
    public void close() {
        processes.forEach(Process::destroy);
        for (Process process : processes) {
            Await.untilTrue(
                    "the end of the monitoring", Command.PATIENCE, () -> !process.isAlive());
        }
        Command.run(Command.PATIENCE, List.of("rm", "-rf", directory.toString()));
    }
}
