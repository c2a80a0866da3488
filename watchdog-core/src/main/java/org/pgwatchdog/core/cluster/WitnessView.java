package org.pgwatchdog.core.cluster;

import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.model.Durations;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.WitnessRecord;

/// What this node has last seen in the witness store and since when, and its one open request. Part of [Witness].
final class WitnessView {
    /// A request without an answer counts as failed after two beacons, but not before this time.
    private static final Duration PATIENCE_MIN = Duration.ofSeconds(1);

    private final ClusterState cluster;
    private @Nullable WitnessRecord record;
    private @Nullable String version;
    private MonotonicTime firstSeen = MonotonicTime.ZERO;

    /// The node that was ahead in the last record that this node had enrolled in.
    private @Nullable NodeId lastAhead;

    private long ticket;
    private boolean open;
    private boolean writes;
    private MonotonicTime asked = MonotonicTime.ZERO;

    /// Why the last read has failed; null if it has not.
    private @Nullable String readFailure;

    /// The same for the last write. A read that succeeds does not end it: the store may only refuse changes.
    private @Nullable String writeFailure;

    /// Whether the last write was refused because of a version that this node did not know.
    private boolean overtaken;

    WitnessView(ClusterState cluster) {
        this.cluster = cluster;
    }

    /// Empty until the store has answered once.
    Optional<WitnessRecord> record() {
        return Optional.ofNullable(record);
    }

    /// The node that is ahead. A store that has lost its record gets that back from whoever remembers it.
    Optional<NodeId> ahead() {
        return record().flatMap(WitnessRecord::ahead).or(() -> Optional.ofNullable(lastAhead));
    }

    /// Until when the promise in the record may last. Whoever holds it asked for it before this node saw it.
    MonotonicTime boundUntil() {
        return record().map(it -> cluster.rules().witnessBoundUntil(firstSeen, it.vote().promise()))
                .orElse(MonotonicTime.ZERO);
    }

    Optional<String> failure() {
        return Optional.ofNullable(readFailure == null ? writeFailure : readFailure);
    }

    boolean refusesWrites() {
        return writeFailure != null;
    }

    boolean isOvertaken() {
        return overtaken;
    }

    boolean isOpen() {
        return open;
    }

    boolean isWriting() {
        return open && writes;
    }

    /// When to repeat the last request after `pause`; at once if there was none.
    MonotonicTime after(Duration pause) {
        return ticket == 0 ? cluster.now() : asked.plus(pause);
    }

    /// When the last request may be followed by a write: a read holds none back.
    MonotonicTime afterWrite(Duration pause) {
        return writes ? asked.plus(pause) : cluster.now();
    }

    void read() {
        begin(false);
        cluster.out().add(new Effect.ReadWitness(ticket));
    }

    /// Replaces the record, unless it has changed since this node saw it. An open read is given up.
    void write(WitnessRecord next) {
        begin(true);
        String known = version == null ? WitnessRecord.NO_VERSION : version;
        cluster.out().add(new Effect.WriteWitness(ticket, known, next));
    }

    private void begin(boolean write) {
        ticket++;
        open = true;
        writes = write;
        overtaken = false;
        asked = cluster.now();
    }

    /// Takes note of an answer.
    ///
    /// @return false if it comes too late
    boolean answered(Event.WitnessAnswered answer) {
        if (!open || answer.ticket() != ticket) {
            return false;
        }
        open = false;
        readFailure = null;
        writeFailure = answer.written() ? null : writeFailure;
        boolean changed = !answer.version().equals(version);
        overtaken = writes && !answer.written() && changed;
        if (record == null || cluster.rules().isRenewed(changed)) {
            firstSeen = cluster.now();
        }
        version = answer.version();
        record = answer.record();
        if (answer.record().enrolled().contains(cluster.localId())) {
            lastAhead = answer.record().ahead().orElse(null);
        }
        return true;
    }

    void failed(long failedTicket, String why) {
        if (!open || failedTicket != ticket) {
            return;
        }
        open = false;
        if (writes) {
            writeFailure = why;
        } else {
            readFailure = why;
        }
    }

    /// Gives up the open request if its time is over.
    void expire() {
        if (cluster.now().hasReached(deadline())) {
            failed(ticket, "no answer within " + patience().toMillis() + " ms");
        }
    }

    MonotonicTime deadline() {
        return open ? asked.plus(patience()) : MonotonicTime.NEVER;
    }

    private Duration patience() {
        Duration beacon = cluster.config().lease().orElseThrow().shortest().beaconInterval();
        return Durations.longer(beacon.plus(beacon), PATIENCE_MIN);
    }
}
