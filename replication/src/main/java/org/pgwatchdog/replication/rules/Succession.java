package org.pgwatchdog.replication.rules;

import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pgwatchdog.replication.rules.Details.Flag;
import org.pgwatchdog.replication.rules.Lineage.Relation;
import org.pgwatchdog.replication.rules.Report.State;

/// Chooses the next primary. Asked again after each step, with new reports, until it says that there is one.
///
/// The order is what keeps acknowledged writes: first no standby receives from the old primary any more, so that none
/// confirms another commit. Then they are compared. The successor gets all that any of them has, and only then is promoted.
/// [Timelines] decides who is ahead, [Fitness] who may be promoted, and [DataLoss] what that would cost.
public final class Succession {
    /// How long a server that has more WAL than the standbys may take to start again.
    static final Duration PATIENCE = Duration.ofSeconds(10);

    /// Without a limit on lost WAL, a crashed server is waited for if it has more than this beyond the standbys.
    private static final long WORTH_WAITING = 1 << 20;

    static final String FORCE = "; to accept the loss, run: pgwatchdog database promote --force";

    private static final Comparator<Report> BY_LSN =
            Comparator.comparingLong(one -> one.position().offset());

    private final Map<Integer, String> names;
    private final FailoverLimits limits;

    /// How much WAL a crashed server may have beyond the standbys without being waited for.
    private final long negligible;

    private final Timelines timelines = new Timelines();
    private final Set<Integer> asked = new TreeSet<>();

    /// When each server was last told to shut down.
    private final Map<Integer, Duration> demoted = new TreeMap<>();

    private Wish wish;
    private boolean planned;
    private boolean unfenced;
    private boolean catchUpFailed;
    private boolean maintenance;

    /// The standbys that have answered. How each looked at first is not the work of this failover.
    private final Set<Integer> seen = new TreeSet<>();

    /// Whether a promotion may have been ordered already, by this failover or by an earlier one.
    private boolean mayHavePromoted;

    /// The backend that this failover has last told to be the primary; negative if none.
    private int promoted = -1;

    private long lossBytes;
    private ClusterRecord record = ClusterRecord.NONE;

    /// What is wanted.
    ///
    /// @param lost the primary that is being replaced; negative if nobody knows which one was the last
    /// @param preferred the successor, if it can be; negative for the one that has most
    /// @param forced whether an operator accepts the loss of what unknown databases have
    /// @param lastPrimary the last report of a primary, however old; of an unknown backend if there is none
    public record Wish(int lost, int preferred, boolean forced, Report lastPrimary) {}

    /// What to do next.
    public sealed interface Step {
        /// This backend is the primary.
        record Done(int primary) implements Step {}

        /// Shut the old primary down in order, because it still runs as one.
        record Demote(int backend) implements Step {}

        /// Have these standbys receive from nobody.
        record CutOff(List<Integer> backends) implements Step {}

        /// Have a standby receive from another one, until it has as much.
        record CatchUp(int backend, int source) implements Step {}

        /// Promote this standby, when it has replayed all that it has.
        record Promote(int backend) implements Step {}

        /// Attach this backend, because only an attached one may be the primary.
        record Attach(int backend) implements Step {}

        /// Nothing is safe now.
        record Wait(String reason) implements Step {}
    }

    /// A failover without a limit on lost WAL, which waits some time for any server that has more than the standbys.
    ///
    /// @param names the `application_name` of each backend
    public Succession(Map<Integer, String> names, Wish wish) {
        this(names, wish, FailoverLimits.NONE, 0);
    }

    /// A failover within the operator's limits.
    public Succession(Map<Integer, String> names, Wish wish, FailoverLimits limits) {
        this(
                names,
                wish,
                limits,
                limits.maxLossBytes() < 0 ? WORTH_WAITING : limits.maxLossBytes());
    }

    private Succession(
            Map<Integer, String> names, Wish wish, FailoverLimits limits, long negligible) {
        this.names = new TreeMap<>(names);
        this.wish = wish;
        this.limits = limits;
        this.negligible = negligible;
    }

