package org.pgwatchdog.replication.rules;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Manages `synchronous_standby_names` on one primary, for one timeline. Each call of [#next] returns one action. Their order keeps
/// the [ClusterRecord] true at every moment.
///
/// The record is widened *before* the setting, and narrowed *after* it. Suppose that A is the primary, B and C confirm its
/// commits, and C fails. The last commits may be on A and C only. So C is removed from the setting first, and from the record
/// only when B has flushed everything that was written until the new setting was in effect. In the same way, the record says
/// that A commits alone before the setting is cleared.
public final class SynchronousSet {
    /// The pause before a setting that has not taken effect is written again.
    private static final Duration REWRITE = Duration.ofSeconds(5);

    /// How long a busy checkpointer may delay the record before a checkpoint is requested, after which it is idle.
    private static final Duration CHECKPOINTER_PATIENCE = Duration.ofSeconds(5);

    private static final long NO_GOAL = -1;

    private final int backend;
    private final SynchronousMode mode;
    private final Map<Integer, String> names;
    private final Set<Integer> others;
    private final long timeline;
    private final StandbySelection selection;

    /// The record as a majority has confirmed it to this primary.
    private ClusterRecord record = ClusterRecord.UNKNOWN;

    /// The standbys in the setting that this object has last written, or else in the setting that it found.
    private Set<Integer> listed;

    private boolean written;
    private Duration writtenAt = Duration.ZERO;
    private Phase phase = Phase.WRITTEN;
    private long goal = NO_GOAL;

    /// How far a new setting has come. Each phase begins with a later observation than the one before.
    private enum Phase {
        WRITTEN,
        /// The postmaster has passed the reload on to its processes.
        RELOADED,
        /// The checkpointer and all WAL senders use it.
        IN_EFFECT
    }

    /// What to do next.
    public sealed interface Step {
        /// Nothing.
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
        SynchronousStandbys found = SynchronousStandbys.of(first.setting());
        this.listed = new TreeSet<>(others);
        listed.removeIf(id -> !found.includes(this.names.getOrDefault(id, "")));
        this.selection = new StandbySelection(now, first, others, listed);
    }

    /// The setting for a standby. With it, the first commits after a promotion wait for any other eligible backend.
    public static String standbySetting(
            int backend, FailoverLimits limits, Map<Integer, String> names) {
        return SynchronousStandbys.anyOf(eligible(backend, limits, names), names);
    }

    private static Set<Integer> eligible(
            int primary, FailoverLimits limits, Map<Integer, String> names) {
        Set<Integer> others = SynchronousStandbys.candidates(primary, names);
        others.removeIf(id -> !limits.isEligible(id));
        return others;
    }

    public long timeline() {
        return timeline;
    }

    /// Takes the outcome of [Step.Store].
    ///
    /// @param current the record that a majority has accepted, changed or not; [ClusterRecord#UNKNOWN] after a failure
    public void stored(ClusterRecord current) {
        record = current;
    }

    /// Takes note of this node's copy. A later version shows that another node has written the record, for example a leader
    /// that began a failover while this primary was suspended.
    public void noteCopy(ClusterRecord copy) {
        if (copy.version() > record.version()) {
            record = ClusterRecord.UNKNOWN;
        }
    }

    /// [Step.Configure] has failed, so the file may have either value.
    public void configureFailed() {
        written = false;
    }

    /// Names the next step.
    ///
    /// @param own taken after the previous step had ended
    public Step next(Duration now, ClusterView view, Confirmations own) {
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
        if (record.primary() != backend
                || record.timeline() > timeline
                || !record.allows(SynchronousStandbys.of(own.setting()).backends(names))) {
            return store(Set.of());
        }
        return follow(now, own, wanted());
    }

    /// The cluster can have another primary than the record, for example after a promotion by hand. But a primary that a
    /// failover is replacing must never take the record back, although it may not have heard of the failover yet.
    private boolean mayTakeOver(Confirmations own) {
        return !names.containsKey(record.primary())
                || (timeline > record.timeline() && !record.replaced().contains(backend))
                || own.flushedBy(record.primary()) >= 0;
    }

    private Set<Integer> wanted() {
        Set<Integer> selected = selection.selected();
        if (selected.isEmpty() && mode == SynchronousMode.STRICT) {
            return listed.isEmpty() ? others : listed;
        }
        return selected;
    }

    private Step follow(Duration now, Confirmations own, Set<Integer> wanted) {
        if (!record.allows(wanted)) {
            Set<Integer> both = new TreeSet<>(record.standbys());
            both.addAll(wanted);
            return store(wanted.isEmpty() ? wanted : both);
        }
        if (record.timeline() != timeline || !record.replaced().isEmpty()) {
            return store(record.standbys());
        }
        String setting = SynchronousStandbys.anyOf(wanted, names);
        boolean running = own.setting().equals(setting);
        if (!written || !listed.equals(wanted) || (!running && hasPassed(now, REWRITE))) {
            written = true;
            writtenAt = now;
            listed = wanted;
            phase = Phase.WRITTEN;
            return new Step.Configure(setting);
        }
        if (!running || wanted.equals(record.standbys())) {
            phase = Phase.WRITTEN;
            return new Step.Rest(!running || selection.isInDoubt());
        }
        return narrow(now, own);
    }

    /// Waits until the listed standbys have every commit that was acknowledged under an earlier setting.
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
                if (listed.stream().anyMatch(id -> own.flushedBy(id) >= goal)) {
                    return store(listed);
                }
            }
        }
        return new Step.Rest(!selection.selected().isEmpty());
    }

    private Step store(Set<Integer> standbys) {
        phase = Phase.WRITTEN;
        return new Step.Store(record, record.writtenBy(backend, timeline, standbys));
    }

    private boolean hasPassed(Duration now, Duration length) {
        return now.minus(writtenAt).compareTo(length) >= 0;
    }
}
