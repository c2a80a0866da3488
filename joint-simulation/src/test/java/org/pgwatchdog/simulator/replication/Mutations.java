package org.pgwatchdog.simulator.replication;

import static org.pgwatchdog.simulator.replication.Hook.after;
import static org.pgwatchdog.simulator.replication.Hook.before;
import static org.pgwatchdog.simulator.replication.Hook.changing;
import static org.pgwatchdog.simulator.replication.Hook.returning;
import static org.pgwatchdog.simulator.replication.Hook.skipping;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiPredicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.replication.Reply;
import org.pgwatchdog.replication.epoch.FullCopy;
import org.pgwatchdog.replication.epoch.FullRecord;
import org.pgwatchdog.replication.epoch.RecordAuthority;
import org.pgwatchdog.replication.rules.ClusterRecord;
import org.pgwatchdog.replication.rules.Confirmations;
import org.pgwatchdog.replication.rules.Confirmations.Sender;
import org.pgwatchdog.replication.rules.Details;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Report.Receiver;
import org.pgwatchdog.replication.rules.Report.State;
import org.pgwatchdog.replication.rules.Succession;
import org.pgwatchdog.replication.rules.SynchronousSet;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.replication.rules.WalBound;

/// The hooks that remove the rule of each [Mutant] from the real code. A mutant without hooks changes a model.
final class Mutations {
    private Mutations() {}

    static List<Hook> of(Mutant mutant) {
        return Stream.of(
                        ofFailover(mutant),
                        ofRepairs(mutant),
                        ofRecord(mutant),
                        ofVerification(mutant),
                        ofWorkload(mutant))
                .flatMap(List::stream)
                .toList();
    }

    private static List<Hook> ofFailover(Mutant mutant) {
        return switch (mutant) {
            case CUTS_NO_STANDBY_OFF ->
                    List.of(
                            reports(one ->
                                    with(one, Receiver.NONE, one.server().synchronousNames())),
                            skipping("Promoter.requireAsChosen"));
            case IGNORES_SYNCHRONOUS_STANDBYS ->
                    List.of(
                            returning(
                                    "rules.LossWithoutRecord.missingBySettings", Optional.empty()));
            case PROMOTES_WITHOUT_CATCHING_UP ->
                    List.of(after("rules.Succession.next", Mutations::skipCatchUp));
            case OVERLOOKS_A_PROMOTION ->
                    List.of(
                            reports(one ->
                                    one.is(State.PROMOTING) ? one.with(State.AWAITS_COPY) : one));
            case OVERLOOKS_AN_UNRECORDED_FAILOVER ->
                    List.of(returning("UnrecordedFailover.hasReplaced", false));
            case RANKS_BY_TIMELINE_NUMBER ->
                    List.of(reports(one -> containingAllEarlierTimelines(one).with(Trouble.NONE)));
            case PROMOTES_DESPITE_A_KNOWN_PROBLEM ->
                    List.of(reports(one -> one.with(Trouble.NONE)));
            case IGNORES_THE_LOSS_LIMIT ->
                    List.of(returning("rules.FailoverLimits.permitsLoss", true));
            case OVERLOOKS_LOCAL_COMMITS ->
                    List.of(returning("rules.DataLoss.isSynchronous", true));
            case IGNORES_THE_RECORD ->
                    List.of(
                            changing(
                                    "rules.Succession.recordIs",
                                    ClusterRecord.class,
                                    _ -> ClusterRecord.NONE));
            case FAILS_OVER_WITHOUT_THE_BOUND ->
                    List.of(bound("rules.Succession.recordIs", _ -> WalBound.NONE));
            case COUNTS_A_RESTORED_STANDBY ->
                    List.of(
                            bound(
                                    "rules.Succession.recordIs",
                                    it -> new WalBound(it.systemId(), it.confirmed(), 0)));
            case TAKES_THE_BOUND_FROM_THE_PRIMARYS_HOST ->
                    List.of(before("rules.Succession.recordIs", Mutations::useBoundOfPrimary));
            case RESUMES_A_PRIMARY_WITHOUT_THE_RECORD ->
                    List.of(
                            returning("RecordedPrimary.mayResume", true),
                            returning("VacancyWatch.promotesByRecord", false));
            case PROMOTES_WITHOUT_FINDINGS ->
                    List.of(
                            before(
                                    "rules.Evidence.mark",
                                    call -> call.returns(call.argument(Report.class))));
            default -> List.of();
        };
    }