    /// Makes this a switchover, which loses no WAL at all.
    public void planned() {
        planned = true;
    }

    /// The lost primary may still be running, because no pgwatchdog on its host fences it.
    public void unfenced() {
        unfenced = wish.lost() >= 0;
    }

    /// Sets whether this node is in maintenance mode. The reports tell that of the other nodes.
    public void maintenanceIs(boolean on) {
        maintenance = on;
    }

    /// The last [Step.CatchUp] has failed.
    public void catchUpFailed() {
        catchUpFailed = true;
    }

    /// Another node has seen the primary more recently than this one.
    public void primaryWasLast(Report report) {
        wish = new Wish(wish.lost(), wish.preferred(), wish.forced(), report);
    }

    /// Sets the cluster record, which must have been read before the reports. Before it carries out a [Step.Promote], the
    /// caller must replace this version by [ClusterRecord#promoting].
    public void recordIs(ClusterRecord current) {
        record = current;
    }

    /// How much WAL the standbys were known to lack when they were last compared.
    public long lossBytes() {
        return lossBytes;
    }

    /// Names the next step.
    ///
    /// @param elapsed since the first call
    /// @param reports one for each backend
    public Step next(Duration elapsed, ClusterView view, Collection<Report> reports) {
        if (maintenance || MaintenanceMode.isReported(reports)) {
            int last = record.isInUse() ? record.primary() : wish.lastPrimary().backend();
            return MaintenanceMode.insteadOfFailover(view, reports, last);
        }
        Optional<String> systemId = systemId(reports);
        if (systemId.isEmpty()) {
            return new Step.Wait("the backends that answer are not copies of one database");
        }
        List<Report> copies =
                reports.stream()
                        .filter(one ->
                                one.systemId().isEmpty() || one.systemId().equals(systemId.get()))
                        .filter(one -> !one.is(State.AWAITS_COPY))
                        .toList();
        timelines.note(copies);
        List<Report> strays =
                copies.stream()
                        .filter(one ->
                                one.backend() != promoted
                                        && !isForced(one)
                                        && !isRecordedSuccessor(one))
                        .filter(one -> timelines.isStray(one, copies, view, wish))
                        .toList();
        List<Report> all = copies.stream().filter(one -> !strays.contains(one)).toList();
        for (Report one : all) {
            if (one.is(State.STANDBY) && seen.add(one.backend()) && hasLeftThePrimary(one)) {
                mayHavePromoted = true;
            }
        }
        return amongPrimaries(elapsed, view, all, strays)
                .orElseGet(() -> amongStandbys(elapsed, view, all, strays));
    }

    /// Whether an earlier attempt to replace the same primary has chosen this server.
    private boolean isRecordedSuccessor(Report one) {
        return one.backend() == record.primary() && record.replaced().contains(wish.lost());
    }

    private boolean isForced(Report one) {
        return wish.forced() && one.backend() == wish.preferred();
    }

    /// Whether it looks as if a failover had cut this standby off, or led it to a successor.
    private boolean hasLeftThePrimary(Report one) {
        int source = one.receiver().source();
        return one.is(State.STANDBY)
                && one.backend() != wish.lost()
                && source != wish.lost()
                && source != Report.Receiver.STRANGER;
    }

    /// The step that a running primary calls for; empty if a standby has to be promoted.
    private Optional<Step> amongPrimaries(
            Duration elapsed, ClusterView view, List<Report> all, List<Report> strays) {
        List<Report> latest = onLatestTimeline(view, all);
        for (Report one : all) {
            if (one.is(State.PROMOTING)) {
                return Optional.of(
                        new Step.Wait("backend " + one.backend() + " is being promoted"));
            }
            boolean isSuccessor = one.backend() != wish.lost() || one.backend() == promoted;
            if (one.is(State.PRIMARY) && isSuccessor && latest.contains(one)) {
                return Optional.of(
                        view.isAttached(one.backend())
                                ? new Step.Done(one.backend())
                                : ambiguity(latest).orElseGet(() -> attach(one, all)));
            }
        }
        // The pools would take an attached stray for the new primary.
        Stream<Report> unwanted =
                Stream.concat(
                        all.stream()
                                .filter(one ->
                                        one.backend() == wish.lost() || !latest.contains(one)),
                        strays.stream().filter(one -> view.isAttached(one.backend())));
        for (Report one : unwanted.filter(it -> it.is(State.PRIMARY)).toList()) {
            Duration last = demoted.get(one.backend());
            if (last == null || elapsed.minus(last).compareTo(PATIENCE) >= 0) {
                demoted.put(one.backend(), elapsed);
                return Optional.of(new Step.Demote(one.backend()));
            }
        }
        return Optional.empty();
    }

