package org.pgwatchdog.replication.rules;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.pgwatchdog.replication.fitness.ClusterFitness;

/// Manages `synchronous_standby_names` on one primary, for one timeline. Each call of [#next] returns one step. The
/// order of the steps keeps the [ClusterRecord] true at every moment.
///
/// A standby is added to the record *before* it is added to the setting. Suppose that A is the primary, B confirms its
/// commits, and C joins. If the setting changed first, C alone could confirm a commit while the record lists only B. A
/// failover would then promote B without consulting C, and lose that commit.
///
/// A standby is removed from the record *after* it is removed from the setting. Suppose that B and C confirm the
/// commits of A, and C fails. The last commits may be only on A and C. C is therefore removed from the setting first.
/// It is removed from the record only when B has flushed all WAL that was written before the new setting took effect.
///
/// For the same reason, the record states that A commits alone before the setting is cleared. Likewise, the number
/// of confirming standbys is lowered in the record first, and raised in the setting first.
///
/// PostgreSQL trusts the name of any client. A name is therefore added only when its backend has vouched for the sender that
/// uses it, and the record is narrowed only while that holds for all senders that confirm commits.
public final class SynchronousSet {
    /// The pause before a setting that has not taken effect is written again.
    private static final Duration REWRITE = Duration.ofSeconds(5);

    /// How long a busy checkpointer may delay the update of the record. After this time a checkpoint is requested,
    /// because the checkpointer is idle when that checkpoint has finished.
    private static final Duration CHECKPOINTER_PATIENCE = Duration.ofSeconds(5);

    /// How long a new instance waits for the standbys to vouch for their senders, before it continues without any standby.
    private static final Duration FIRST_REPORTS = Duration.ofSeconds(1);

    /// The setting with which commits wait although no standby is listed.
    private static final String NO_STANDBY = "pgwatchdog_none";

    private static final long NO_GOAL = -1;

    private final int backend;
    private final SynchronousMode mode;
    private final Map<Integer, String> names;
    private final Set<Integer> others;
    private final long timeline;
    private final StandbySelection selection;
    private final int confirmations;
    private final BoundAdvance bound;
    private final SenderCheck senders;
    private final Duration createdAt;

    /// The version of the record that a majority has confirmed to this primary.
    private ClusterRecord record = ClusterRecord.UNKNOWN;

    /// The standbys in the setting that this object has last written, or else in the setting that it found.
    private Set<Integer> listed;

    private ClusterFitness fitness = new ClusterFitness(Evidence.NONE);
    private boolean written;

    /// Whether commits may have been acknowledged without a standby, which the record does not say yet.
    private boolean unprotected;

    private boolean maintenance;
    private Duration writtenAt = Duration.ZERO;
    private Phase phase = Phase.WRITTEN;
    private long goal = NO_GOAL;

    /// The progress of a new setting. Each phase begins with a later observation than the previous phase.
    private enum Phase {
        WRITTEN,
        /// The postmaster has passed the reload on to its processes.
        RELOADED,
        /// The checkpointer and all WAL senders use the new setting.
        IN_EFFECT
    }

    /// What to do next.
    public sealed interface Step {
        /// Do nothing.
        ///
        /// @param briefly whether something is about to change, so that the next observation should follow soon
        record Rest(boolean briefly) implements Step {}

        /// Replace the record if it is still `expected`, and pass the outcome to [#stored].
        record Store(ClusterRecord expected, ClusterRecord next) implements Step {}

        /// Write `synchronous_standby_names`, and reload.
        record Configure(String setting) implements Step {}

        /// Request a checkpoint.
        record Checkpoint() implements Step {}

        /// Remove the setting that pgwatchdog has written, if there is one.
        record Release() implements Step {}
    }

    /// @param names the `application_name` of each backend
    public SynchronousSet(
            int backend,
            FailoverLimits limits,
            Map<Integer, String> names,
            Duration now,
            Confirmations first) {
        this.backend = backend;
        this.mode = limits.synchronous();
        this.names = new TreeMap<>(names);
        this.others = eligible(backend, limits, names);
        this.timeline = first.timeline();
        this.confirmations = limits.confirmations();
        this.bound = new BoundAdvance(names.size(), first);
        this.senders = new SenderCheck(backend, first);
        this.createdAt = now;
        SynchronousStandbys found = SynchronousStandbys.of(first.setting());
        this.listed = new TreeSet<>(others);
        listed.removeIf(id -> !found.includes(this.names.getOrDefault(id, "")));
        this.selection = new StandbySelection(now, first, others, listed);
    }

    /// Returns the value of `synchronous_standby_names` to set on a standby in advance. With this value, the first
    /// commits after a promotion already wait for another eligible backend.
    ///
    /// For example, B lists A and C. If B is promoted, it acknowledges no commit until A or C has confirmed it. With an
    /// empty setting, the first commits would be only on B.
    public static String standbySetting(
            int backend, FailoverLimits limits, Map<Integer, String> names) {
        return SynchronousStandbys.anyOf(
                limits.confirmations(), eligible(backend, limits, names), names);
    }

