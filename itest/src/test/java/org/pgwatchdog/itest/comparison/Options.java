package org.pgwatchdog.itest.comparison;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.itest.systemd.DebianRelease;

/// The options of `bench/run cluster`.
///
/// @param runsPerCluster how many runs of each row are taken before the cluster is replaced
/// @param deb the package to measure; if empty, it is built from the checkout
/// @param baseline the package of the cluster [#BASELINE], such as an earlier release
record Options(
        List<String> clusters,
        List<DebianRelease> releases,
        List<Row> rows,
        int repetitions,
        int runsPerCluster,
        Duration idleAge,
        Optional<Path> deb,
        Optional<Path> baseline) {
    static final String PGWATCHDOG = "pgwatchdog";
    static final String BASELINE = "baseline";
    static final String PATRONI = "patroni";
    static final String ASYNCHRONOUS = "asynchronous";
    static final List<String> CLUSTERS = List.of(PGWATCHDOG, BASELINE, PATRONI, ASYNCHRONOUS);
    static final List<DebianRelease> RELEASES =
            List.of(DebianRelease.BOOKWORM, DebianRelease.TRIXIE);

    /// @param words names and values, alternating
    /// @param directory where a relative path begins
    /// @throws IllegalArgumentException with a message for the user
    static Options of(List<String> words, Path directory) {
        List<String> keys = Arrays.stream(Row.values()).map(Row::key).toList();
        List<String> codenames = RELEASES.stream().map(DebianRelease::codename).toList();
        List<String> clusters = List.of(PGWATCHDOG, PATRONI, ASYNCHRONOUS);
        // Debian 12's Patroni 3.0.2 loses commits when a frozen primary resumes.
        List<String> releases = List.of(DebianRelease.TRIXIE.codename());
        List<String> rows = keys;
        int repetitions = 10;
        int runsPerCluster = 1;
        int idleMinutes = 10;
        Optional<Path> deb = Optional.empty();
        Optional<Path> baseline = Optional.empty();
        for (int i = 0; i < words.size(); i += 2) {
            String name = words.get(i);
            if (i + 1 == words.size()) {
                throw new IllegalArgumentException(name + " needs a value");
            }
            String value = words.get(i + 1);
            switch (name) {
                case "--clusters" -> clusters = choice(name, value, CLUSTERS);
                case "--debian" -> releases = choice(name, value, codenames);
                case "--rows" -> rows = choice(name, value, keys);
                case "--repetitions" -> repetitions = number(name, value);
                case "--runs-per-cluster" -> runsPerCluster = Math.max(1, number(name, value));
                case "--idle-minutes" -> idleMinutes = number(name, value);
                case "--package" -> deb = Optional.of(file(name, directory.resolve(value)));
                case "--baseline" -> baseline = Optional.of(file(name, directory.resolve(value)));
                default ->
                        throw new IllegalArgumentException(
                                "unknown option '"
                                        + name
                                        + "'; --clusters, --debian, --rows, --repetitions, --runs-per-cluster, --idle-minutes, --package or --baseline");
            }
        }
        if (clusters.contains(BASELINE) != baseline.isPresent()) {
            throw new IllegalArgumentException(
                    "--baseline and the name 'baseline' in --clusters need each other");
        }
        return new Options(
                clusters,
                releases.stream().map(codenames::indexOf).map(RELEASES::get).toList(),
                rows.stream().map(keys::indexOf).map(List.of(Row.values())::get).toList(),
                repetitions,
                runsPerCluster,
                Duration.ofMinutes(idleMinutes),
                deb,
                baseline);
    }

    /// The asynchronous cluster serves only to show the cost of synchronous replication, unless it is the only one chosen.
    List<Row> rowsOf(String cluster) {
        return cluster.equals(ASYNCHRONOUS) && clusters.size() > 1
                ? rows.stream().filter(row -> row == Row.PGBENCH).toList()
                : rows;
    }

    private static List<String> choice(String name, String value, List<String> known) {
        List<String> chosen = List.of(value.strip().split("[ ,]+", -1));
        if (!known.containsAll(chosen)) {
            throw new IllegalArgumentException(
                    "%s is '%s', but must be a list of: %s"
                            .formatted(name, value, String.join(" ", known)));
        }
        return known.stream().filter(chosen::contains).toList();
    }

    private static int number(String name, String value) {
        if (!value.matches("[0-9]{1,4}")) {
            throw new IllegalArgumentException(
                    name + " is '" + value + "', but must be a number from 0 to 9999");
        }
        return Integer.parseInt(value);
    }

    private static Path file(String name, Path path) {
        if (!Files.isRegularFile(path)) {
            throw new IllegalArgumentException(name + ": there is no file " + path);
        }
        return path;
    }
}