    private List<Report> onLatestTimeline(ClusterView view, List<Report> servers) {
        int last = record.isInUse() ? record.primary() : wish.lost();
        int decided = promoted >= 0 ? promoted : wish.forced() ? wish.preferred() : last;
        return Timelines.onLatest(servers, view, wish.lastPrimary(), decided);
    }

    /// Only an operator can choose between two timelines if nothing shows which one is the cluster's.
    private static Optional<Step> ambiguity(List<Report> latest) {
        return latest.stream()
                .filter(one -> Timelines.relation(one, latest.getFirst()) == Relation.UNRELATED)
                .findFirst()
                .map(one ->
                        new Step.Wait(
                                "the timelines of backends "
                                        + latest.getFirst().backend()
                                        + " and "
                                        + one.backend()
                                        + " have diverged; to choose one, run: pgwatchdog database promote --force --to BACKEND"));
    }

    /// First all are cut off, then one is chosen.
    private Step amongStandbys(
            Duration elapsed, ClusterView view, List<Report> all, List<Report> strays) {
        Optional<Report> needed = standbyToAttach(view, all);
        if (needed.isPresent()) {
            return new Step.Attach(needed.get().backend());
        }
        // The record names the last primary. It counts as lost once the cluster has detached it.
        Optional<Report> silent =
                silentCandidates(all)
                        .filter(one -> !record.isInUse() || view.isAttached(one.backend()))
                        .findFirst();
        if (wish.lost() < 0 && !wish.forced() && silent.isPresent()) {
            // Before any is cut off from it.
            return new Step.Wait(mayBePrimary(silent.get()));
        }
        List<Report> standbys = all.stream().filter(one -> one.is(State.STANDBY)).toList();
        List<Integer> receiving =
                standbys.stream()
                        .filter(one -> !one.receiver().isCutOff())
                        .map(Report::backend)
                        .toList();
        // One that cannot be cut off counts as unknown, and is asked again at the next turn.
        if (asked.addAll(receiving)) {
            return new Step.CutOff(receiving);
        }
        asked.clear();
        List<Report> settled = standbys.stream().filter(one -> hasFinalPosition(one, all)).toList();
        Step step = choose(elapsed, view, all, strays, settled);
        if (step.equals(new Step.Attach(wish.lost())) && elapsed.compareTo(PATIENCE) < 0) {
            return unreadyStandby(view, all, settled).orElse(step);
        }
        if (!(step instanceof Step.Wait) || elapsed.compareTo(PATIENCE) < 0) {
            return step;
        }
        // A former primary may never accept connections as a standby, for example after a crash
        // with many open subtransactions. Its position is known from its files.
        List<Report> starting =
                all.stream()
                        .filter(one -> one.is(State.STARTING) && one.has(Flag.ISOLATED))
                        .toList();
        return starting.isEmpty()
                ? step
                : choose(
                        elapsed,
                        view,
                        all,
                        strays,
                        Stream.concat(settled.stream(), starting.stream()).toList());
    }

