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
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pgwatchdog.replication.advice.Obstacle;
import org.pgwatchdog.replication.epoch.FullRecord;
import org.pgwatchdog.replication.epoch.Promotions;
import org.pgwatchdog.replication.report.Circumstances;
import org.pgwatchdog.replication.report.Outage;
import org.pgwatchdog.replication.report.ReplayTime;
import org.pgwatchdog.replication.report.WalEnd;
import org.pgwatchdog.replication.rules.Details.Flag;
import org.pgwatchdog.replication.rules.Lineage.Relation;
import org.pgwatchdog.replication.rules.Report.State;

/// The promotion planner, which chooses the next primary during a failover or switchover. The caller carries out each
/// step and calls [#next] again with new reports, until the result is [Step.Done].
///
/// The order of the steps protects acknowledged commits. First, every standby is *cut off*: its WAL receiver is
/// stopped, so that it cannot confirm another commit of the old primary. Then the standbys are compared. The
/// *successor*, which is the standby to be promoted, fetches any WAL that it lacks from the most advanced standby. Only
/// then is it promoted.
///
/// For example, the primary A is unreachable for the leader but still runs, B has received WAL up to LSN 100, and C up
/// to LSN 90. If they were compared while still streaming, B would be chosen. C could then receive WAL up to LSN 110
/// and confirm a commit there, and the promotion of B would lose that commit.
///
/// [Timelines] decides which server is ahead, [Fitness] which server may be promoted, [DataLoss] what the promotion
/// would lose, and [RequiredWal] whose WAL it may leave behind.
public final class Succession {
    /// How long a server that has more WAL than the standbys may take to start again.
    static final Duration PATIENCE = Duration.ofSeconds(10);

    /// The duration from which a promotion counts as slow.
    ///
    /// @deprecated the caller must check the record after every promotion
    @Deprecated(since = "0.3.0")
    public static final Duration SLOW_PROMOTION = Duration.ofSeconds(1);

    /// If no limit on lost WAL is set, the failover waits for a crashed server that is ahead of the standbys by more
    /// than this many bytes.
    private static final long WORTH_WAITING = 1 << 20;

    /// An incomplete record does not count. A standby shows it as received, but a server that has restarted does not.
    static final Comparator<Report> BY_LSN = Comparator.comparingLong(WalEnd::reachable);

    private final Map<Integer, String> names;
    private final FailoverLimits limits;

    /// How many bytes of WAL a crashed server may be ahead of the standbys before the failover waits for it.
    private final long negligible;

    private final Timelines timelines = new Timelines();
    private final Set<Integer> asked = new TreeSet<>();
    private final Set<Integer> askedWithoutSql = new TreeSet<>();

    /// When each server was last told to shut down.
    private final Map<Integer, Duration> demoted = new TreeMap<>();

    private Wish wish;
    private boolean planned;
    private boolean unfenced;
    private boolean keepsVoters;
    private boolean lastPrimaryIsCertain;
    private boolean missedWrites;
    private IntPredicate besideLeader = _ -> false;
    private IntPredicate admitted = _ -> true;

    /// The standbys from which a catch-up has failed.
    private final Set<Integer> failedSources = new TreeSet<>();

    /// The source of the last [Step.CatchUp].
    private int source = -1;

    private boolean catchUpIsOptional;
    private boolean awaitsAttachment;
    private boolean maintenance;

    /// The standbys that have responded so far. The first report of each shows its state before this failover changed
    /// it.
    private final Set<Integer> seen = new TreeSet<>();

    /// Whether this failover or an earlier one may already have sent a command to promote a standby.
    private boolean mayHavePromoted;

    /// The backend that this failover last chose for promotion; negative if none.
    private int promoted = -1;

    private Duration promotedAt = Duration.ZERO;

    private long lossBytes;
    private boolean keepsAllCommits;
    private ClusterRecord record = ClusterRecord.NONE;
    private Promotions promotions = Promotions.NONE;
    private Obstacle obstacle = Obstacle.NONE;

    /// The promotion request: which primary to replace, and which standby to prefer.
    ///
    /// @param lost the primary that is being replaced; negative if the last primary is unknown
    /// @param preferred the backend to promote if possible; negative if there is no preference
    /// @param forced whether an operator accepts the loss of WAL that exists only on servers whose state is unknown
    /// @param lastPrimary the last report of a primary, however old; the report of an unknown backend if there is none
    public record Wish(int lost, int preferred, boolean forced, Report lastPrimary) {}

    /// What to do next.
    public sealed interface Step {
        /// This backend is the primary.
        record Done(int primary) implements Step {}

        /// Shut this backend down cleanly, because it still runs as a primary.
        record Demote(int backend) implements Step {}

        /// Stop the WAL receivers of these standbys.
        record CutOff(List<Integer> backends) implements Step {}

        /// Make a standby stream from another standby until it has all WAL of that source.
        record CatchUp(int backend, int source) implements Step {}

        /// Promote this standby after it has replayed all WAL that it has received.
        record Promote(int backend) implements Step {}

        /// Attach this backend, because only an attached backend may be the primary.
        record Attach(int backend) implements Step {}

        /// Wait, because no step is safe at the moment.
        record Wait(String reason) implements Step {}
    }

    /// Creates a failover without a limit on lost WAL. It waits for a limited time for any server that has more WAL
    /// than the standbys.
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

    /// Records that the lost primary may still be running, because its host has no pgwatchdog that could fence it.
    public void unfenced() {
        unfenced = wish.lost() >= 0;
    }

    /// Records that an earlier leader has begun this failover, and may have chosen a successor without reaching the other standbys.
    public void resumed() {
        mayHavePromoted = true;
    }

    /// Takes over the findings of a failover that has ended without a primary. A failed catch-up is not repeated if that failover only
    /// lacked the permission to attach another server instead.
    public void continueAfter(Succession earlier) {
        mayHavePromoted |= earlier.mayHavePromoted;
        failedSources.clear();
        if (earlier.awaitsAttachment) {
            failedSources.addAll(earlier.failedSources);
        }
    }

