package org.pgwatchdog.replication;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.pgwatchdog.command.scheduling.Scheduler;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.command.time.Waits;
import org.pgwatchdog.replication.epoch.ForcedFields;
import org.pgwatchdog.replication.epoch.FullRecord;
import org.pgwatchdog.replication.epoch.Terms;
import org.pgwatchdog.replication.membership.ForcedLoss;
import org.pgwatchdog.replication.membership.ForcedPlan;
import org.pgwatchdog.replication.membership.Member;
import org.pgwatchdog.replication.membership.Members;
import org.pgwatchdog.replication.membership.Objection;
import org.pgwatchdog.replication.membership.Outlook;
import org.pgwatchdog.replication.membership.RecoveryId;
import org.pgwatchdog.replication.order.Request;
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
        PrimaryClock clock,
        Function<Order, Reply> orders) {

    private static final Duration ELECTION = Duration.ofSeconds(30);
    private static final Duration PAUSE = Duration.ofMillis(200);

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss 'UTC'").withZone(ZoneOffset.UTC);

    /// How long the servers of the other hosts are given to answer. This time passes while the leases expire.
    private static final Duration SURVEY = Duration.ofSeconds(3);

    /// The same for the check that precedes the operator's confirmation, which prolongs the outage.
    private static final Duration SURVEY_OF_CHECK = Duration.ofSeconds(1);

    private static final String PAUSED =
            "the cluster is paused, so it would elect no leader; first run pgwatchdog resume";

    /// The lost hosts may have stored versions, and begun epochs, of which no survivor knows.
    private static final long SKIPPED_VERSIONS = 1_000_000_000;

    Outlook check(List<Integer> kept, Set<Objection> overridden) throws StepFailure {
        Outlook outlook = foresee(kept, overridden);
        Optional<String> delay =
                leaseOfPause()
                        .map(rest ->
                                "the cluster was paused, so the command first waits about "
                                        + rest.plusMillis(999).toSeconds()
                                        + " s for the end of the lost leader's lease");
        return new Outlook(
                Stream.concat(outlook.consequences().stream(), delay.stream()).toList(),
                exchange.node().isPaused() ? PAUSED : outlook.refusal());
    }

    private Outlook foresee(List<Integer> kept, Set<Objection> overridden) throws StepFailure {
        if (isRepeated(kept)) {
            requireAnswers(kept, exchange.askAll());
            return new Outlook(
                    List.of(
                            "the quorum was already forced on these hosts, so this command only completes that recovery"),
                    needsPromotion(kept)
                            ? plan(kept, SURVEY_OF_CHECK).refusal(overridden).orElse("")
                            : "");
        }
        requireOnlySurvivors(kept);
        ForcedPlan plan = plan(kept, SURVEY_OF_CHECK);
        List<Report> survivors =
                plan.servers().stream()
                        .filter(one ->
                                kept.contains(one.backend())
                                        && one.backend() != plan.record().primary())
                        .toList();
        Optional<Instant> lastCommit =
                plan.survivor()
                        .filter(one -> one.timeline() > 0 && !one.is(Report.State.UNKNOWN))
                        .flatMap(one ->
                                ServerQuestions.timeIn(
                                        databases.send(
                                                Order.of(Order.Kind.LAST_COMMIT, one.backend()))));
        return new Outlook(
                plan.survivor().isEmpty()
                        ? List.of(
                                "no host that is kept has a usable database, so all commits that you cannot restore are lost")
                        : new ForcedLoss(
                                        plan.record(),
                                        kept,
                                        plan.keepsPrimary(),
                                        survivors,
                                        databases.lastPrimary())
                                .describe(
                                        databases.limits().synchronous(),
                                        lastCommit.map(TIME::format)),
                refusal(plan, overridden).orElse(""));
    }

    /// Asks the servers of all members, by SQL if their nodes do not answer.
    ///
    /// @param limit how long it waits for those that may be down, and for the recorded primary, which may be suspended
    private ForcedPlan plan(List<Integer> kept, Duration limit) {
        Members members = exchange.members();
        ClusterRecord record = databases.records().known().base();
        var replies =
                databases.postAll(
                        members.ids(_ -> true), id -> new Request.Look(id, false), Terms.NONE);
        var time = new TimeLimit(limit);
        replies.forEach((id, reply) -> {
            if (kept.contains(id) && id != record.primary()) {
                reply.join();
            }
        });
        return new ForcedPlan(
                members,
                record,
                kept,
                ClusterServers.awaitAll(replies, time.remaining()).values().stream()
                        .map(Reply::report)
                        .toList(),
                databases.roster().current().configured());
    }

    private boolean needsPromotion(List<Integer> kept) {
        return !kept.contains(databases.records().known().base().primary());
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
        // The command must not end the wait for a site that has returned since, and may have been
        // activated.
        boolean waits =
                exchange.node().awaitsOtherSite()
                        && members.all().stream()
                                .anyMatch(one -> one.is(Member.Stage.REMOTE) && one.lostAt() == 0);
        return !members.recoveries().isEmpty()
                && !waits
                && Set.copyOf(kept)
                        .equals(Set.copyOf(members.ids(one -> !one.is(Member.Stage.REMOTE))));
    }

    /// See [MemberChanges#force].
    String run(List<Integer> kept, Set<Objection> overridden) throws StepFailure {
        boolean isRepeated = isRepeated(kept);
        if (exchange.node().isPaused()) {
            throw StepFailure.of(PAUSED);
        }
        if (isRepeated) {
            requireAnswers(kept, exchange.askAll());
            if (needsPromotion(kept)) {
                require(plan(kept, SURVEY), overridden);
            }
            if (kept.contains(awaitElection().primary())) {
                return "nothing was changed, because the quorum was already forced on these hosts";
            }
            promote(kept);
            return "";
        }
        ForcedPlan plan = awaitExpiry(kept, overridden);
        store(kept, plan.timeline());
        int primary = awaitElection().primary();
        if (plan.survivor().isEmpty()) {
            return "the quorum was forced, but the cluster has no primary until you provide one";
        }
        if (!kept.contains(primary)
                || (!plan.keepsPrimary() && primary == plan.record().primary())) {
            promote(kept);
        }
        return "";
    }

    /// Returns the record as the new leader's majority has it.
    private ClusterRecord awaitElection() throws StepFailure {
        exchange.node().confirmSite();
        exchange.keepUp();
        Duration limit = ELECTION.plus(leaseOfPause().orElse(Duration.ZERO));
        if (!Waits.until(limit, PAUSE, () -> cluster.view().inTouch())) {
            throw StepFailure.of(
                    "the remaining hosts have not elected a leader yet; repeat the command");
        }
        retireWitness();
        ClusterRecord record = databases.records().read();
        if (record.isUnknown()) {
            throw StepFailure.of("the cluster record cannot be read yet; repeat the command");
        }
        return record;
    }

    /// The lost host and the store would be a majority of the former members. This must follow the installation of the new members,
    /// because this node would otherwise enroll again.
    private void retireWitness() {
        try {
            exchange.node().retireWitness();
        } catch (IOException e) {
            cluster.tell(
                    true,
                    "the witness store could not be changed ("
                            + e.getMessage()
                            + "), so it can still vote for the lost host; delete its entry 'record' before that host returns");
        }
    }

    private void promote(List<Integer> kept) throws StepFailure {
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
        Reply _ = orders.apply(new Request.ReplacePrimary(-1, -1, true, true).order()).orThrow();
    }

    /// A server that awaits its base backup has none of the cluster's WAL, and gets none before there is a primary.
    static boolean isComparable(Report server) {
        return server.answers()
                || server.is(Report.State.EMPTY)
                || server.is(Report.State.AWAITS_COPY);
    }

    /// A lost host may have renewed its lease just before it fell silent.
    private ForcedPlan awaitExpiry(List<Integer> kept, Set<Objection> overridden)
            throws StepFailure {
        watchSurvivors(kept, new TimeLimit(leaseOfPause().orElse(Duration.ZERO)));
        var time = new TimeLimit(exchange.node().expiry());
        ForcedPlan plan = plan(kept, SURVEY);
        require(plan, overridden);
        watchSurvivors(kept, time);
        return plan;
    }

    /// By how much the lease of a leader that was lost during a pause outlasts an ordinary one; empty if it does not.
    private Optional<Duration> leaseOfPause() {
        return Optional.of(exchange.node().remainingPromise().minus(exchange.node().expiry()))
                .filter(Duration::isPositive);
    }

    /// Waits for this time, and fails as soon as a host answers that is not kept.
    private void watchSurvivors(List<Integer> kept, TimeLimit time) throws StepFailure {
        requireOnlySurvivors(kept);
        while (!time.spent()) {
            if (!Waits.sleep(PAUSE)) {
                throw StepFailure.of("the node is stopping");
            }
            requireOnlySurvivors(kept);
        }
    }

    /// A host that cannot be reached may still reach the witness store.
    private Optional<String> refusal(ForcedPlan plan, Set<Objection> overridden) {
        boolean isBesideLeader =
                !overridden.contains(Objection.RUNNING_PRIMARY)
                        && !exchange.members().isStored()
                        && exchange.node().isOtherNodeLeadingByWitness();
        return isBesideLeader
                ? Optional.of(
                        "the other host is running and renews its lease in the witness store, so it may have a primary."
                                + " Repair the network between the hosts, or switch that host off"
                                + Objection.RUNNING_PRIMARY.toOverride("continue beside it"))
                : plan.refusal(overridden);
    }

    private void require(ForcedPlan plan, Set<Objection> overridden) throws StepFailure {
        Optional<String> refusal = refusal(plan, overridden);
        if (refusal.isPresent()) {
            throw StepFailure.of(refusal.get());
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
                throw StepFailure.of(
                        "node "
                                + id
                                + (members.areAtOneSite(id, exchange.node().id())
                                        ? " is running; either keep it, or stop it"
                                        : " is running at site "
                                                + members.siteOf(id)
                                                + "; first stop pgwatchdog there"));
            }
        }
        requireAnswers(kept, answering);
    }

    private static void requireAnswers(List<Integer> kept, List<Integer> answering)
            throws StepFailure {
        for (int id : kept) {
            if (!answering.contains(id)) {
                throw StepFailure.of("node " + id + " does not answer, so it cannot be kept");
            }
        }
    }

    /// @param timeline that of the survivor
    private void store(List<Integer> kept, long timeline) throws StepFailure {
        long random = Scheduler.current().random(Integer.MAX_VALUE);
        String recovery =
                RecoveryId.of(
                        (random << Integer.SIZE) | Scheduler.current().random(Integer.MAX_VALUE),
                        exchange.node().id());
        FullRecord stored =
                databases
                        .records()
                        .force(kept, current -> forced(current, kept, recovery, timeline));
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
    private FullRecord forced(
            FullRecord current, List<Integer> kept, String recovery, long timeline) {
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
        Members next =
                latest.forcedTo(kept, recovery, clock.lostAt(timeline))
                        .laterThan(exchange.node().latestGenerationOfTerms());
        return ForcedFields.of(current)
                .after(latest, next, timeline)
                .addTo(current.with(unprotected, current.promotions()).withMembers(next));
    }
}
