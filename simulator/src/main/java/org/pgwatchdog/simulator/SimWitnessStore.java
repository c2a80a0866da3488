package org.pgwatchdog.simulator;

import java.time.Duration;
import java.util.Arrays;
import java.util.function.Supplier;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.model.WitnessRecord;

/// The witness store of two nodes: one record that changes only by comparison. It may be slow, away for one host or for both,
/// carry out a write long after its caller has given up or died, lose an answer, answer a read with an older version, and
/// lose its record.
final class SimWitnessStore {
    private static final Duration WAY_MIN = Duration.ofMillis(1);
    private static final Duration WAY_MAX = Duration.ofMillis(40);
    private static final Duration SPOILT_WAY_MAX = Duration.ofMillis(900);
    private static final Duration LATE_MAX = Duration.ofSeconds(20);
    private static final Ratio NOW_AND_THEN = Ratio.percent(10);

    private final SimCluster cluster;
    private final Prng prng;
    private final int[] cuts;
    private final long[] promisedUntil;
    private Entry entry = Entry.NONE;
    private Entry before = Entry.NONE;
    private long writes;
    private int spoilt;
    private long lastLateWrite;
    private boolean compares = true;

    private record Entry(String version, WitnessRecord record) {
        static final Entry NONE = new Entry(WitnessRecord.NO_VERSION, WitnessRecord.NONE);
    }

    SimWitnessStore(SimCluster cluster, Prng prng) {
        this.cluster = cluster;
        this.prng = prng;
        this.cuts = new int[cluster.plan.nodes()];
        this.promisedUntil = new long[cuts.length];
    }

    /// Whether the cluster has one.
    boolean isOn() {
        return cluster.plan.configs().getFirst().membership().witnessStore();
    }

    /// Whether the store can stand in for the other node of this host.
    boolean isReachedBy(SimHost host) {
        return isOn() && cuts[host.id()] == 0;
    }

    /// Whether a promise of the store to this host has held within that time.
    boolean hasBacked(SimHost host, Duration within) {
        long until = promisedUntil[host.id()];
        return until > 0 && cluster.timeline.now() - within.toNanos() <= until;
    }

    WitnessRecord record() {
        return entry.record();
    }

    // Faults.

    /// Cuts a host off from the store.
    ///
    /// @return the repair
    Runnable cut(SimHost host) {
        cluster.trace.note(host, "loses the witness store");
        cuts[host.id()]++;
        return () -> {
            cluster.trace.note(host, "may reach the witness store again");
            cuts[host.id()]--;
        };
    }

    /// Makes the store slow and unreliable.
    ///
    /// @return the repair
    Runnable spoil() {
        cluster.trace.note("", "the witness store is slow and unreliable");
        spoilt++;
        return () -> spoilt--;
    }

    /// Deletes the record. Not while a write from before the record was created may still arrive, which would create it
    /// anew as it was then.
    void forget() {
        if (cluster.timeline.now() > lastLateWrite) {
            cluster.trace.note("", "the witness store loses its record");
            before = entry;
            entry = Entry.NONE;
        }
    }

    /// Makes it a store that ignores the condition of a write.
    void neverCompare() {
        compares = false;
    }

    void repairAll() {
        Arrays.fill(cuts, 0);
        spoilt = 0;
    }

    // Requests.

    void read(NodeLife life, long ticket) {
        request(life, ticket, way(), () -> found(ticket));
    }

    void write(NodeLife life, Effect.WriteWitness write) {
        long way = way();
        if (write.version().equals(WitnessRecord.NO_VERSION)) {
            lastLateWrite = Math.max(lastLateWrite, cluster.timeline.now() + way);
        }
        request(
                life,
                write.ticket(),
                way,
                () -> {
                    if (compares && !entry.version().equals(write.version())) {
                        return found(write.ticket());
                    }
                    before = entry;
                    entry = new Entry("v" + ++writes, write.record());
                    Duration promise = write.record().vote().promise();
                    if (promise.isPositive()) {
                        promisedUntil[life.host.id()] = cluster.timeline.now() + promise.toNanos();
                    }
                    return new Event.WitnessAnswered(
                            write.ticket(), true, entry.version(), entry.record());
                });
    }

    private Event found(long ticket) {
        Entry seen = misbehaves() ? before : entry;
        return new Event.WitnessAnswered(ticket, false, seen.version(), seen.record());
    }

    private void request(NodeLife life, long ticket, long way, Supplier<Event> work) {
        Event failure = new Event.WitnessFailed(ticket, "simulated");
        if (!isReachedBy(life.host) || misbehaves()) {
            if (prng.chance(Ratio.percent(50))) {
                answer(life, failure);
            }
            return;
        }
        cluster.timeline.after(
                way,
                () -> {
                    Event result = work.get();
                    if (isReachedBy(life.host)) {
                        answer(life, misbehaves() ? failure : result);
                    }
                });
    }

    private void answer(NodeLife life, Event event) {
        life.at(cluster.timeline.now() + way(), () -> life.offer(event));
    }

    private boolean misbehaves() {
        return spoilt > 0 && prng.chance(NOW_AND_THEN);
    }

    private long way() {
        Duration most = misbehaves() ? LATE_MAX : spoilt > 0 ? SPOILT_WAY_MAX : WAY_MAX;
        return prng.nanosBetween(WAY_MIN, most);
    }
}
