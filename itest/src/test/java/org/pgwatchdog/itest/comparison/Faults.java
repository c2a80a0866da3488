package org.pgwatchdog.itest.comparison;

import static org.pgwatchdog.itest.comparison.Writers.longestPause;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pgwatchdog.itest.comparison.Writers.Commit;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.net.Command;
import org.pgwatchdog.itest.net.Netns;

/// Causes one fault on a healthy cluster while [Writers] use the virtual IP, measures what they see, and repairs the fault.
/// Each method returns the figures that its [Row] names.
record Faults(Site site, int primary) {
    /// How long the clients must have worked without an error before a fault, and after a reboot.
    private static final Duration STEADY = Duration.ofSeconds(5);

    /// How long the clients go on after the first commit of the new primary, because a second pause can follow.
    private static final Duration AFTERWARDS = Duration.ofSeconds(5);

    /// After this time without a new primary, the cluster is considered to need an operator.
    private static final Duration FAILOVER_MAX = Duration.ofMinutes(2);

    private static final int PSQL_CONNECTION_LOST = 2;
    private static final int POSTGRESQL_PORT = 5432;

    /// How long the host of a standby stays off at least. It returns only when the clients write without errors.
    private static final Duration STANDBY_OFF = Duration.ofSeconds(15);

    static final int BUSY_QUERIES = 80;

    /// The load has a session of its own, because the kernel may divide the CPU time among sessions (`sched(7)`). Its clients would
    /// otherwise take the share of the [Writers].
    private static final String BUSY =
"""
cd /; echo "DO 'BEGIN LOOP PERFORM 1; END LOOP; END'" >/tmp/busy.sql
PGOPTIONS='-c statement_timeout=45s' setsid -w runuser -u postgres -- pgbench -n -c %d -t 1 -f /tmp/busy.sql postgres 2>&1 |
    grep -c 'statement timeout'
"""
                    .formatted(BUSY_QUERIES);

    List<Double> hostOff() {
        return failover(() -> site.powerOff(primary));
    }

    List<Double> hostOffAtPrimaryAddress() {
        Writers writers = writersAtPrimaryAddress();
        int current = site.awaitHealth();
        return failover(writers, () -> site.powerOff(current));
    }

    /// The figures cover both faults, and the return of both hosts.
    List<Double> standbysOff() {
        try (Writers direct = writersAtPrimaryAddress();
                Writers pooled = steadyWriters(site.network().vip())) {
            long begin = System.nanoTime();
            for (int host : Site.allBut(site.awaitHealth())) {
                site.powerOff(host);
                Await.elapse(STANDBY_OFF);
                awaitSteady(pooled);
                awaitSteady(direct);
                site.repair();
                awaitStreaming(host);
                site.awaitHealth();
            }
            long end = System.nanoTime();
            return List.of(
                    longestPause(pooled.commits(), begin, end),
                    longestPause(direct.commits(), begin, end),
                    (double) (pooled.endedSessionsSince(begin) + direct.endedSessionsSince(begin)));
        }
    }

    /// The primary can still list the connection that the standby had before the power failure.
    private void awaitStreaming(int standby) {
        String query = "SELECT status FROM pg_stat_wal_receiver WHERE latest_end_lsn IS NOT NULL";
        Await.untilSparingly(
                "streaming to " + Site.name(standby),
                Site.PATIENCE,
                () ->
                        Optional.of(site.sql(standby, "postgres", query).output())
                                .filter(status -> !status.equals("streaming\n")));
    }

    List<Double> busy() {
        try (Writers writers = steadyWriters(site.network().vip())) {
            long begin = System.nanoTime();
            String completed = site.shell(primary, BUSY).strip();
            if (Integer.parseInt(completed) != BUSY_QUERIES) {
                throw new IllegalStateException(
                        "only " + completed + " queries ran until their timeout");
            }
            awaitSteady(writers);
            return List.of(
                    longestPause(writers.commits(), begin, System.nanoTime()),
                    (double) writers.endedSessionsSince(begin));
        }
    }

    List<Double> hostPartitioned() {
        return failover(() -> site.network().isolate(primary));
    }

    /// The host is also disconnected, because the kernel of a frozen machine does not answer.
    List<Double> hostFrozen() {
        return failover(() -> {
            site.network().pullCable(primary);
            site.machine(primary).setFrozen(true);
        });
    }

    List<Double> postmasterKilled() {
        String pid = query("SELECT split_part(pg_read_file('postmaster.pid'), E'\\n', 1)");
        return failover(() -> site.shell(primary, "kill -KILL " + Long.parseLong(pid)));
    }

    /// The postmaster then terminates all sessions at once. Commits resume after its crash recovery or after a failover.
    List<Double> backendKilled() {
        List<Commit> commits;
        double seconds;
        try (Writers writers = steadyWriters(site.network().vip())) {
            long begin = System.nanoTime();
            Command psql =
                    site.sql(primary, "postgres", "COPY (SELECT) TO PROGRAM 'kill -KILL $PPID'");
            if (psql.exit() != PSQL_CONNECTION_LOST) {
                throw new IllegalStateException("the backend was not killed: " + psql);
            }
            long terminated = System.nanoTime() + Duration.ofSeconds(1).toNanos();
            seconds =
                    pauseUntil(
                            commit -> commit.time() - terminated > 0, writers, begin, AFTERWARDS);
            commits = writers.commits();
        }
        return List.of(seconds, lostAfterRepair(commits));
    }

