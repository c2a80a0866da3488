package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.pgwatchdog.itest.comparison.Writers;
import org.pgwatchdog.itest.comparison.Writers.Commit;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.net.Safety;
import org.pgwatchdog.itest.net.WorkingDirectory;

/// Measures how long clients cannot write during a site switchover and after `force-quorum`, for `bench/run members`. The argument is
/// the number of runs. Each line of the output has an operation and its times in seconds, separated by a tab.
public final class MemberFigures {
    private static final int POOL = 9999;
    private static final Duration STEADY = Duration.ofSeconds(5);

    private final Map<String, String> figures = new TreeMap<>();

    private MemberFigures() {}

    public static void main(String[] arguments) throws IOException {
        var measured = new MemberFigures();
        int runs = Integer.parseInt(arguments[0]);
        try (var hosts = new InstalledCluster(3, 1);
                var files = WorkingDirectory.of(hosts.network())) {
            create(hosts);
            hosts.install(3, 3);
            measured.withTwoSites(hosts, files.directory("link"), runs);
        }
        try (var hosts = new InstalledCluster(3)) {
            create(hosts);
            measured.withLostMajority(hosts, runs);
        }
        measured.figures.forEach((name, times) -> System.out.println(name + "\t" + times));
        System.exit(0);
    }

    private static void create(InstalledCluster hosts) {
        hosts.restoreAsInTheReadme();
        hosts.sql(0, "CREATE DATABASE app");
        hosts.sh(
                0,
                "runuser -u postgres -- psql -X app -c 'CREATE TABLE written (n bigint PRIMARY KEY); GRANT ALL ON written TO PUBLIC'");
    }

    private void withTwoSites(InstalledCluster hosts, Path directory, int runs) {
        try (var sites = new TwoSites(hosts, directory)) {
            List<String> both = List.of(hosts.network().vip(), sites.westAddress);
            sites.awaitActive(TwoSites.MAIN);
            for (int run = 0; run < runs; run++) {
                switchOver(sites, "west", sites.west, both);
                switchOver(sites, "main", TwoSites.MAIN, both.reversed());
            }
        }
    }

    /// @param addresses the virtual IPs of the former and of the new site
    private void switchOver(
            TwoSites sites, String site, List<Integer> successors, List<String> addresses) {
        InstalledCluster hosts = sites.hosts;
        List<Commit> commits;
        try (var former = new Writers(hosts.network().client(), addresses.getFirst(), POOL);
                var next = new Writers(hosts.network().client(), addresses.getLast(), POOL)) {
            awaitSteady(former);
            long begin = System.nanoTime();
            hosts.type(1, "pgwatchdog site switchover " + site);
            awaitSteady(next);
            long end = System.nanoTime();
            commits = Stream.concat(former.commits().stream(), next.commits().stream()).toList();
            add("site switchover to " + site, Writers.longestPause(commits, begin, end));
        }
        String query = "runuser -u postgres -- psql -XAt app -c 'SELECT n FROM written'";
        assertThat(hosts.sh(sites.awaitActive(successors), query).lines().map(Long::valueOf))
                .as(Safety.ROWS)
                .containsAll(commits.stream().map(Commit::row).toList());
    }

    /// The time counts from the command, which runs on a standby's host.
    private void withLostMajority(InstalledCluster hosts, int runs) {
        try (var cluster = new ChangingCluster(hosts)) {
            for (int run = 1; run <= runs; run++) {
                int survivor = (cluster.awaitSound() + 1) % hosts.machines().size();
                List<Integer> lost =
                        cluster.members().stream().filter(host -> host != survivor).toList();
                lost.forEach(hosts.network()::pullCable);
                Await.elapse(STEADY);
                try (var writers =
                        new Writers(hosts.network().client(), hosts.network().vip(), POOL)) {
                    long begin = System.nanoTime();
                    cluster.force(survivor);
                    awaitSteady(writers);
                    add(
                            "force-quorum on a standby",
                            Writers.longestPause(writers.commits(), begin, System.nanoTime()));
                }
                lost.forEach(hosts.network()::plugCable);
                lost.forEach(cluster::awaitShutOut);
                if (run < runs) {
                    lost.forEach(cluster::add);
                }
            }
        }
    }

    private static void awaitSteady(Writers writers) {
        Await.untilTrue(
                "clients that write without errors",
                InstalledCluster.STEP,
                () -> writers.areSteadyFor(STEADY));
    }

    private void add(String operation, double seconds) {
        String time = String.format(Locale.ROOT, "%.1f", seconds);
        System.err.println("  " + operation + ": " + time + " s");
        figures.merge(operation, time, (earlier, next) -> earlier + ", " + next);
    }
}
