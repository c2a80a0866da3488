package org.pgwatchdog.replication.rules;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.pgwatchdog.replication.epoch.Promotions;
import org.pgwatchdog.replication.fitness.ReportFindings;
import org.pgwatchdog.replication.report.Circumstances;
import org.pgwatchdog.replication.report.ReplayTime;
import org.pgwatchdog.replication.rules.Details.Flag;
import org.pgwatchdog.replication.rules.Report.Activity;
import org.pgwatchdog.replication.rules.Report.Receiver;
import org.pgwatchdog.replication.rules.Report.State;
import org.pgwatchdog.replication.rules.Succession.Step;

/// Predicts a failover by running [Succession] on the current reports as if the primary's host had been lost. Its steps
/// change only the copies of the reports.
public final class Rehearsal {
    /// A failover needs a few steps only: cut off, catch up, promote.
    private static final int STEPS_MAX = 8;

    /// A longer delay of the failover by WAL replay causes a warning.
    private static final Duration LONG_REPLAY = Duration.ofSeconds(10);

    private final Map<Integer, String> names;
    private final ClusterView view;
    private final Report primary;
    private final Succession succession;
    private final Circumstances circumstances;
    private final boolean mayCommitAlone;
    private final boolean isManaged;
    private final SortedMap<Integer, Report> reports = new TreeMap<>();

    /// The time after which a standby has replayed the WAL that the first commit waits for.
    private record Delay(int backend, Duration length) {
        static final Delay NONE = new Delay(-1, Duration.ZERO);
    }

    private Rehearsal(
            Map<Integer, String> names,
            FailoverLimits limits,
            ClusterView view,
            Report primary,
            Collection<Report> current,
            ClusterRecord record) {
        this.names = names;
        this.view = view;
        this.primary = primary;
        this.succession =
                new Succession(
                        names, new Succession.Wish(primary.backend(), -1, false, primary), limits);
        this.mayCommitAlone = record.isInUse() && limits.synchronous() == SynchronousMode.ON;
        this.isManaged = record.isInUse();
        this.circumstances =
                new Circumstances(
                        false,
                        false,
                        false,
                        false,
                        primary,
                        false,
                        false,
                        record,
                        Promotions.NONE,
                        _ -> true,
                        _ -> false);
        current.forEach(one -> reports.put(one.backend(), one));
        reports.put(primary.backend(), Report.unknown(primary.backend()));
    }

    /// What an automatic failover would do now.
    ///
    /// @param names the `application_name` of each backend
    /// @param reports one for each backend
    public static Forecast forecast(
            Map<Integer, String> names,
            FailoverLimits limits,
            ClusterView view,
            Collection<Report> reports) {
        return forecast(names, limits, view, reports, ClusterRecord.NONE);
    }

    /// The same for a cluster that may have a record.
    public static Forecast forecast(
            Map<Integer, String> names,
            FailoverLimits limits,
            ClusterView view,
            Collection<Report> reports,
            ClusterRecord record) {
        Optional<Report> primary =
                reports.stream()
                        .filter(one -> one.backend() == view.primary() && one.is(State.PRIMARY))
                        .findFirst();
        List<Forecast.Warning> warnings = warnings(primary, reports);
        if (primary.isEmpty()) {
            String obstacle =
                    !view.inTouch()
                            ? "this node has no leader with a quorum"
                            : view.primary() < 0
                                    ? "the cluster has no primary"
                                    : "backend "
                                            + view.primary()
                                            + " does not answer as the primary";
            return new Forecast(view.primary(), -1, 0, false, obstacle, warnings);
        }
        return new Rehearsal(names, limits, view, primary.get(), reports, record).run(warnings);
    }

    private Forecast run(List<Forecast.Warning> warnings) {
        Map<Integer, Report> initial = Map.copyOf(reports);
        int successor = -1;
        String obstacle = "";
        for (int count = 0; count < STEPS_MAX && successor < 0 && obstacle.isEmpty(); count++) {
            switch (succession.decide(Succession.PATIENCE, view, reports.values(), circumstances)) {
                case Step.Done(int backend) -> successor = backend;
                case Step.Promote(int backend) -> successor = backend;
                case Step.Attach(int backend) -> successor = backend;
                case Step.Wait _ -> obstacle = succession.obstacle().prediction();
                case Step.Demote(int backend) ->
                        reports.put(backend, report(backend).with(State.STANDBY));
                case Step.CutOff(List<Integer> backends) -> backends.forEach(this::cutOff);
                case Step.CatchUp(int backend, int source) -> catchUp(backend, source);
            }
        }
        if (obstacle.isEmpty()) {
            obstacle =
                    successor < 0 ? "no standby can be promoted" : whyCommitsWouldWait(successor);
        }
        Delay delay =
                successor < 0
                        ? Delay.NONE
                        : delayOf(Objects.requireNonNull(initial.get(successor)));
        return new Forecast(
                        primary.backend(),
                        successor,
                        succession.lossBytes(),
                        DataLoss.isSynchronous(primary),
                        obstacle,
                        warnings,
                        false,
                        delay.length())
                .with(warningsAbout(delay));
    }

    /// The successor replays all WAL before its promotion. Meanwhile the other standbys replay theirs, and only then can they
    /// connect to it and confirm its commits.
    ///
    /// @param successor its report from before the failover
    private Delay delayOf(Report successor) {
        int backend = successor.backend();
        Duration promotion = ReplayTime.toReach(successor, report(backend).position().offset());
        Delay confirmation =
                confirmingStandbys(successor)
                        .map(one -> new Delay(one.backend(), ReplayTime.toReplay(one)))
                        .sorted(Comparator.comparing(Delay::length))
                        .limit(confirmationsNeeded(successor))
                        .reduce(Delay.NONE, (_, later) -> later);
        Duration alone = promotion.plus(StandbySelection.PATIENCE);
        if (mayCommitAlone && confirmation.length().compareTo(alone) > 0) {
            return new Delay(backend, alone);
        }
        return confirmation.length().compareTo(promotion) > 0
                ? confirmation
                : new Delay(backend, promotion);
    }

