package org.pgwatchdog.itest.comparison;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.pgwatchdog.itest.comparison.Writers.Commit;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.systemd.SystemdHost;
import org.pgwatchdog.itest.workload.Copies;
import org.pgwatchdog.itest.workload.MixedClients;
import org.pgwatchdog.itest.workload.MixedWorkload;

/// One round in which the primary's host is switched off and returns, while the [MixedWorkload] runs. A server that crashes or stays behind
/// is counted, and does not make the run fail.
record MixedFailover(Site site, int old) {
    /// How long the clients go on after the first commit of the new primary, because a second pause can follow.
    private static final Duration AFTERWARDS = Duration.ofSeconds(2);

    /// The limit for the remaining standby. It includes PostgreSQL's default `max_standby_streaming_delay`.
    private static final Duration FOLLOW = Duration.ofSeconds(45);

    /// The limit for the former primary after its boot.
    private static final Duration REJOIN = Duration.ofMinutes(2);

    /// Returns the figures of [Row#MIXED_OFF].
    List<Double> measure() {
        MixedWorkload workload = site.workload().orElseThrow();
        MixedClients clients = workload.start();
        Writers writers = new Writers(site.network().client(), site.network().vip(), Site.PORT);
        Set<Integer> behind = new TreeSet<>();
        double seconds;
        int primary;
        try (clients) {
            try (writers) {
                Faults.awaitSteady(writers, Duration.ofSeconds(1));
                String moment = clients.awaitMomentForFault(old);
                long begin = System.nanoTime();
                site.powerOff(old);
                System.err.println("  " + Site.name(old) + " is switched off " + moment);
                seconds = Faults.pauseUntilFailover(writers, begin, AFTERWARDS);
            }
            primary = site.awaitOnlyPrimary();
            Site.allBut(old).stream()
                    .filter(host -> host != primary && !follows(host, primary, FOLLOW))
                    .forEach(behind::add);
            site.repair();
            if (!follows(old, primary, REJOIN)) {
                behind.add(old);
            }
        }
        if (!behind.isEmpty()) {
            site.abandon();
        }
        List<SystemdHost> hosts = Site.ALL.stream().map(site::machine).toList();
        long lost =
                workload.finish(clients, site.machine(primary), hosts).size()
                        + lostRows(primary, writers.commits());
        List<SystemdHost> standbys =
                Site.allBut(primary).stream()
                        .filter(host -> !behind.contains(host))
                        .map(site::machine)
                        .toList();
        List<String> defects =
                Copies.defects(
                        site.machine(primary), standbys, Site.APP, MixedWorkload.SCHEMA, "public");
        if (!defects.isEmpty()) {
            site.abandon();
        }
        hosts.forEach(SystemdHost::searchForPanics);
        List<String> panics = site.network().panics().take();
        defects.forEach(defect -> System.err.println("  " + defect));
        panics.forEach(panic -> System.err.println("  " + panic));
        return List.of(
                seconds,
                (double) lost,
                (double) panics.size(),
                (double) behind.size(),
                (double) defects.size());
    }

    /// Whether the server streams from the primary, and replays the WAL that the primary has now, within the limit.
    private boolean follows(int host, int primary, Duration limit) {
        String lsn =
                site.sql(primary, "postgres", "SELECT pg_current_wal_flush_lsn()")
                        .orThrow()
                        .output()
                        .strip();
        String query =
                "SELECT pg_last_wal_replay_lsn() >= '%s' FROM pg_stat_wal_receiver WHERE status = 'streaming'"
                        .formatted(lsn);
        try {
            Await.until(
                    Site.name(host) + " as a standby",
                    limit,
                    () ->
                            Optional.of(site.sql(host, "postgres", query))
                                    .filter(answer -> !answer.output().equals("t\n"))
                                    .map(answer -> answer.output() + answer.errors()));
            return true;
        } catch (AssertionError e) {
            System.err.println("  " + e.getMessage());
            return false;
        }
    }

    private long lostRows(int primary, List<Commit> commits) {
        Set<Long> stored =
                site.sql(primary, Site.APP, "SELECT n FROM written")
                        .orThrow()
                        .output()
                        .lines()
                        .map(Long::valueOf)
                        .collect(Collectors.toSet());
        return commits.stream().filter(commit -> !stored.contains(commit.row())).count();
    }
}