    /// A short wait for a standby is better than returning to the lost primary. PostgreSQL 12 needs a restart to stop its WAL
    /// receiver, which until then can connect again to an old primary that has returned as a standby.
    private Optional<Step> unreadyStandby(
            ClusterView view, List<Report> all, List<Report> settled) {
        return all.stream()
                .filter(one -> one.is(State.STANDBY) || one.is(State.STARTING))
                .filter(one -> !settled.contains(one))
                .map(Report::backend)
                .filter(id -> id != wish.lost() && view.isAttached(id))
                .findFirst()
                .map(id ->
                        new Step.Wait(
                                "backend "
                                        + id
                                        + " is still stopping its WAL receiver, or restarting"));
    }

    /// The cluster does not detach its only attached backend, because it has none to compare it with. If that backend is silent,
    /// a standby that the record names has to be attached before a failover can begin.
    private Optional<Report> standbyToAttach(ClusterView view, List<Report> all) {
        boolean isStuck =
                !wish.forced()
                        && all.stream()
                                .filter(one -> one.is(State.UNKNOWN))
                                .map(Report::backend)
                                .filter(id -> id != wish.lost())
                                .anyMatch(id -> view.attached().equals(Set.of(id)));
        return all.stream()
                .filter(one -> isStuck && one.is(State.STANDBY))
                .filter(one ->
                        one.backend() == record.primary()
                                || record.standbys().contains(one.backend()))
                .max(Comparator.comparingLong(Report::timeline).thenComparing(BY_LSN));
    }

    /// A standby that ignores reloads keeps trying to connect to the old primary. That is harmless if it cannot confirm a commit
    /// there, because replication is asynchronous or that server is known not to be a primary any more.
    private boolean hasFinalPosition(Report standby, List<Report> all) {
        if (!standby.has(Flag.RELOAD_FAILS) || standby.receiver().isCutOff()) {
            return standby.receiver().isCutOff();
        }
        boolean primaryIsOver =
                all.stream()
                        .filter(one -> one.backend() == wish.lost())
                        .anyMatch(one -> !one.is(State.PRIMARY) && !one.is(State.UNKNOWN));
        boolean synchronous =
                DataLoss.isSynchronous(standby) || DataLoss.isSynchronous(wish.lastPrimary());
        return standby.receiver().activity() == Report.Activity.ABSENT
                && (primaryIsOver || !synchronous || wish.forced());
    }

    /// A primary that the cluster has detached may have been replaced by one that does not answer.
    private Step attach(Report primary, List<Report> all) {
        Optional<Report> unknown = silentCandidates(all).findFirst();
        return unknown.isPresent() && !wish.forced()
                ? new Step.Wait(
                        "backend "
                                + primary.backend()
                                + " is a primary, but backend "
                                + unknown.get().backend()
                                + " does not answer and may be a later one"
                                + FORCE)
                : new Step.Attach(primary.backend());
    }

    /// The servers that do not answer and may have been the last primary.
    private Stream<Report> silentCandidates(List<Report> all) {
        return all.stream()
                .filter(one -> one.is(State.UNKNOWN))
                .filter(one -> !record.isInUse() || one.backend() == record.primary());
    }

    /// That of the last primary, or else the one that all have.
    private Optional<String> systemId(Collection<Report> reports) {
        if (!wish.lastPrimary().systemId().isEmpty()) {
            return Optional.of(wish.lastPrimary().systemId());
        }
        List<String> ids =
                reports.stream()
                        .filter(one ->
                                one.answers()
                                        && (!wish.forced()
                                                || wish.preferred() < 0
                                                || one.backend() == wish.preferred()))
                        .map(Report::systemId)
                        .distinct()
                        .toList();
        return ids.size() > 1 ? Optional.empty() : Optional.of(ids.isEmpty() ? "" : ids.getFirst());
    }