    /// Patroni accepts only its synchronous standby as the successor.
    List<Double> switchover() {
        String address =
                query(
                        "SELECT host(client_addr) FROM pg_stat_replication ORDER BY sync_state = 'async', 1 LIMIT 1");
        int successor = Site.ALL.stream().map(site::address).toList().indexOf(address);
        return failover(() -> site.shell(primary, site.product().switchover(successor)));
    }

    /// The time counts from the moment at which the power returns.
    List<Double> powerFailure(List<Integer> returning) {
        List<Commit> commits;
        double seconds;
        try (Writers writers = steadyWriters(site.network().vip())) {
            Site.inParallel(Site.ALL, site::powerOff);
            long powerOn = System.nanoTime();
            Site.inParallel(returning, site::boot);
            seconds = pauseUntilFailover(writers, powerOn, AFTERWARDS);
            commits = writers.commits();
        }
        return List.of(seconds, lostAfterRepair(commits));
    }

    /// Only the other hosts are cut off, so clients still reach the old primary. Some of them use its host's own address,
    /// because the virtual IP may be elsewhere.
    List<Double> partitionWithClients() {
        Writers direct = steadyWriters(site.address(primary));
        List<Commit> commits;
        try (direct;
                Writers writers = steadyWriters(site.network().vip())) {
            Set<Netns> others =
                    Site.allBut(primary).stream()
                            .map(site.network()::host)
                            .collect(Collectors.toSet());
            site.network().cut(Set.of(site.network().host(primary)), others);
            Await.untilTrue("a promotion", FAILOVER_MAX, this::isAnotherPrimary);
            Await.elapse(AFTERWARDS);
            commits = writers.commits();
        }
        return List.of(
                lostAfterRepair(
                        Stream.concat(commits.stream(), direct.commits().stream()).toList()));
    }

    private boolean isAnotherPrimary() {
        return Site.allBut(primary).stream()
                .map(host -> site.sql(host, "postgres", "SELECT pg_is_in_recovery()"))
                .anyMatch(answer -> answer.output().equals("f\n"));
    }

    List<Double> rebootOfStandby() {
        int holder = site.vipHolder();
        return reboot(
                Site.allBut(primary).stream()
                        .filter(host -> host != holder)
                        .findFirst()
                        .orElseThrow());
    }

    /// Measures until the host is a full member again, because its return can disturb clients, too.
    List<Double> reboot(int host) {
        try (Writers writers = steadyWriters(site.network().vip())) {
            long begin = System.nanoTime();
            site.reboot(host);
            site.awaitHealth();
            Await.elapse(AFTERWARDS);
            awaitSteady(writers);
            return List.of(
                    (double) writers.failedConnectionsSince(begin),
                    longestPause(writers.commits(), begin, System.nanoTime()));
        }
    }

    private List<Double> failover(Runnable fault) {
        return failover(steadyWriters(site.network().vip()), fault);
    }

    private List<Double> failover(Writers writers, Runnable fault) {
        List<Commit> commits;
        double seconds;
        try (writers) {
            long begin = System.nanoTime();
            fault.run();
            seconds = pauseUntilFailover(writers, begin, AFTERWARDS);
            commits = writers.commits();
        }
        return List.of(seconds, lostAfterRepair(commits));
    }

    /// Waits until another postmaster has acknowledged a commit.
    ///
    /// @return the longest pause since `begin` in seconds; infinite if there was no such commit in time
    static double pauseUntilFailover(Writers writers, long begin, Duration afterwards) {
        String old = writers.commits().getFirst().postmaster();
        return pauseUntil(commit -> !commit.postmaster().equals(old), writers, begin, afterwards);
    }

    private static double pauseUntil(
            Predicate<Commit> recovered, Writers writers, long begin, Duration afterwards) {
        while (!recovered.test(writers.commits().getLast())) {
            if (System.nanoTime() - begin > FAILOVER_MAX.toNanos()) {
                return Double.POSITIVE_INFINITY;
            }
            Await.elapse(Duration.ofMillis(200));
        }
        Await.elapse(afterwards);
        return longestPause(writers.commits(), begin, System.nanoTime());
    }

    /// The acknowledged rows that the cluster lacks once all hosts replicate again.
    private double lostAfterRepair(List<Commit> commits) {
        site.repair();
        Set<Long> stored =
                site.awaitReplicatedRows("SELECT n FROM written ORDER BY n")
                        .lines()
                        .map(Long::valueOf)
                        .collect(Collectors.toSet());
        return (double) commits.stream().filter(commit -> !stored.contains(commit.row())).count();
    }

    /// A product without a primary address is measured at its virtual IP.
    private Writers writersAtPrimaryAddress() {
        return site.openAllWays()
                .map(address -> steadyWriters(address, POSTGRESQL_PORT))
                .orElseGet(() -> steadyWriters(site.network().vip()));
    }

    private Writers steadyWriters(String address) {
        return steadyWriters(address, Site.PORT);
    }

    private Writers steadyWriters(String address, int port) {
        Writers writers = new Writers(site.network().client(), address, port);
        try {
            awaitSteady(writers);
            return writers;
        } catch (AssertionError e) {
            writers.close();
            throw e;
        }
    }

    private static void awaitSteady(Writers writers) {
        awaitSteady(writers, STEADY);
    }

    static void awaitSteady(Writers writers, Duration span) {
        Await.until(
                "clients that write without errors",
                Site.PATIENCE,
                () -> Optional.of(writers.lastError()).filter(_ -> !writers.areSteadyFor(span)));
    }

    private String query(String query) {
        return site.sql(primary, "postgres", query).orThrow().output().strip();
    }
}