    private static List<Hook> ofRepairs(Mutant mutant) {
        Hook unbounded = bound("rules.Upkeep.compareWith", _ -> WalBound.NONE);
        return switch (mutant) {
            case BELIEVES_AN_OLD_REPORT_OF_THE_PRIMARY ->
                    List.of(returning("StandbyActions.isStillPrimary", true));
            case TAKES_A_SHUTDOWN_FOR_A_CRASH ->
                    List.of(
                            changing(
                                    "rules.Upkeep.next",
                                    Report.class,
                                    own ->
                                            own.is(State.STOPPED)
                                                    ? own.with(State.CRASHED_STANDBY)
                                                    : own));
            case ATTACHES_WHATEVER_STREAMS -> List.of(returning("rules.Attachment.isWanted", true));
            case NEVER_REWINDS -> List.of(skipping("RewindRepair.rewind"));
            case ASKS_FOR_NO_SLOT -> List.of(skipping("ManagedServer.admit"));
            case KEEPS_ALL_SLOTS -> List.of(returning("rules.Slots.areStillNeeded", true));
            case REWINDS_WITHOUT_THE_BOUND ->
                    List.of(unbounded, skipping("RepairCheck.requireNoLoss"));
            case STARTS_A_PRIMARY_WITHOUT_COMPARISON, OVERLOOKS_A_FORK ->
                    List.of(
                            unbounded,
                            skipping("ClusterServers.reviewPrimary"),
                            unstored((old, next) -> !next.forked().equals(old.forked())));
            default -> List.of();
        };
    }

    private static List<Hook> ofRecord(Mutant mutant) {
        return switch (mutant) {
            case PERMITS_WITHOUT_THE_RECORD ->
                    List.of(
                            returning(
                                    "RecordedPrimary.decide",
                                    Optional.of(
                                            new RecordAuthority.Decision(
                                                    Long.MAX_VALUE, -1, List.of()))));
            case REMOVES_A_SYNCHRONOUS_STANDBY ->
                    List.of(returning("epoch.FullRecord.reliesOn", false));
            case RETURNS_WITHOUT_ASKING ->
                    List.of(skipping("MemberKeeper.consult"), skipping("MemberExchange.keepUp"));
            case FOLLOWS_AN_UNVERIFIED_SUCCESSOR ->
                    List.of(
                            before(
                                    "Epochs.verify",
                                    call -> call.returns(call.argument(FullRecord.class))));
            case STORES_THE_RECORD_ON_ONE_HOST ->
                    List.of(before("member.RecordStore.granted", Mutations::pretendMajority));
            case ACTS_BEFORE_A_MAJORITY_HAS_STORED_THE_RECORD ->
                    List.of(after("member.RecordStore.granted", Mutations::pretendMajority));
            case COMMITS_ALONE_WITHOUT_THE_RECORD ->
                    List.of(
                            unstored((old, next) ->
                                    !old.standbys().isEmpty() && next.standbys().isEmpty()));
            case ADDS_A_STANDBY_WITHOUT_THE_RECORD ->
                    List.of(
                            unstored((old, next) ->
                                    !old.standbys().isEmpty()
                                            && !old.standbys().containsAll(next.standbys())));
            case LOWERS_THE_COUNT_IN_THE_SETTING_FIRST ->
                    List.of(unstored((old, next) -> next.confirmations() < old.confirmations()));
            case WRITES_THE_RECORD_WITHOUT_COMPARISON ->
                    List.of(
                            skipping("rules.SynchronousSet.noteCopy"),
                            before("SynchronousKeeper.changed", Mutations::expectAnyVersion));
            case TRUSTS_THE_NAME_OF_A_WAL_SENDER ->
                    List.of(
                            skipping("rules.SenderCheck.answered"),
                            returning("rules.SenderCheck.isVouchedFor", true));
            case LISTS_AN_UNVOUCHED_SENDER ->
                    List.of(
                            returning("rules.SenderCheck.isVouchedFor", true),
                            returning("rules.Confirmations$Sender.replays", true));
            case DOES_NOT_WAIT_FOR_THE_CHECKPOINTER ->
                    List.of(returning("rules.Confirmations.checkpointerBusy", false));
            case DOES_NOT_WAIT_FOR_THE_WAL_SENDERS ->
                    List.of(returning("rules.Confirmations$Sender.confirms", false));
            case RECORDS_A_STANDBY_BEFORE_IT_HAS_CAUGHT_UP ->
                    List.of(
                            changing(
                                    "rules.SynchronousSet.next",
                                    Confirmations.class,
                                    Mutations::withoutLag));
            default -> List.of();
        };
    }