    private Step choose(
            Duration elapsed,
            ClusterView view,
            List<Report> all,
            List<Report> strays,
            List<Report> standbys) {
        List<Report> latest = onLatestTimeline(view, standbys);
        if (latest.isEmpty()) {
            return new Step.Wait(whyNoStandby(all, strays));
        }
        Report furthest =
                latest.stream()
                        .max(
                                BY_LSN.thenComparing(this::isFit)
                                        .thenComparing(one -> one.is(State.STANDBY)))
                        .orElseThrow();
        List<Report> unknown = mayHaveMore(all, strays, standbys, furthest);
        Set<Integer> compared =
                Stream.concat(all.stream(), strays.stream())
                        .filter(one -> one.timeline() > 0 && !unknown.contains(one))
                        .map(Report::backend)
                        .collect(Collectors.toSet());
        DataLoss loss = new DataLoss(names, wish, standbys, unknown, furthest, record, compared);
        lossBytes = loss.bytes();
        Optional<String> risk =
                wish.forced() ? Optional.empty() : risk(elapsed, view, loss, strays);
        return ambiguity(latest)
                .or(() -> risk.map(Step.Wait::new))
                .orElseGet(() -> successor(view, latest, furthest));
    }

    /// A server on an earlier timeline has nothing that the later one should have, unless it can still reach the old primary and
    /// confirm commits. A stray has the cluster's WAL up to the point where it branched off.
    private List<Report> mayHaveMore(
            List<Report> all, List<Report> strays, List<Report> standbys, Report furthest) {
        boolean mayStillWrite =
                unfenced
                        || all.stream()
                                .anyMatch(one ->
                                        one.backend() == wish.lost() && one.is(State.PRIMARY));
        Predicate<Report> isSuperseded =
                one ->
                        one.timeline() > 0
                                && Timelines.relation(one, furthest) == Relation.ANCESTOR
                                && (!mayStillWrite || one.backend() == wish.lost());
        return Stream.concat(
                        all.stream()
                                .filter(one -> !standbys.contains(one) && !isSuperseded.test(one)),
                        strays.stream()
                                .filter(one -> Lineage.of(one).continues(Lineage.of(furthest))))
                .toList();
    }

    private static String whyNoStandby(List<Report> all, List<Report> strays) {
        return Stream.concat(all.stream(), strays.stream())
                .filter(one -> one.is(State.STANDBY))
                .findFirst()
                .map(one -> cannotBePromoted(one, Fitness.whyNotComparable(one)))
                .orElse("no standby answers");
    }

    private static String cannotBePromoted(Report one, String reason) {
        return "backend " + one.backend() + " cannot be promoted: " + reason;
    }

    private Optional<String> objection(Report one) {
        return isForced(one) || one.backend() == promoted
                ? Optional.empty()
                : Fitness.objection(one, wish.lastPrimary());
    }

    private boolean isFit(Report one) {
        return objection(one).isEmpty();
    }

    /// @param latest the standbys on the timeline of the furthest one
    private Step successor(ClusterView view, List<Report> latest, Report furthest) {
        boolean canCatchUp = !catchUpFailed && furthest.is(State.STANDBY);
        Optional<Report> candidate =
                latest.stream()
                        .filter(one -> one.is(State.STANDBY) && one.backend() != wish.lost())
                        .filter(one ->
                                (view.isAttached(one.backend()) && isFit(one)) || isForced(one))
                        .filter(one ->
                                one.hasAllOf(furthest)
                                        || (canCatchUp
                                                && !one.has(Flag.RELOAD_FAILS)
                                                && mayCatchUp(one)))
                        .max(
                                // The same one is chosen again if the answer to the order is lost.
                                Comparator.comparing(this::isForced)
                                        .thenComparing(Fitness::replaysPromptly)
                                        .thenComparing(one -> one.backend() == promoted)
                                        .thenComparing(one -> !one.has(Flag.RELOAD_FAILS))
                                        .thenComparing(one -> one.backend() == wish.preferred())
                                        .thenComparingInt(one -> limits.rankOf(one.backend()))
                                        .thenComparingInt(one ->
                                                -LogicalSlots.missingOn(one, wish.lastPrimary())
                                                        .size())
                                        .thenComparing(BY_LSN));
        if (candidate.isPresent() && !candidate.get().hasAllOf(furthest)) {
            return new Step.CatchUp(candidate.get().backend(), furthest.backend());
        }
        Report successor = candidate.orElse(furthest);
        int id = successor.backend();
        Optional<String> objection = objection(successor);
        if (objection.isPresent()) {
            return new Step.Wait(cannotBePromoted(successor, objection.get()));
        }
        // The cluster's own failover is about to detach the primary that it gives up.
        boolean givenUp = candidate.isEmpty() && id == view.primary() && id != wish.preferred();
        // A server that accepts no connections can be attached only after its promotion.
        if (givenUp || (!view.isAttached(id) && successor.is(State.STANDBY))) {
            return new Step.Attach(id);
        }
        promoted = id;
        return new Step.Promote(id);
    }

