package org.pgwatchdog.simulator.replication;

import static org.pgwatchdog.simulator.replication.Branch.RECORD_BYTES;
import static org.pgwatchdog.simulator.replication.Branch.SEGMENT;

/// The incomplete record at the end of the WAL of a [SimPostgres]. It is *split* if the server has it up to the end of a segment. A standby
/// then requests the next segment from any source, even if the timeline of that source has abandoned the record.
final class SimWalTail {
    private static final long PAGE = 8192;

    private final World world;
    private final SimPostgres server;

    /// The position up to which the server has the record; without meaning unless that is beyond its last complete record.
    private long upTo;

    /// Whether its WAL receiver has skipped the beginning of a timeline, and has received later WAL.
    private boolean hasGap;

    SimWalTail(World world, SimPostgres server) {
        this.world = world;
        this.server = server;
    }

    boolean exists() {
        return upTo > server.end;
    }

    boolean isSplit() {
        return upTo / SEGMENT > server.end / SEGMENT;
    }

    /// The position of the last byte of the server's WAL.
    long end() {
        return Math.max(upTo, server.end);
    }

    /// The LSN of that position. An incomplete record is flushed and sent in whole pages.
    long lsn() {
        return exists() ? upTo * RECORD_BYTES / PAGE * PAGE : server.end * RECORD_BYTES;
    }

    /// A primary begins a record that crosses the ends of that many segments, and flushes it up to the last of them.
    void begin(int segments) {
        finish();
        upTo = (server.end / SEGMENT + segments) * SEGMENT;
        server.branch.addLargeRecord(server.end, upTo + 1);
    }

    /// A primary flushes the rest of its record. After a crash, it writes a record there that tells the standbys to skip the first part.
    void finish() {
        if (exists()) {
            server.end = upTo + 1;
            server.replayed = server.end;
        }
    }

    void remove() {
        upTo = 0;
        hasGap = false;
    }

    /// Gives a standby the WAL of that timeline up to this position.
    void extendTo(Branch source, long position) {
        upTo = position;
        server.end = source.lastRecordUpTo(position);
        server.branch = source.at(server.end);
    }

    /// Whether that timeline has other WAL in the place of the record.
    boolean isAbandonedBy(Branch other) {
        return exists() && !other.at(server.end + 1).equals(server.branch);
    }

    /// A WAL sender refuses to begin at a segment that its server has not reached.
    boolean isAheadOf(SimPostgres source) {
        return isSplit() && source.sendsUpTo() < upTo - upTo % SEGMENT;
    }

    /// The WAL receiver of recent minor releases waits instead if the source is at most one segment behind, even without a slot.
    boolean waitsFor(SimPostgres source) {
        return isAheadOf(source) && source.sendsUpTo() >= upTo - upTo % SEGMENT - SEGMENT;
    }

    /// Receives up to that many positions from a source that has all complete records of this server.
    void receive(SimPostgres source, long positions) {
        if (isAbandonedBy(source.branch)) {
            if (isSplit()) {
                receiveAfterGap(source);
                return;
            }
            remove();
        }
        extendTo(source.branch, Math.min(Math.max(end(), source.sendsUpTo()), end() + positions));
    }

    /// The WAL receiver confirms what it gets. The startup process finds no continuation there, returns to the start of the record, and
    /// cannot open the first segment of the new timeline.
    private void receiveAfterGap(SimPostgres source) {
        if (hasGap) {
            hasGap = false;
            server.crash();
            world.checker.panicked(server);
        } else if (source.sendsUpTo() > upTo - upTo % SEGMENT) {
            hasGap = true;
            source.synchronous.confirm(server, source.end);
        }
    }
}