    /// These mutants behave like release 0.2.0. Some also remove the epochs, whose checks would prevent the loss in a second way.
    private static List<Hook> ofVerification(Mutant mutant) {
        Hook noEpochs = skipping("member.RecordStore.reviewFormat");
        Hook onlySql =
                before(
                        "observation.DiskPosition.ofIdleStandby",
                        call -> call.returns(call.argument(Report.class)));
        Hook replayHidesWal =
                before(
                        "observation.DiskPosition.ofIdleStandby",
                        call ->
                                Optional.of(call.argument(Report.class))
                                        .filter(own -> own.has(Details.Flag.REPLAYS_FILES))
                                        .ifPresent(call::returns));
        Hook alwaysKnown = returning("report.WalEnd.isUnknown", false);
        return switch (mutant) {
            case DISMISSES_A_REPLAYING_STANDBY -> List.of(replayHidesWal, alwaysKnown);
            case LETS_A_DIVERGED_STANDBY_CONNECT ->
                    List.of(
                            noEpochs,
                            onlySql,
                            alwaysKnown,
                            returning("Epochs.leaveSegment", Reply.done(-1, "")),
                            returning("observation.CommitWaitCheck.findsFault", false));
            case PROMOTES_AT_A_RECOVERY_TARGET ->
                    List.of(
                            noEpochs,
                            after(
                                    "observation.StatusCollector.ask",
                                    call ->
                                            call.returns(
                                                    without(
                                                            (Report) call.result,
                                                            Details.Flag.RECOVERY_TARGET))));
            case PROMOTES_AT_A_DAMAGED_RECORD ->
                    List.of(noEpochs, onlySql, returning("Promoter.replayGoal", 0L));
            case CONFUSES_TWIN_TIMELINES ->
                    List.of(
                            returning("epoch.Promotions.abandonedFrom", OptionalLong.empty()),
                            after(
                                    "rules.Rollback.isLateSuccessor",
                                    call ->
                                            call.returns(
                                                    (boolean) call.result
                                                            && call.argument(ClusterRecord.class)
                                                                    .replaced()
                                                                    .isEmpty())));
            case READS_ONLY_THE_RUNNING_SETTING ->
                    List.of(returning("SynchronousKeeper.hasLost", false));
            default -> List.of();
        };
    }

    /// These mutants behave like release 0.3.0.
    private static List<Hook> ofWorkload(Mutant mutant) {
        return switch (mutant) {
            case FOLLOWS_WITH_A_SPLIT_RECORD ->
                    List.of(returning("rules.WalHistory.hasAbandonedRecordOf", false));
            case RECONNECTS_WITH_A_SPLIT_RECORD ->
                    List.of(skipping("StandbyActions.holdIfRecordIsSplit"));
            case BELIEVES_THE_TIMELINE_OF_A_WAL_RECEIVER ->
                    List.of(
                            after(
                                    "observation.DiskPosition.ofIdleStandby",
                                    Mutations::keepLaterTimeline));
            case RESTORES_BEFORE_THE_NEW_TIMELINE ->
                    List.of(skipping("ManagedServer.suspendArchive"));
            case IGNORES_WAL_RESTORED_AFTER_THE_COMPARISON ->
                    List.of(returning("Failover.hasOvertaken", false));
            case COMPARES_ONLY_SERVERS_THAT_ANSWER ->
                    List.of(returning("SilentStandby.cutOff", false));
            case REQUIRES_UNCONFIRMED_WAL ->
                    List.of(returning("rules.RequiredWal.reliesOnStandbys", false));
            case CATCHES_UP_BEHIND_A_QUERY -> withoutReleaseBeforeCatchUp();
            default -> List.of();
        };
    }