    /// Prefers the backends on the leader's host to standbys that are equal in all other respects, including the LSN.
    public void preferBesideLeader(IntPredicate backends) {
        besideLeader = backends;
    }

    /// Sets whether this node is in maintenance mode. The mode of the other nodes is taken from the reports.
    public void maintenanceIs(boolean on) {
        maintenance = on;
    }

    /// Whether a [Step.CatchUp] that has not finished in time is worth another attempt. It is if the standby has made progress,
    /// unless its source could become the primary sooner.
    public boolean shouldRepeatCatchUp(Report before, Report after, Report source) {
        if (catchUpIsOptional) {
            // The standby has to replay its own WAL in any case, and receives none before that.
            return ReplayTime.hasAdvanced(before, after)
                    && after.server().replayed() < WalEnd.reachable(before);
        }
        boolean sourceIsSooner =
                Fitness.replaysPromptly(source)
                        || !new ReplayRanking(List.of(after, source), source).isAmongFirst(after);
        return ReplayTime.hasAdvanced(before, after)
                && (isForced(after) || !isFit(source) || !sourceIsSooner);
    }

    /// Records that the last [Step.CatchUp] has failed.
    public void catchUpFailed() {
        failedSources.addAll(source < 0 ? names.keySet() : Set.of(source));
    }

    /// Whether the failover can do without the WAL of the last [Step.CatchUp], so that it is fetched only if that is quick.
    public boolean isCatchUpOptional() {
        return catchUpIsOptional;
    }

    /// Replaces the last report of the primary, because another node may have seen the primary more recently than this
    /// node.
    public void primaryWasLast(Report report) {
        wish = new Wish(wish.lost(), wish.preferred(), wish.forced(), report);
    }

    /// Sets the cluster record, which must have been read before the reports. Before the caller carries out a
    /// [Step.Promote], it must replace this version of the record with the result of [ClusterRecord#promoting].
    ///
    /// For example, the record lists only B as a synchronous standby of A. If A adds C after the record was read, C
    /// alone may confirm a commit. The replacement then fails, so B is not promoted on the basis of the outdated
    /// record.
    public void recordIs(ClusterRecord current) {
        record = current;
    }

    /// Sets what that record, or else this failover, knows about promotions. Only for pgwatchdog's own modules.
    @SuppressWarnings("exports")
    public void promotionsAre(Promotions current) {
        promotions = current;
    }

    /// Sets the backends that the next version of that record may name as the primary. Others can only supply WAL.
    public void chooseOnlyAmong(IntPredicate backends) {
        admitted = backends;
    }

    /// How much WAL the standbys were known to lack when they were last compared.
    public long lossBytes() {
        return lossBytes;
    }

    /// Whether the backend status names a third server as the primary.
    ///
    /// @deprecated the permit follows the record, so no announcement is needed
    @Deprecated(since = "0.3.0")
    public boolean mustAnnounce(int successor, ClusterView view) {
        int named = view.primary();
        return record.isInUse() && named >= 0 && named != successor && named != wish.lost();
    }

    /// Whether synchronous replication shows that the chosen successor has every acknowledged commit.
    public boolean keepsAllCommits() {
        return keepsAllCommits;
    }

    /// Why the last step is a [Step.Wait]; [Obstacle#NONE] if it is another step. Only for pgwatchdog's own modules.
    @SuppressWarnings("exports")
    public Obstacle obstacle() {
        return obstacle;
    }

    /// Returns the next step in these circumstances, which replace whatever the setters have set. Only for pgwatchdog's own modules.
    @SuppressWarnings("exports")
    public Step decide(
            Duration elapsed, ClusterView view, Collection<Report> reports, Circumstances now) {
        planned = now.planned();
        keepsVoters = now.keepsWalOfVoters();
        unfenced = now.unfenced() && wish.lost() >= 0;
        maintenanceIs(now.maintenance());
        primaryWasLast(now.lastPrimary());
        lastPrimaryIsCertain = now.lastPrimaryIsCertain();
        missedWrites = now.missedWrites();
        recordIs(now.record());
        promotionsAre(now.promotions());
        chooseOnlyAmong(now.admitted());
        preferBesideLeader(now.besideLeader());
        return next(elapsed, view, reports);
    }

    /// Returns the next step, in the circumstances that the setters have set.
    ///
    /// @param elapsed the time since the first call
    /// @param reports one report for each backend
    public Step next(Duration elapsed, ClusterView view, Collection<Report> reports) {
        catchUpIsOptional = false;
        Step step = plan(elapsed, view, reports);
        obstacle = step instanceof Step.Wait ? obstacle : Obstacle.NONE;
        awaitsAttachment = step instanceof Step.Attach;
        if (step instanceof Step.Promote(int backend)) {
            promoted = backend;
            promotedAt = elapsed;
        } else if (step instanceof Step.CatchUp(_, int from)) {
            source = from;
        }
        return step;
    }

    private Step waitFor(Obstacle reason) {
        obstacle = reason;
        return new Step.Wait(reason.text());
    }

    private Step waitFor(String cause) {
        return waitFor(Obstacle.of(cause));
    }

