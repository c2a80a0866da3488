package org.pgwatchdog.replication;

import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pgwatchdog.command.scheduling.Scheduler;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.command.time.Waits;
import org.pgwatchdog.replication.epoch.FullRecord;
import org.pgwatchdog.replication.membership.ForcedLoss;
import org.pgwatchdog.replication.membership.Member;
import org.pgwatchdog.replication.membership.Members;
import org.pgwatchdog.replication.rules.ClusterRecord;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.step.StepFailure;

/// Continues a cluster on the hosts that remain after the loss of its majority (docs/development/adr/0015-stored-members.md). Blocks.
///
/// @param orders carries out an operator's order
record ForcedQuorum(
        ClusterServers databases,
        Cluster cluster,
        MemberExchange exchange,
        Function<Order, Reply> orders) {
    private static final Duration ELECTION = Duration.ofSeconds(30);
    private static final Duration PAUSE = Duration.ofMillis(200);

    /// The lost hosts may have stored versions, and begun epochs, of which no survivor knows.
    private static final long SKIPPED_VERSIONS = 1_000_000_000;

    List<String> check(List<Integer> kept) throws StepFailure {
        if (isRepeated(kept)) {
            return List.of(
                    "the quorum was already forced on these hosts, so this command only completes that recovery");
        }
        requireOnlySurvivors(kept);
        List<Report> survivors =
                kept.stream()
                        .filter(id -> id != databases.records().known().base().primary())
                        .map(databases::look)
                        .toList();
        return new ForcedLoss(
                        databases.records().known().base(),
                        kept,
                        survivors,
                        databases.lastPrimary())
                .describe(databases.limits().synchronous());
    }

    private boolean isRepeated(List<Integer> kept) throws StepFailure {
        Members members = exchange.members();
        if (!kept.contains(exchange.node().id())) {
            throw StepFailure.of("this command must run on one of the hosts that are kept");
        }
        if (!databases.records().known().epoch().isStored()) {
            throw StepFailure.of(
                    "this command needs a cluster that has run with replication_synchronous, and with this release on all nodes");
        }
        if (kept.stream().filter(members::has).map(members::siteOf).distinct().count() > 1) {
            throw StepFailure.of("the hosts that are kept must be at one site");
        }
        return !members.recoveries().isEmpty()
                && Set.copyOf(kept)
                        .equals(Set.copyOf(members.ids(one -> !one.is(Member.Stage.REMOTE))));
    }

    void run(List<Integer> kept) throws StepFailure {
        if (!isRepeated(kept)) {
            awaitExpiry(kept);
            store(kept);
        }
        exchange.node().confirmSite();
        exchange.keepUp();
        if (!Waits.until(ELECTION, PAUSE, () -> cluster.view().inTouch())) {
            throw StepFailure.of(
                    "the remaining hosts have not elected a leader yet; repeat the command");
        }
        ClusterRecord record = databases.records().read();
        if (record.isUnknown()) {
            throw StepFailure.of("the cluster record cannot be read yet; repeat the command");
        }
        if (!kept.contains(record.primary())) {
            // A forced failover would not wait for a survivor that is still starting.
            if (!Waits.until(
                    ELECTION,
                    PAUSE,
                    () ->
                            databases.lookAtAll().values().stream()
                                    .filter(one -> kept.contains(one.backend()))
                                    .allMatch(ForcedQuorum::isComparable))) {
                throw StepFailure.of(
                        "PostgreSQL is not ready on all remaining hosts; repeat the command, or run: pgwatchdog database promote --force");
            }
            Reply _ =
                    orders.apply(new Order(Order.Kind.REPLACE_PRIMARY, -1, -1, "", true)).orThrow();
        }
    }

    private static boolean isComparable(Report server) {
        return server.answers() || server.is(Report.State.EMPTY);
    }

    /// A lost host may have renewed its lease just before it fell silent.
    private void awaitExpiry(List<Integer> kept) throws StepFailure {
        requireOnlySurvivors(kept);
        var time = new TimeLimit(exchange.node().expiry());
        while (!time.spent()) {
            if (!Waits.sleep(PAUSE)) {
                throw StepFailure.of("the node is stopping");
            }
            requireOnlySurvivors(kept);
        }
    }

    private void requireOnlySurvivors(List<Integer> kept) throws StepFailure {
        List<Integer> answering = exchange.askAll();
        // A witness store keeps the record readable while it makes the survivor wait for the other
        // host.
        boolean hasMajority = exchange.members().isQuorum(answering) || cluster.view().inTouch();
        if (hasMajority && !databases.records().read().isUnknown()) {
            throw StepFailure.of(
                    "a majority of the members answers, so the quorum need not be forced");
        }
        Members members = exchange.members();
        for (int id : answering) {
            boolean staysRemote =
                    databases.isRemote(id) && !members.areAtOneSite(id, exchange.node().id());
            if (!kept.contains(id) && !staysRemote) {
                throw StepFailure.of("node " + id + " is running; either keep it, or stop it");
            }
        }
        for (int id : kept) {
            if (!answering.contains(id)) {
                throw StepFailure.of("node " + id + " does not answer, so it cannot be kept");
            }
        }
    }

    private void store(List<Integer> kept) throws StepFailure {
        String recovery =
                Stream.generate(() ->
                                HexFormat.of()
                                        .toHexDigits(Scheduler.current().random(Integer.MAX_VALUE)))
                        .limit(2)
                        .collect(Collectors.joining());
        FullRecord stored =
                databases.records().force(kept, current -> forced(current, kept, recovery));
        if (!stored.members().recoveries().contains(recovery)) {
            throw StepFailure.of(
                    "the remaining hosts could not store the cluster record; repeat the command");
        }
        cluster.tell(
                true,
                "the quorum was forced, and only the nodes "
                        + kept
                        + " remain (recovery "
                        + recovery
                        + ")");
    }

    /// The lost hosts may have stored later versions, so the survivors' record no longer proves that a standby has all commits.
    private FullRecord forced(FullRecord current, List<Integer> kept, String recovery) {
        ClusterRecord base = current.base();

        Members latest =
                current.members().supersedes(exchange.members())
                        ? current.members()
                        : exchange.members();
        if (!current.epoch().isStored() || kept.stream().noneMatch(latest::has)) {
            return current;
        }
        var unprotected =
                new ClusterRecord(
                        base.version() + SKIPPED_VERSIONS,
                        base.primary(),
                        base.timeline(),
                        Set.of(),
                        base.replaced(),
                        base.detached(),
                        1,
                        base.bound(),
                        base.forked());
        return current.with(unprotected, current.promotions())
                .withMembers(latest.forcedTo(kept, recovery, exchange.node().wallClock()));
    }
}