    private static List<Forecast.Warning> warningsAbout(Delay delay) {
        Trouble backlog =
                new Trouble(
                        Trouble.Code.REPLAY_BACKLOG,
                        "its WAL replay is so far behind that it would delay a failover by more than "
                                + LONG_REPLAY.toSeconds()
                                + " s",
                        "if it does not catch up, check the disks and the load of its host, or reduce the writes");
        return delay.length().compareTo(LONG_REPLAY) > 0
                ? List.of(new Forecast.Warning(delay.backend(), backlog))
                : List.of();
    }

    private Report report(int backend) {
        return Objects.requireNonNull(reports.get(backend));
    }

    private void cutOff(int backend) {
        Report before = report(backend);
        if (!before.answers()) {
            reports.put(backend, before.with(before.details().with(Flag.DISCONNECTED)));
            return;
        }
        // After a restart, a standby knows how much WAL it has only when it has replayed all of it.
        boolean stuck = before.receiver().activity() == Activity.BUSY && !Fitness.replays(before);
        boolean keepsSource =
                before.has(Flag.RELOAD_FAILS)
                        || before.has(Flag.UNWRITABLE)
                        || before.has(Flag.NODE_UNREACHABLE);
        int source = keepsSource ? before.receiver().source() : Receiver.NOBODY;
        reports.put(
                backend,
                before.with(
                        new Receiver(source, stuck ? Activity.BUSY : Activity.ABSENT, "", false)));
    }

    private void catchUp(int backend, int source) {
        Report before = report(backend);
        // A catch-up first resumes the replay, and terminates the queries that block it.
        boolean isReleased =
                before.has(Flag.REPLAY_BLOCKED)
                        || before.has(Flag.REPLAY_PAUSED)
                        || before.has(Flag.RECOVERY_TARGET);
        if (!Fitness.replays(before) && !isReleased) {
            succession.catchUpFailed();
            return;
        }
        Report.Server server = before.server();
        long end = report(source).position().offset();
        reports.put(
                backend,
                new Report(
                        backend,
                        before.state(),
                        before.systemId(),
                        report(source).position(),
                        new Report.Server(
                                server.version(),
                                end,
                                server.receiver(),
                                server.synchronousNames(),
                                server.slots()),
                        before.trouble(),
                        before.details()));
    }

    /// A new primary is of no use while too few standbys can follow it to confirm its commits.
    private String whyCommitsWouldWait(int backend) {
        Report successor = report(backend);
        String setting = successor.server().synchronousNames();
        return mayCommitAlone
                        || confirmingStandbys(successor).count() >= confirmationsNeeded(successor)
                ? ""
                : "backend "
                        + backend
                        + " would be promoted, but its commits would wait, because too few standbys could follow it for"
                        + " synchronous_standby_names = '"
                        + setting
                        + "'";
    }

    private Stream<Report> confirmingStandbys(Report successor) {
        SynchronousStandbys required =
                SynchronousStandbys.of(successor.server().synchronousNames());
        return reports.values().stream()
                .filter(one -> canFollow(one, successor))
                .filter(one -> required.includes(names.getOrDefault(one.backend(), "")));
    }

    /// With a cluster record, the new primary lowers the number of confirming standbys.
    private int confirmationsNeeded(Report successor) {
        int count = SynchronousStandbys.of(successor.server().synchronousNames()).count();
        return isManaged ? Math.min(1, count) : count;
    }

    private boolean canFollow(Report one, Report successor) {
        return one.backend() != successor.backend()
                && one.is(State.STANDBY)
                && one.receiver().isCutOff()
                && Fitness.objection(one, primary).isEmpty()
                && one.trouble().code() != Trouble.Code.NOT_STREAMING
                && (!one.has(Flag.REPLAY_PAUSED) || one.has(Flag.NEEDS_RESTART));
    }

    private static List<Forecast.Warning> warnings(
            Optional<Report> primary, Collection<Report> reports) {
        List<Forecast.Warning> warnings = new ArrayList<>();
        for (Report one : reports) {
            List<Trouble> troubles = new ArrayList<>(one.details().warnings());
            Trouble.Code code = one.trouble().code();
            if (code == Trouble.Code.COMMITS_WAIT || code == Trouble.Code.WAL_STALLED) {
                troubles.add(one.trouble());
            }
            if (one.has(Flag.DELAYED) && !one.isDelayedStandby()) {
                troubles.add(
                        new Trouble(
                                Trouble.Code.SETTINGS_DIFFER,
                                "this standby has a recovery_min_apply_delay, but may be promoted",
                                "set backend_failover_priority"
                                        + one.backend()
                                        + " = 0 on all nodes"));
            }

            primary.map(it -> Slots.notCopied(one, it))
                    .filter(it -> !it.isNone())
                    .ifPresent(troubles::add);
            troubles.forEach(it -> warnings.add(new Forecast.Warning(one.backend(), it, null)));
            primary.filter(_ -> one.is(State.STANDBY)).stream()
                    .flatMap(it -> ReportFindings.differences(one, it).stream())
                    .map(found ->
                            new Forecast.Warning(one.backend(), found.trouble(), found.subject()))
                    .forEach(warnings::add);
        }
        primary.ifPresent(it -> warnings.addAll(LogicalSlots.risks(it, reports)));
        return warnings;
    }
}