    private static void keepLaterTimeline(HookedCall call) {
        Report bySql = call.argument(Report.class);
        Report read = (Report) call.result;
        if (bySql.timeline() > read.timeline()) {
            call.returns(bySql.with(read.details().withHistory(bySql.details().history())));
        }
    }

    /// A promotion still releases the replay.
    private static List<Hook> withoutReleaseBeforeCatchUp() {
        var catchesUp = new AtomicBoolean();
        return List.of(
                before("ManagedServer.catchUpWith", _ -> catchesUp.set(true)),
                before("Promoter.promote", _ -> catchesUp.set(false)),
                before(
                        "Promoter.releaseReplay",
                        call -> {
                            if (catchesUp.get()) {
                                call.returns(false);
                            }
                        }));
    }

    private static Report without(Report report, Details.Flag flag) {
        Details details = report.details();
        return report.with(
                new Details(
                        details.history(),
                        details.upstream(),
                        details.flags().stream().filter(one -> one != flag).toList(),
                        details.settings(),
                        details.warnings()));
    }

    /// Changes the reports that the planner of a failover gets.
    private static Hook reports(UnaryOperator<Report> change) {
        return before(
                "rules.Succession.next",
                call -> call.arguments[2] = call.reports().stream().map(change).toList());
    }

    private static Hook bound(String method, UnaryOperator<WalBound> change) {
        return changing(
                method,
                ClusterRecord.class,
                record -> record.with(change.apply(record.bound()), record.forked()));
    }

    /// Lets the primary continue as if it had stored these changes of the record.
    private static Hook unstored(BiPredicate<ClusterRecord, ClusterRecord> changes) {
        return before(
                "SynchronousKeeper.store",
                call -> {
                    var next = (ClusterRecord) call.arguments[2];
                    if (changes.test(call.argument(ClusterRecord.class), next)) {
                        call.argument(SynchronousSet.class).stored(next);
                        call.returns(Duration.ZERO);
                    }
                });
    }

    private static void skipCatchUp(HookedCall call) {
        if (call.result instanceof Succession.Step.CatchUp step) {
            call.returns(new Succession.Step.Promote(step.backend()));
        }
    }

    private static void useBoundOfPrimary(HookedCall call) {
        ClusterRecord record = call.argument(ClusterRecord.class);
        if (record.isInUse()) {
            call.daemon
                    .world
                    .hosts
                    .get(record.primary())
                    .daemon
                    .ifPresent(daemon ->
                            call.arguments[0] =
                                    record.with(daemon.recordAtStart.bound(), record.forked()));
        }
    }

    private static void pretendMajority(HookedCall call) {
        SimHost host = call.daemon.host;
        FullCopy request = call.argument(FullCopy.class);
        if (!request.base().isBlank()
                && !call.daemon.world.checker.lastRecord().standbys().isEmpty()) {
            FullCopy stored = host.store(request);
            call.returns(
                    call.daemon.world.hosts.stream()
                            .collect(Collectors.toMap(one -> one.id, _ -> stored)));
        }
    }

    private static void expectAnyVersion(HookedCall call) {
        call.change(
                ClusterRecord.class,
                expected ->
                        expected.isUnknown() ? expected : call.argument(FullRecord.class).base());
    }

    private static Confirmations withoutLag(Confirmations own) {
        List<Sender> senders =
                own.senders().stream()
                        .map(one ->
                                new Sender(
                                        one.backend(),
                                        one.streaming(),
                                        one.confirms(),
                                        own.flushed(),
                                        one.recordEnd(),
                                        one.client()))
                        .toList();
        return new Confirmations(
                own.timeline(),
                own.flushed(),
                own.setting(),
                own.checkpointerBusy(),
                senders,
                own.wal());
    }

    private static Report containingAllEarlierTimelines(Report report) {
        List<WalPosition> history =
                LongStream.range(1, report.timeline())
                        .mapToObj(timeline -> new WalPosition(timeline, Long.MAX_VALUE))
                        .toList();
        return report.with(report.details().withHistory(history));
    }

    private static Report with(Report report, Receiver receiver, String synchronousNames) {
        Report.Server server = report.server();
        return new Report(
                report.backend(),
                report.state(),
                report.systemId(),
                report.position(),
                new Report.Server(
                        server.version(),
                        server.replayed(),
                        receiver,
                        synchronousNames,
                        server.slots()),
                report.trouble(),
                report.details());
    }
}