    private static Set<Integer> eligible(
            int primary, FailoverLimits limits, Map<Integer, String> names) {
        Set<Integer> others = SynchronousStandbys.candidates(primary, names);
        others.removeIf(id -> !limits.isEligible(id));
        return others;
    }

    /// Takes over what the rules for other members have found out about the same timeline. Only for pgwatchdog's own modules.
    public void continueFrom(SynchronousSet earlier) {
        unprotected |= earlier.unprotected && earlier.timeline == timeline;
    }

    public long timeline() {
        return timeline;
    }

    /// The check of this primary's WAL senders, for which the caller must fetch reports.
    public SenderCheck senders() {
        return senders;
    }

    /// Sets whether the node is in maintenance mode, in which an operator may restore any server as the primary.
    public void maintenanceIs(boolean on) {
        maintenance = on;
    }

    /// Sets the findings that show which standbys could not take part in a failover.
    public void evidenceIs(Evidence evidence) {
        fitness = new ClusterFitness(evidence);
    }

    /// Records the outcome of [Step.Store].
    ///
    /// @param current the record that a majority has accepted, changed or not; [ClusterRecord#UNKNOWN] after a failure
    public void stored(ClusterRecord current) {
        record = current;
    }

    /// Compares this node's copy of the record with the confirmed version. A later version shows that another node has
    /// written the record, so it must be read again.
    ///
    /// For example, while the primary A was suspended, the leader began a failover and recorded B as the primary. A
    /// must not change its synchronous standbys on the basis of its earlier version.
    public void noteCopy(ClusterRecord copy) {
        if (copy.version() > record.version()) {
            record = ClusterRecord.UNKNOWN;
        }
    }

    /// Records that [Step.Configure] has failed, so the configuration file may contain either the old or the new value.
    public void configureFailed() {
        written = false;
    }

    /// Records that commits may not have waited for a standby, although the running setting says so. The record then lists no standby
    /// until one has all WAL.
    public void commitsMayNotHaveWaited() {
        unprotected = true;
        phase = Phase.WRITTEN;
    }

    /// Returns the next step.
    ///
    /// @param observed the state of the primary, observed after the previous step had finished
    public Step next(Duration now, ClusterView view, Confirmations observed) {
        Confirmations own = senders.correct(observed);
        selection.note(now, view, own);
        if (!view.inTouch() || view.primary() != backend) {
            record = ClusterRecord.UNKNOWN;
            return new Step.Rest(false);
        }
        if (record.isUnknown()) {
            // No record equals this one, so the step only reads.
            return new Step.Store(record, record);
        }
        if (record.isInUse() && record.primary() != backend && !mayTakeOver(own)) {
            record = ClusterRecord.UNKNOWN;
            return new Step.Rest(false);
        }
        if (mode == SynchronousMode.OFF) {
            return record.isInUse() ? new Step.Store(record, record.retired()) : new Step.Release();
        }
        if (record.forked().contains(backend)) {
            return new Step.Rest(false);
        }
        unprotected &= !record.standbys().isEmpty();
        if (record.primary() != backend
                || record.timeline() > timeline
                || unprotected
                || !isRecordTrue(own)) {
            return store(Set.of(), 1);
        }
        return senders.isAnyAheadOf(own) || isBehindBound(own)
                ? new Step.Store(record, record.forking(timeline))
                : follow(now, own, wanted(own));
    }

    /// Whether this primary was set back. No standby can follow it, so it would otherwise begin to commit alone before
    /// [Rollback#review] has seen it.
    private boolean isBehindBound(Confirmations own) {
        WalBound recorded = record.bound();
        return recorded.systemId().equals(own.wal().systemId())
                && timeline <= recorded.confirmed().timeline()
                && !recorded.isReachedBy(own.wal().systemId(), own.lineage());
    }

    private boolean isRecordTrue(Confirmations own) {
        SynchronousStandbys running = SynchronousStandbys.of(own.setting());
        return record.allows(
                senders.isForeignConfirming() ? Set.of() : running.backends(names),
                running.count());
    }

    /// Whether this primary may overwrite a record that names another backend as the primary. The two can differ, for
    /// example after a promotion by hand. However, a primary that a failover is replacing must never take the record
    /// back, even if it has not learned of the failover yet.
    ///
    /// For example, a failover has recorded B as the successor of A, and B has accepted writes. If A recorded itself as
    /// the primary again, a later failover could rely on A and lose the commits of B. If B streams from A, however, B
    /// is not a primary, and A may write the record.
    private boolean mayTakeOver(Confirmations own) {
        return !names.containsKey(record.primary())
                || (timeline > record.timeline()
                        && !record.replaced().contains(backend)
                        && (maintenance || !record.isBypassedBy(own.lineage())))
                || own.flushedBy(record.primary()) >= 0;
    }