    /// A former primary stays isolated, unless the cluster wants it back. Only its host may have the permit to write then.
    private boolean mayCatchUp(Report one) {
        return !one.has(Flag.ISOLATED) || one.backend() == wish.preferred();
    }

    private static String mayBePrimary(Report one) {
        return "backend "
                + one.backend()
                + " does not answer, and may have been the last primary"
                + FORCE;
    }

    /// Why a promotion now might lose what another server has.
    private Optional<String> risk(
            Duration elapsed, ClusterView view, DataLoss loss, List<Report> strays) {
        List<Report> unknown =
                loss.unknown().stream().filter(one -> !strays.contains(one)).toList();
        if (record.isUnknown()) {
            return Optional.of("too few nodes answer to read the cluster record" + FORCE);
        }
        if (wish.lost() < 0 && !loss.isRecorded()) {
            return unknown.stream()
                    .filter(one -> !one.is(State.EMPTY) || mayHaveBeenPrimary(one))
                    .findFirst()
                    .map(one ->
                            one.is(State.STANDBY)
                                    ? cannotBePromoted(one, Fitness.whyNotComparable(one))
                                    : mayBePrimary(one));
        }
        for (Report one : unknown) {
            if (isWorthWaitingFor(one, loss) && elapsed.compareTo(PATIENCE) < 0) {
                return Optional.of(
                        "backend "
                                + one.backend()
                                + " has more WAL than the standbys, and may start again");
            }
        }
        return loss.missingCommit()
                .or(() -> excessiveLoss(loss))
                .map(reason -> reason + FORCE)
                .or(() -> silentSuccessor(view, unknown));
    }

    /// An empty data directory can be a file system that is not mounted yet.
    private boolean mayHaveBeenPrimary(Report one) {
        int last = wish.preferred() >= 0 ? wish.preferred() : wish.lastPrimary().backend();
        return last < 0 || last == one.backend();
    }

    private boolean isWorthWaitingFor(Report one, DataLoss loss) {
        boolean crashed = one.is(State.CRASHED_PRIMARY) || one.is(State.CRASHED_STANDBY);
        return loss.bytesOnlyOn(one) > (crashed ? negligible : 0)
                || (one.timeline() > 0
                        && Timelines.relation(one, loss.furthest()) == Relation.DESCENDANT);
    }

    /// With synchronous replication, WAL that no standby has received holds no acknowledged commit.
    private Optional<String> excessiveLoss(DataLoss loss) {
        if (planned && loss.bytes() > 0) {
            return Optional.of(
                    "a switchover must lose nothing, but backend "
                            + wish.lost()
                            + " has "
                            + DataLoss.size(loss.bytes())
                            + " of WAL that no standby has received");
        }
        return loss.isSynchronous() || limits.permitsLoss(loss.bytes())
                ? Optional.empty()
                : Optional.of(
                        "promoting backend "
                                + loss.furthest().backend()
                                + " would lose "
                                + DataLoss.size(loss.bytes())
                                + " of WAL, and replication_max_loss is "
                                + DataLoss.size(limits.maxLossBytes()));
    }

    /// A successor that has fallen silent holds the place until the cluster has given it up.
    private Optional<String> silentSuccessor(ClusterView view, List<Report> unknown) {
        return unknown.stream()
                .filter(one -> one.is(State.UNKNOWN) && view.isAttached(one.backend()))
                .map(Report::backend)
                .filter(id -> id == promoted || (mayHavePromoted && id != wish.lost()))
                .findFirst()
                .map(id -> "backend " + id + " does not answer, and may have been promoted");
    }
}