    private Step plan(Duration elapsed, ClusterView view, Collection<Report> reports) {
        if (maintenance || MaintenanceMode.isReported(reports)) {
            int last = record.isInUse() ? record.primary() : wish.lastPrimary().backend();
            return MaintenanceMode.insteadOfFailover(view, reports, last)
                    .orElseGet(() -> waitFor(Obstacle.MAINTENANCE));
        }

        Optional<String> systemId = systemId(reports);
        if (systemId.isEmpty()) {
            return waitFor(
                    "the backends that answer have different system identifiers, so they are not"
                            + " replicas of the same database");
        }
        if (isGone(systemId.get(), reports)) {
            return waitFor(
                    Obstacle.divergedHistories(
                            "all backends have another system identifier than the last primary"));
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
                        .filter(one -> isOnOtherFork(one) || isStray(one, copies, view))
                        .toList();
        List<Report> all = copies.stream().filter(one -> !strays.contains(one)).toList();
        for (Report one : all) {
            if (one.is(State.STANDBY) && seen.add(one.backend()) && hasLeftThePrimary(one)) {
                mayHavePromoted = true;
            }
        }
        return amongPrimaries(elapsed, view, all, strays)
                .or(() -> unobservedPromotion(strays).map(this::waitFor))
                .orElseGet(() -> amongStandbys(elapsed, view, all, strays));
    }

    /// Whether anything may have happened since a node last saw the primary, because the nodes have restarted or have had no quorum.
    private boolean hasObservationGap() {
        return wish.lastPrimary().backend() < 0 || missedWrites;
    }

    /// Blocks the failover if a stray timeline may have begun while no node was fencing its server. It can then contain acknowledged commits.
    ///
    /// For example, an operator stops pgwatchdog on all hosts, promotes B in place of the crashed primary A, and starts pgwatchdog again.
    /// A has WAL that B lacks, just as if B had been promoted by mistake, but clients have committed on B.
    private Optional<Obstacle> unobservedPromotion(List<Report> strays) {
        if (hasOperatorChosen() || !hasObservationGap()) {
            return Optional.empty();
        }
        long recorded = Math.max(record.timeline(), promotions.epoch().start().timeline());
        long lastObserved = Math.max(recorded, wish.lastPrimary().timeline());
        return strays.stream()
                .filter(one -> one.timeline() > lastObserved)
                .filter(one -> !isOnOtherFork(one) && !isDiscarded(one))
                .filter(one -> !Rollback.isLateSuccessor(record, one))
                .filter(one -> !Timelines.isKnownMistake(one, strays))
                .filter(one ->
                        !timelines.isStandbyOfFormerPrimary(one, wish.lost(), promotions.epoch()))
                .findFirst()
                .map(one ->
                        Obstacle.divergedHistories(
                                "backend "
                                        + one.backend()
                                        + " is on a timeline that began without pgwatchdog, and may have"
                                        + " committed transactions that the former primary lacks"));
    }

    private boolean isStray(Report one, List<Report> copies, ClusterView view) {
        if (isDiscarded(one)) {
            // If the operator chooses it, it must restart as a standby and get a new timeline.
            return !isForced(one) || one.is(State.PRIMARY);
        }
        if (isForced(one) || (wish.forced() && one.backend() == promoted)) {
            return false;
        }
        return one.backend() != record.primary()
                && (Rollback.isLateSuccessor(record, one)
                        || hasUnrecordedTimeline(one, copies)
                        || (one.backend() != promoted
                                && timelines.isStray(one, copies, view, wish, promotions.epoch())));
    }

    /// Whether this fenced server has begun a timeline without entering the record, and lacks WAL of another server. It has had no permit, so
    /// that timeline replaces nothing.
    private boolean hasUnrecordedTimeline(Report one, List<Report> copies) {
        return record.isInUse()
                && (one.has(Flag.ISOLATED) || one.is(State.UNKNOWN))
                && one.timeline() > record.timeline()
                && !record.replaced().contains(one.backend())
                && one.backend() != wish.lastPrimary().backend()
                && copies.stream().anyMatch(other -> other.timeline() > 0 && !one.hasAllOf(other));
    }

    /// Whether this server is on the timeline of a promotion that has failed its verification or has been superseded.
    private boolean isDiscarded(Report one) {
        return promotions.hasDiscarded(one)
                || (!wish.forced() && promotions.epoch().isBypassedBy(one));
    }

    /// Whether this server has the version of a forked timeline from which the cluster does not continue ([Rollback]).
    /// A forked server that the operator chooses must first restart as a standby, so that it gets a new timeline.
    private boolean isOnOtherFork(Report one) {
        return (wish.forced() && record.forked().contains(wish.preferred()))
                ? (!isForced(one) || one.is(State.PRIMARY))
                : record.forked().contains(one.backend());
    }

    /// Whether the operator has named the successor with `--force --to`.
    private boolean hasOperatorChosen() {
        return wish.forced() && wish.preferred() >= 0;
    }

    private boolean isForced(Report one) {
        return wish.forced() && one.backend() == wish.preferred();
    }

    /// Whether an earlier failover appears to have stopped this standby's WAL receiver or pointed it at a successor.
    /// For example, if A is lost and C already names B as its upstream, B may have been promoted.
    private boolean hasLeftThePrimary(Report one) {
        int source = one.receiver().source();
        return one.is(State.STANDBY)
                && one.backend() != wish.lost()
                && source != wish.lost()
                && source != Report.Receiver.STRANGER;
    }

    /// Returns the step that is needed because a server runs as a primary; empty if a standby has to be promoted.
    private Optional<Step> amongPrimaries(
            Duration elapsed, ClusterView view, List<Report> all, List<Report> strays) {
        List<Report> latest =
                onLatestTimeline(view, all).stream().filter(one -> mayRemainPrimary(one)).toList();
        for (Report one : all) {
            if (one.is(State.PROMOTING)) {
                return Optional.of(waitFor("backend " + one.backend() + " is being promoted"));
            }
            boolean isSuccessor = one.backend() != wish.lost() || one.backend() == promoted;
            if (one.is(State.PRIMARY) && isSuccessor && latest.contains(one)) {
                return Optional.of(
                        view.isAttached(one.backend())
                                ? new Step.Done(one.backend())
                                : ambiguity(latest).orElseGet(() -> attach(one, all)));
            }
        }
        // Pgpool-II would treat an attached primary on a stray timeline as the new primary.
        Stream<Report> unwanted =
                Stream.concat(
                        all.stream()
                                .filter(one ->
                                        one.backend() == wish.lost() || !latest.contains(one)),
                        strays.stream()
                                .filter(one -> view.isAttached(one.backend()) || isForced(one)));
        for (Report one : unwanted.filter(it -> it.is(State.PRIMARY)).toList()) {
            Duration last = demoted.get(one.backend());
            if (last == null || elapsed.minus(last).compareTo(PATIENCE) >= 0) {
                demoted.put(one.backend(), elapsed);
                return Optional.of(new Step.Demote(one.backend()));
            }
        }
        return Optional.empty();
    }

    /// A primary that the record neither names nor can adopt takes part in the failover only as a standby.
    private boolean mayRemainPrimary(Report one) {
        return !one.is(State.PRIMARY)
                || wish.forced()
                || !record.isInUse()
                || one.backend() == record.primary()
                || FullRecord.NONE.with(record, promotions).mayAdopt(one, names);
    }

    private List<Report> onLatestTimeline(ClusterView view, List<Report> servers) {
        int last = record.isInUse() ? record.primary() : wish.lost();
        int decided = promoted >= 0 ? promoted : wish.forced() ? wish.preferred() : last;
        return timelines.onLatest(
                servers, view, wish.lastPrimary(), decided, record, promotions.epoch());
    }

    /// Waits for an operator if two timelines have diverged and nothing shows which one belongs to the cluster.
    ///
    /// For example, B and C were both promoted from the timeline of A, and each may have accepted writes. Choosing B
    /// would discard the writes on C, and choosing C would discard those on B.
    private Optional<Step> ambiguity(List<Report> latest) {
        return latest.stream()
                .filter(one -> Timelines.relation(one, latest.getFirst()) == Relation.UNRELATED)
                .findFirst()
                .map(one ->
                        waitFor(
                                Obstacle.divergedHistories(
                                        "the timelines of backends "
                                                + latest.getFirst().backend()
                                                + " and "
                                                + one.backend()
                                                + " have diverged")));
    }

    /// Stops the WAL receivers of all standbys, and then chooses the standby to promote.
    ///
    /// If the last primary is unknown, a server that does not respond may be that primary. For example, if A does not
    /// respond while B and C stream from it, A may still be accepting writes. B and C are then left connected, and the
    /// failover waits. With a cluster record, this wait applies only to the recorded primary, and only while it is
    /// attached.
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
            // Wait before any standby is disconnected from the possible primary.
            return waitFor(Obstacle.silentPrimary(silent.get().backend()));
        }
        List<Report> standbys = all.stream().filter(one -> one.is(State.STANDBY)).toList();
        Stream<Report> forked =
                strays.stream().filter(one -> one.is(State.STANDBY) && isOnOtherFork(one));
        List<Integer> receiving =
                Stream.concat(standbys.stream(), forked)
                        .filter(one -> !one.receiver().isCutOff())
                        .map(Report::backend)
                        .toList();
        // A standby whose WAL receiver does not stop counts as unknown. It is asked again later.
        if (asked.addAll(receiving)) {
            return new Step.CutOff(receiving);
        }
        asked.clear();
        List<Report> settled =
                standbys.stream()
                        .filter(one -> !WalEnd.isUnknown(one) && hasFinalPosition(one, all))
                        .filter(one -> !isPassedOver(one, standbys))
                        .map(WalEnd::replayable)
                        .toList();
        return Rollback.obstacle(record)
                .filter(_ -> !hasOperatorChosen())
                .map(this::waitFor)
                .orElseGet(() ->
                        awaitingReplay(amongSettled(elapsed, view, all, strays, settled), all));
    }

    /// Whether the operator has chosen another server, which cannot fetch the WAL of this one, and this one cannot be promoted instead.
    private boolean isPassedOver(Report one, List<Report> standbys) {
        return !admitted.test(one.backend())
                && standbys.stream()
                        .filter(chosen -> isForced(chosen) && admitted.test(chosen.backend()))
                        .anyMatch(chosen ->
                                failedSources.contains(one.backend())
                                        || Timelines.relation(one, chosen)
                                                != Relation.SAME_TIMELINE);
    }

    /// Replaces the advice to accept a loss while a server only needs time until it can be compared.
    private Step awaitingReplay(Step step, List<Report> all) {
        if (!(step instanceof Step.Wait) || obstacle.kind() != Obstacle.Kind.POSSIBLE_LOSS) {
            return step;
        }
        return all.stream()
                .filter(one ->
                        one.is(State.STARTING) || one.receiver().activity() == Report.Activity.BUSY)
                .filter(ReplayTime::isAdvancing)
                .findFirst()
                .map(one ->
                        waitFor(
                                obstacle.cause()
                                        + "; waiting until backend "
                                        + one.backend()
                                        + " has replayed its WAL"))
                .orElse(step);
    }

    /// @param settled the standbys whose positions are final
    private Step amongSettled(
            Duration elapsed,
            ClusterView view,
            List<Report> all,
            List<Report> strays,
            List<Report> settled) {
        Step step = withRequiredWal(elapsed, view, all, strays, settled);
        if (step.equals(new Step.Attach(wish.lost())) && elapsed.compareTo(PATIENCE) < 0) {
            return unreadyStandby(view, all, settled).orElse(step);
        }
        boolean forcesStarting =
                all.stream()
                        .anyMatch(one ->
                                isForced(one) && one.is(State.STARTING) && !one.has(Flag.ISOLATED));
        if (!(step instanceof Step.Wait) && !forcesStarting) {
            return step;
        }
        // A standby can stream and confirm commits without ever accepting connections, for example
        // if it has started while a
        // transaction with many subtransactions was open. It is disturbed only if the failover
        // needs it.
        List<Integer> connected =
                all.stream().filter(Outage::mayStreamWithoutSql).map(Report::backend).toList();
        if (askedWithoutSql.addAll(connected)) {
            return new Step.CutOff(connected);
        }
        askedWithoutSql.clear();
        List<Report> starting =
                all.stream().filter(one -> isPromotableWithoutSql(one, elapsed)).toList();
        return starting.isEmpty()
                ? step
                : withRequiredWal(
                        elapsed,
                        view,
                        all,
                        strays,
                        Stream.concat(settled.stream(), starting.stream()).toList());
    }

    /// Most starting servers accept connections soon, and SQL shows more about them than their files do.
    private boolean isPromotableWithoutSql(Report one, Duration elapsed) {
        boolean hasWaited = elapsed.compareTo(PATIENCE) >= 0 || Outage.needsPromotion(one);
        return Outage.startsWithoutSource(one)
                && (one.has(Flag.DISCONNECTED)
                        ? hasWaited || isForced(one)
                        : hasWaited
                                && (one.has(Flag.ISOLATED)
                                        || promotions.epoch().awaitsVerificationOf(one.backend())));
    }

    /// Chooses among these standbys, or among fewer if the further WAL of the most advanced ones is neither required nor quick to get.
    private Step withRequiredWal(
            Duration elapsed,
            ClusterView view,
            List<Report> all,
            List<Report> strays,
            List<Report> standbys) {
        Step step = choose(elapsed, view, all, strays, standbys);
        List<Report> latest = onLatestTimeline(view, standbys);
        List<Report> furthest = RequiredWal.furthest(latest);
        boolean waits = step instanceof Step.Wait;
        boolean isSlow = waits || furthest.stream().allMatch(one -> isSlowSource(one, step));
        boolean onlySupplies =
                step instanceof Step.CatchUp
                        && furthest.stream()
                                .noneMatch(one ->
                                        one.backend() != wish.lost()
                                                && view.isAttached(one.backend())
                                                && isFit(one));
        Optional<List<Report>> fewer =
                requiredWal()
                        .withoutFurthest(standbys, latest, all)
                        .filter(_ -> !planned && (isSlow || onlySupplies));
        if (fewer.isEmpty()) {
            return step;
        }
        Step without = withRequiredWal(elapsed, view, all, strays, fewer.get());
        boolean suffices =
                without instanceof Step.Promote
                        || without instanceof Step.CatchUp
                        || (waits && without instanceof Step.Attach);
        // Local commits are worth a slow promotion.
        boolean proceeds = step instanceof Step.Promote || step instanceof Step.CatchUp;
        if (suffices && isSlow && (keepsAllCommits || !proceeds)) {
            return without;
        }
        catchUpIsOptional = suffices && keepsAllCommits;
        // This also restores the loss and the obstacle of the first choice.
        return choose(elapsed, view, all, strays, standbys);
    }

    /// A restarted standby passes its WAL on only after replaying it. A lost primary that cannot pass it on may be unreachable for clients too.
    private boolean isSlowSource(Report one, Step step) {
        boolean hasFailed =
                failedSources.contains(one.backend())
                        && (one.backend() == wish.lost() || !(step instanceof Step.Promote));
        return hasFailed || one.has(Flag.REPLAYS_FILES) || one.is(State.STARTING);
    }

    private RequiredWal requiredWal() {
        return new RequiredWal(record, wish, limits);
    }

    /// Waits for a standby that is not ready yet, because a short wait is better than returning to the lost primary.
    /// PostgreSQL 12 needs a restart to stop its WAL receiver. Until that restart, the receiver can reconnect to an old
    /// primary that has come back as a standby.
    private Optional<Step> unreadyStandby(
            ClusterView view, List<Report> all, List<Report> settled) {
        return all.stream()
                .filter(one -> one.is(State.STANDBY) || one.is(State.STARTING))
                .filter(one -> !settled.contains(WalEnd.replayable(one)))
                .map(Report::backend)
                .filter(id -> id != wish.lost() && view.isAttached(id))
                .findFirst()
                .map(id ->
                        waitFor(
                                "backend "
                                        + id
                                        + " is still stopping its WAL receiver, or restarting"));
    }

    /// Returns the standby that must be attached before a failover can begin, if any. The cluster detaches no backend while all
    /// attached ones are down, because there is no other backend to compare it with. A standby that the cluster record names
    /// has to be attached first.
    private Optional<Report> standbyToAttach(ClusterView view, List<Report> all) {
        List<Integer> down =
                all.stream()
                        .filter(Outage::isLasting)
                        .map(Report::backend)
                        .filter(id -> id != wish.lost() || id == promoted)
                        .toList();
        boolean isStuck =
                !wish.forced() && !view.attached().isEmpty() && down.containsAll(view.attached());
        return all.stream()
                .filter(one -> isStuck && one.is(State.STANDBY))
                .filter(one ->
                        one.backend() == record.primary()
                                || record.standbys().contains(one.backend()))
                .max(Comparator.comparingLong(Report::timeline).thenComparing(BY_LSN));
    }

    /// Whether this standby can no longer confirm commits of the old primary, so that its position can be compared.
    /// Normally its WAL receiver must have been stopped.
    ///
    /// A standby that ignores configuration reloads keeps trying to connect to the old primary. This is harmless if
    /// replication is asynchronous, or if the old primary is known not to be a primary any more.
    ///
    /// For example, the primary A does not respond, and its synchronous standby C ignores reloads. If A becomes
    /// reachable again, C can reconnect and confirm a commit that B lacks. The position of C is therefore not final.
    private boolean hasFinalPosition(Report standby, List<Report> all) {
        if (!standby.has(Flag.RELOAD_FAILS) || standby.receiver().isCutOff()) {
            return standby.receiver().isCutOff();
        }
        boolean primaryIsOver =
                all.stream()
                        .filter(one -> one.backend() == wish.lost())
                        .anyMatch(one -> !one.is(State.PRIMARY) && !one.is(State.UNKNOWN));
        boolean synchronous =
                DataLoss.requiresStandbys(standby) || DataLoss.requiresStandbys(wish.lastPrimary());
        return standby.receiver().activity() == Report.Activity.ABSENT
                && (primaryIsOver || !synchronous || wish.forced());
    }

    /// Attaches a running primary that the cluster has detached, unless a server that does not respond may have
    /// replaced it.
    ///
    /// For example, A runs as a primary but is detached, and B does not respond. B may have been promoted and may have
    /// accepted writes since. Attaching A would lose those writes, so it requires `--force`.
    private Step attach(Report primary, List<Report> all) {
        if (!wish.forced() && !record.bound().isReachedBy(primary)) {
            return waitFor(
                    Obstacle.possibleLoss(
                            "backend "
                                    + primary.backend()
                                    + " is a primary, but lacks commits that were acknowledged up to "
                                    + record.bound().confirmed()));
        }
        Optional<Report> unknown = silentCandidates(all).findFirst();
        return unknown.isPresent() && !wish.forced()
                ? waitFor(
                        Obstacle.possibleLoss(
                                "backend "
                                        + primary.backend()
                                        + " is a primary, but backend "
                                        + unknown.get().backend()
                                        + " does not answer and may be a more recent primary"))
                : new Step.Attach(primary.backend());
    }

    /// The servers that do not respond and may have been the last primary.
    private Stream<Report> silentCandidates(List<Report> all) {
        if (includesLastPrimary(all)) {
            return Stream.empty();
        }
        return all.stream()
                .filter(one -> one.is(State.UNKNOWN))
                .filter(one -> !record.isInUse() || one.backend() == record.primary());
    }

    /// Whether the last primary is known without a record, and is among these servers as a standby with all its WAL. No other server
    /// can then have later commits.
    private boolean includesLastPrimary(List<Report> servers) {
        Report last = wish.lastPrimary();
        return lastPrimaryIsCertain
                && !record.isInUse()
                && (promoted < 0 || promoted == last.backend())
                && servers.stream()
                        .filter(one -> one.backend() == last.backend() && one.is(State.STANDBY))
                        .anyMatch(one -> !WalEnd.isDamaged(one) && one.hasAllOf(last));
    }

    /// Returns the system identifier in the record or of the last primary or, if both are unknown, the identifier that the
    /// responding servers share. The result is empty if their identifiers differ. An operator can choose another database once no
    /// server has that of the last primary.
    private Optional<String> systemId(Collection<Report> reports) {
        String recorded = record.bound().systemId();
        if (!wish.forced()
                && reports.stream()
                        .anyMatch(one -> one.answers() && one.systemId().equals(recorded))) {
            return Optional.of(recorded);
        }
        String last = wish.lastPrimary().systemId();
        if (!last.isEmpty() && !(hasOperatorChosen() && isGone(last, reports))) {
            return Optional.of(last);
        }
        List<String> ids =
                reports.stream()
                        .filter(one ->
                                one.answers()
                                        && (!hasOperatorChosen()
                                                || one.backend() == wish.preferred()))
                        .map(Report::systemId)
                        .distinct()
                        .toList();
        return ids.size() > 1
                ? Optional.empty()
                : Optional.of(ids.isEmpty() ? recorded : ids.getFirst());
    }

    /// Whether every server is known to have another database than this one, or none at all, as after the return from a major upgrade.
    private static boolean isGone(String systemId, Collection<Report> reports) {
        List<Report> others = reports.stream().filter(one -> !one.is(State.EMPTY)).toList();
        return !systemId.isEmpty()
                && !others.isEmpty()
                && others.stream()
                        .allMatch(one ->
                                !one.systemId().isEmpty() && !one.systemId().equals(systemId));
    }

    private Step choose(
            Duration elapsed,
            ClusterView view,
            List<Report> all,
            List<Report> strays,
            List<Report> standbys) {
        List<Report> latest = onLatestTimeline(view, standbys);
        if (latest.isEmpty()) {
            return waitFor(whyNoStandby(all, strays));
        }
        Report furthest =
                latest.stream()
                        .max(
                                BY_LSN.thenComparing(this::isFit)
                                        .thenComparing(
                                                one -> isForced(one) && one.has(Flag.DISCONNECTED))
                                        .thenComparing(one -> !WalEnd.isDamaged(one))
                                        .thenComparing(one -> one.is(State.STANDBY)))
                        .orElseThrow();
        List<Report> unknown = mayHaveMore(all, strays, standbys, furthest);
        Set<Integer> compared =
                Stream.concat(all.stream(), strays.stream())
                        .filter(one -> one.timeline() > 0 && !unknown.contains(one))
                        .filter(one -> !record.bound().showsLossOn(one))
                        .map(Report::backend)
                        .collect(Collectors.toSet());
        Replacement replacement = new Replacement(promotions, strays);
        DataLoss loss =
                new DataLoss(
                        names,
                        wish,
                        standbys,
                        unknown,
                        furthest,
                        record,
                        promotions.epoch(),
                        replacement.needsOnlyRequiredWal() ? record.standbys() : compared);
        lossBytes = loss.bytes();
        keepsAllCommits = !wish.forced() && loss.isSynchronous();
        Optional<Obstacle> risk =
                wish.forced()
                        ? uncomparedVoter(unknown)
                        : pendingPromotion(elapsed, all, furthest)
                                .or(() -> risk(elapsed, view, loss, all, strays))
                                .or(() -> replacement.objection(furthest));
        return ambiguity(latest)
                .or(() -> risk.map(this::waitFor))
                .orElseGet(() ->
                        withChoice(
                                successor(view, latest, furthest),
                                furthest,
                                Stream.concat(all.stream(), strays.stream())));
    }

    private Optional<Obstacle> uncomparedVoter(List<Report> unknown) {
        return unknown.stream()
                .filter(one -> keepsVoters && admitted.test(one.backend()))
                .filter(one -> !one.answers() && !one.is(State.EMPTY))
                .findFirst()
                .map(one ->
                        Obstacle.possibleLoss(
                                "backend "
                                        + one.backend()
                                        + " was kept, but does not answer, and may have more WAL"));
    }

    /// Adds the advice to choose another server if the failover waits for WAL that only a server without a vote has.
    private Step withChoice(Step step, Report furthest, Stream<Report> servers) {
        if (!(step instanceof Step.Wait) || admitted.test(furthest.backend())) {
            return step;
        }
        List<Report> voting =
                servers.filter(one -> one.is(State.STANDBY) && admitted.test(one.backend()))
                        .toList();
        if (voting.isEmpty()) {
            return waitFor(Obstacle.onlyWithoutVote(furthest.backend()));
        }
        String problems =
                voting.stream()
                        .flatMap(one ->
                                objection(one)
                                        .map(why -> " (backend " + one.backend() + ": " + why + ")")
                                        .stream())
                        .collect(Collectors.joining());
        return waitFor(
                Obstacle.divergedHistories(
                        "backend "
                                + furthest.backend()
                                + " has WAL that the voting members at the active site cannot fetch"
                                + problems));
    }

    /// Returns the servers that may have WAL of the cluster that the most advanced standby lacks.
    ///
    /// A server on an earlier timeline is ignored, because the later timeline has replaced its WAL. The exception is a
    /// server that can still reach the old primary and confirm commits. For example, if B is on timeline 2 and C on
    /// timeline 1, C counts only if the lost primary A may still accept writes.
    ///
    /// A server is never ignored while the end of its WAL is unknown. One with damaged WAL counts unless the most advanced standby
    /// has everything that follows the damage.
    ///
    /// A server on a stray timeline has the cluster's WAL up to the point where it branched off. For example, C
    /// received the WAL of A up to LSN 120 and was then promoted by hand, while B has received it only up to LSN 100.
    /// The commits between these two positions are on C but not on B, so C counts.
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
                                && !WalEnd.isUnknown(one)
                                && Timelines.relation(one, furthest) == Relation.ANCESTOR
                                && (!mayStillWrite || one.backend() == wish.lost());
        Predicate<Report> isCompared =
                one ->
                        standbys.contains(WalEnd.replayable(one))
                                ? !WalEnd.isDamaged(one) || WalEnd.hasRecordsOf(furthest, one)
                                : one.has(Flag.DISCONNECTED) && WalEnd.hasRecordsOf(furthest, one);
        return Stream.concat(
                        all.stream()
                                .filter(one -> !isCompared.test(one) && !isSuperseded.test(one)),
                        strays.stream()
                                .filter(one ->
                                        Lineage.of(promotions.withoutAbandonedWal(one))
                                                .continues(Lineage.of(furthest))))
                .toList();
    }

    private Obstacle whyNoStandby(List<Report> all, List<Report> strays) {
        return Stream.concat(all.stream(), strays.stream())
                .filter(one -> one.is(State.STANDBY))
                .findFirst()
                .map(one ->
                        strays.contains(one) && isRecordedPrimaryGone()
                                ? Obstacle.divergedHistories(
                                        cannotBePromoted(
                                                one,
                                                "its timeline has diverged from that of the last primary, which is no longer a member"))
                                : objectionToStandby(one))
                .orElse(Obstacle.of("no standby answers"));
    }

    private boolean isRecordedPrimaryGone() {
        return record.isInUse() && !names.containsKey(record.primary());
    }

    private Obstacle objectionToStandby(Report one) {
        return promotions.abandonedFrom(one).isPresent()
                ? Obstacle.divergedHistories(
                        cannotBePromoted(one, "the cluster has abandoned its timeline"))
                : Obstacle.of(cannotBePromoted(one, Fitness.whyNotComparable(one)));
    }

    static String cannotBePromoted(Report one, String reason) {
        return "backend " + one.backend() + " cannot be promoted: " + reason;
    }

    private Optional<String> objection(Report one) {
        if (!admitted.test(one.backend())) {
            return Optional.of("its host is not a voting member at the active site");
        }
        return isForced(one) || one.backend() == promoted
                ? Optional.empty()
                : Fitness.objection(one, wish.lastPrimary());
    }

    private boolean isFit(Report one) {
        return objection(one).isEmpty();
    }

    /// @param latest the standbys on the timeline of the furthest one
    private Step successor(ClusterView view, List<Report> latest, Report furthest) {
        boolean canCatchUp =
                !failedSources.contains(furthest.backend())
                        && furthest.is(State.STANDBY)
                        && !WalEnd.isDamaged(furthest);
        List<Report> able =
                latest.stream()
                        .filter(one -> one.is(State.STANDBY) && one.backend() != wish.lost())
                        .filter(one -> isFit(one) || isForced(one))
                        .filter(one ->
                                needsNothingFrom(one, furthest)
                                        || (canCatchUp
                                                && !one.has(Flag.RELOAD_FAILS)
                                                && mayCatchUp(one)))
                        .toList();
        List<Report> candidates =
                able.stream()
                        .filter(one -> view.isAttached(one.backend()) || isForced(one))
                        .toList();
        var ranking = new SuccessorRanking(wish, limits, planned, promoted, besideLeader);
        Optional<Report> candidate = ranking.best(candidates, furthest);
        if (candidate.isPresent() && !needsNothingFrom(candidate.get(), furthest)) {
            return new Step.CatchUp(candidate.get().backend(), furthest.backend());
        }
        // A detached standby is the last resort. It catches up when it has been attached.
        Report successor =
                candidate
                        .or(() -> ranking.best(able, furthest).filter(_ -> !isFit(furthest)))
                        .orElse(furthest);
        int id = successor.backend();
        Optional<String> objection = objection(successor);
        if (objection.isPresent()) {
            return waitFor(cannotBePromoted(successor, objection.get()));
        }
        // The cluster's own failover is about to detach the primary that it marks as down.
        boolean givenUp =
                candidate.isEmpty()
                        && id == view.primary()
                        && id != wish.preferred()
                        && (successor.is(State.STANDBY) || id == wish.lost());
        // A server that accepts no connections can be attached only after its promotion.
        if (givenUp || (!view.isAttached(id) && successor.is(State.STANDBY))) {
            return new Step.Attach(id);
        }
        return new Step.Promote(id);
    }

    /// An incomplete record is not worth fetching.
    private static boolean needsNothingFrom(Report one, Report source) {
        return one.hasAllOf(source) || WalEnd.hasRecordsOf(one, source);
    }

    /// Whether this standby may fetch WAL from another standby. A former primary stays isolated unless it is the
    /// preferred successor. In that case its host may be the only one that has the permit to write.
    private boolean mayCatchUp(Report one) {
        return !WalEnd.isDamaged(one)
                && (!one.has(Flag.ISOLATED) || one.backend() == wish.preferred());
    }

    /// A promotion continues without the server's node, and SQL does not show it. Without epochs, a report does not say whether
    /// it comes from the node, so the failover also waits if the chosen standby is no longer the most advanced one.
    private Optional<Obstacle> pendingPromotion(
            Duration elapsed, List<Report> all, Report furthest) {
        Predicate<Report> isOvertaken =
                one ->
                        !promotions.epoch().isStored()
                                && one.is(State.STANDBY)
                                && !one.hasAllOf(furthest);
        return all.stream()
                .filter(one -> one.backend() == promoted)
                .filter(isOvertaken.or(one -> one.has(Flag.NODE_UNREACHABLE)))
                .filter(_ -> elapsed.minus(promotedAt).compareTo(PATIENCE) < 0)
                .findFirst()
                .map(_ ->
                        Obstacle.of("the promotion of backend " + promoted + " may still finish"));
    }

    /// Returns the reason why a promotion at this moment might lose data that another server has; empty if there is
    /// none.
    ///
    /// For example, the primary A has crashed with much more WAL than B and C have received. The failover waits up to
    /// [#PATIENCE] for A to start again. After that it continues only if no synchronously acknowledged commit can be
    /// missing and, with asynchronous replication, the loss is within `replication_max_loss`.
    private Optional<Obstacle> risk(
            Duration elapsed,
            ClusterView view,
            DataLoss loss,
            List<Report> all,
            List<Report> strays) {
        List<Report> unknown =
                loss.unknown().stream().filter(one -> !strays.contains(one)).toList();
        if (record.isUnknown()) {
            return Optional.of(
                    Obstacle.possibleLoss("too few nodes answer to read the cluster record"));
        }
        if (wish.lost() < 0 && !loss.isRecorded()) {
            return includesLastPrimary(loss.standbys())
                    ? Optional.empty()
                    : new LossWithoutRecord(loss).unknownPrimaryAmong(unknown, limits);
        }
        for (Report one : unknown) {
            if (isWorthWaitingFor(one, loss) && elapsed.compareTo(PATIENCE) < 0) {
                return Optional.of(
                        Obstacle.of(
                                "backend "
                                        + one.backend()
                                        + " has more WAL than the standbys, and may start again"));
            }
        }
        return new LossWithoutRecord(loss)
                .missingAfterSwitchPoint(all)
                .map(Obstacle::divergedHistories)
                .or(() -> loss.missingCommit().map(Obstacle::possibleLoss))
                .or(() -> excessiveLoss(loss).map(Obstacle::possibleLoss))
                .or(() -> unmeasuredLoss(loss).map(Obstacle::possibleLoss))
                .or(() -> silentSuccessor(view, all));
    }

    private boolean isWorthWaitingFor(Report one, DataLoss loss) {
        if (WalEnd.isDamaged(one) || (!planned && requiredWal().needsNoWaitFor(one, loss))) {
            return false;
        }
        if (one.backend() == wish.lost()
                && one.has(Flag.RECOVERY_ABANDONED)
                && loss.isSynchronous()) {
            return false;
        }
        boolean crashed = one.is(State.CRASHED_PRIMARY) || one.is(State.CRASHED_STANDBY);
        return loss.bytesOnlyOn(one) > (crashed ? negligibleAfterCrash(loss) : 0)
                || (one.timeline() > 0
                        && Timelines.relation(one, loss.furthest()) == Relation.DESCENDANT);
    }

    /// A busy primary always has some megabytes of WAL that it has not sent yet. If they contain no acknowledged commit, they
    /// are not worth its crash recovery.
    private long negligibleAfterCrash(DataLoss loss) {
        return !planned && loss.isRecorded() && loss.missingCommit().isEmpty()
                ? Math.max(
                        negligible,
                        loss.furthest().details().measurements().replay().bytesPerSecond())
                : negligible;
    }

    /// Returns the reason why the known loss of WAL is too large; empty if it is acceptable. A switchover must lose no
    /// WAL. In a failover, `replication_max_loss` applies only to asynchronous replication.
    ///
    /// For example, A has 5 MB of WAL that neither B nor C has received. With asynchronous replication, this WAL may
    /// contain acknowledged commits. With synchronous replication it cannot, because A acknowledges a commit only after
    /// a standby has confirmed it.
    private Optional<String> excessiveLoss(DataLoss loss) {
        if (planned && loss.bytes() > 0) {
            return Optional.of(
                    "a switchover must not lose data, but backend "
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

    /// Returns the reason why `replication_max_loss` cannot be checked; empty if it can. The nodes keep the primary's WAL position only in
    /// memory. A command without a daemon never has it, so an unfenced primary is exempt.
    ///
    /// For example, B and C lack 5 MB of WAL, and their nodes restart while the host of A is down. No loss is known then, although
    /// there is one. The same applies if B was cut off while A continued with the vote of a witness node.
    private Optional<String> unmeasuredLoss(DataLoss loss) {
        boolean isUnmeasured =
                hasObservationGap()
                        && !loss.resumesRecordedPrimary()
                        && loss.unknown().stream()
                                .anyMatch(one -> loss.isLost(one) && one.timeline() == 0);
        return isUnmeasured && limits.maxLossBytes() >= 0 && !unfenced && !loss.isSynchronous()
                ? Optional.of(
                        "no node has seen the last WAL position of backend "
                                + wish.lost()
                                + ", so a promotion could lose more than replication_max_loss")
                : Optional.empty();
    }

    /// Blocks the failover while a standby that may have been promoted does not respond and is still attached.
    ///
    /// For example, A is lost, B is told to promote, and B then stops responding. B may already be accepting writes, so
    /// C is not promoted until the cluster has detached B. A cluster record names each successor before its promotion.
    private Optional<Obstacle> silentSuccessor(ClusterView view, List<Report> all) {
        IntPredicate mayBePromoted =
                id -> mayHavePromoted || promotions.epoch().awaitsVerificationOf(id);
        return all.stream()
                .filter(one -> one.is(State.UNKNOWN) && view.isAttached(one.backend()))
                .map(Report::backend)
                .filter(id -> id == promoted || (mayBePromoted.test(id) && id != wish.lost()))
                .filter(id ->
                        !record.isInUse()
                                || id == record.primary()
                                || record.replaced().contains(id))
                .findFirst()
                .map(Obstacle::silentSuccessor);
    }

    /// Whether this step waits until the cluster has detached that backend.
    ///
    /// @deprecated it compares the text of the reason
    @Deprecated(since = "0.3.0")
    public static boolean awaitsDetachment(Step step, int backend) {
        String reason = Obstacle.silentSuccessor(backend).text();
        return step.equals(new Step.Wait(reason));
    }
}