    /// A standby that could not take part in a failover would prevent it, because a commit may be only there. It is still better
    /// than too few standbys, so it is left out only while enough others stream.
    private Set<Integer> wanted(Confirmations own) {
        Set<Integer> selected = selection.selected();
        selected.removeIf(id -> !listed.contains(id) && !senders.isVouchedFor(id));
        if (mode == SynchronousMode.STRICT
                && selected.stream().allMatch(id -> own.flushedBy(id) < 0)) {
            // Commits wait in any case, and any of the listed standbys may be the first to connect.
            listed.stream().filter(id -> !senders.hasForeignSender(id)).forEach(selected::add);
            return selected;
        }
        Set<Integer> fit = new TreeSet<>(selected);
        fit.removeIf(id -> fitness.asSynchronousStandby(id).isUnfit());
        return fit.stream().filter(id -> own.flushedBy(id) >= 0).count() >= confirmations
                ? fit
                : selected;
    }

    private Step follow(Duration now, Confirmations own, Set<Integer> wanted) {
        if (wanted.isEmpty() && isAwaitingFirstReports(now)) {
            return new Step.Rest(true);
        }
        int count = countAmong(wanted);
        if (!record.allows(wanted, count)) {
            Set<Integer> both = new TreeSet<>(record.standbys());
            both.addAll(wanted);
            return store(wanted.isEmpty() ? wanted : both, Math.min(count, record.confirmations()));
        }
        if (record.timeline() != timeline || !record.replaced().isEmpty()) {
            return store(record.standbys(), record.confirmations());
        }
        String setting =
                wanted.isEmpty() && mode == SynchronousMode.STRICT && !others.isEmpty()
                        ? NO_STANDBY
                        : SynchronousStandbys.anyOf(count, wanted, names);
        boolean running = own.setting().equals(setting);
        if (!written || !listed.equals(wanted) || (!running && hasPassed(now, REWRITE))) {
            written = true;
            writtenAt = now;
            listed = wanted;
            phase = Phase.WRITTEN;
            return new Step.Configure(setting);
        }
        if (running && !(wanted.equals(record.standbys()) && count == record.confirmations())) {
            return narrow(now, own);
        }
        phase = Phase.WRITTEN;
        return running
                ? advanceBound(now, own, selection.isInDoubt() || senders.isPending())
                : new Step.Rest(true);
    }

    private Step advanceBound(Duration now, Confirmations own, boolean briefly) {
        Optional<ClusterRecord> advanced = bound.next(now, record, own, senders);
        return advanced.isPresent()
                ? new Step.Store(record, advanced.get())
                : new Step.Rest(briefly);
    }

    /// For example, the only listed standby is leaving the cluster, and another one that has caught up takes its place.
    private boolean isAwaitingFirstReports(Duration now) {
        return now.minus(createdAt).compareTo(FIRST_REPORTS) < 0
                && senders.isPending()
                && !selection.selected().isEmpty();
    }

    private int countAmong(Set<Integer> standbys) {
        return Math.clamp(standbys.size(), 1, confirmations);
    }

    /// Narrows the record to the listed standbys, as soon as enough of them have every commit that was acknowledged under
    /// an earlier setting.
    ///
    /// For example, C was removed from the setting of A, and A had flushed WAL up to LSN 100 when the change took
    /// effect. C stays in the record until B has flushed up to LSN 100, because C alone may have confirmed a commit
    /// before that position.
    private Step narrow(Duration now, Confirmations own) {
        switch (phase) {
            case WRITTEN -> phase = Phase.RELOADED;
            case RELOADED -> {
                // Only a change from an empty setting depends on the checkpointer.
                if (own.checkpointerBusy() && record.standbys().isEmpty()) {
                    if (hasPassed(now, CHECKPOINTER_PATIENCE)) {
                        writtenAt = now;
                        return new Step.Checkpoint();
                    }
                } else if (own.senders().stream()
                        .allMatch(one -> !one.confirms() || listed.contains(one.backend()))) {
                    phase = Phase.IN_EFFECT;
                    goal = NO_GOAL;
                }
            }
            case IN_EFFECT -> {
                goal = goal == NO_GOAL ? own.flushed() : goal;
                int count = countAmong(listed);
                // A WAL sender does not show its count, but processes a reload before it sends more
                // WAL.
                int needed = count > record.confirmations() ? listed.size() : count;
                if (listed.stream().filter(id -> own.flushedBy(id) >= goal).count() >= needed
                        && !senders.isForeignConfirming()
                        && !senders.isUnvouchedConfirming()) {
                    return store(listed, count);
                }
                if (senders.isUnvouchedConfirming() && !senders.isPending()) {
                    // This can last as long as a host is down, and the bound may pass the goal.
                    goal = NO_GOAL;
                    return advanceBound(now, own, false);
                }
            }
        }
        return new Step.Rest(!selection.selected().isEmpty());
    }

    private Step store(Set<Integer> standbys, int count) {
        phase = Phase.WRITTEN;
        return new Step.Store(record, record.writtenBy(backend, timeline, standbys, count));
    }

    private boolean hasPassed(Duration now, Duration length) {
        return now.minus(writtenAt).compareTo(length) >= 0;
    }
}
