package org.pgwatchdog.simulator.replication;

import java.util.Arrays;
import java.util.stream.Stream;
import org.pgwatchdog.replication.epoch.FullRecord;
import org.pgwatchdog.replication.rules.ClusterRecord;

/// Checks that permits and the first commit of a successor follow the cluster record. Times are milliseconds.
final class AuthorityChecker {
    static final String UNRECORDED_PERMIT = "a server that the record does not name gets a permit";
    static final String UNVERIFIED_COMMIT =
            "a successor acknowledges a commit before its promotion is verified";

    /// How long a permit may outlast the version that named its server: one lease, plus a write and a read whose replies are lost.
    private static final long OVERLAP = 7000;

    private final World world;

    /// When each server was last the recorded primary.
    private final long[] recordedAt;

    /// Whether a [SimOperator] has run `promote --force`.
    boolean promotionWasForced;

    /// The server that the latest such command has named; negative if it has named none.
    int forcedSuccessor = -1;

    AuthorityChecker(World world) {
        this.world = world;
        this.recordedAt = new long[world.plan.size()];
    }

    void tick() {
        int primary = world.checker.lastRecord().primary();
        if (primary < 0) {
            Arrays.fill(recordedAt, world.now());
        } else {
            recordedAt[primary] = world.now();
        }
    }

    /// A leader has granted a permit that lasts until then.
    void permitted(int backend, long end) {
        ClusterRecord record = world.checker.lastRecord();
        if (record.isInUse()
                && backend != record.primary()
                && !world.ledger.isSplit()
                && !isForcedPast(record, backend)) {
            if (newerCopies().anyMatch(copy -> copy.base().primary() == backend)) {
                recordedAt[backend] = world.now();
            } else if (end > recordedAt[backend] + OVERLAP) {
                throw new Checker.Complaint(
                        UNRECORDED_PERMIT, "backend " + backend + ", " + record);
            }
        }
    }

    /// Without stored members, `promote --force` also works while the record cannot be written.
    private boolean isForcedPast(ClusterRecord record, int backend) {
        return promotionWasForced
                && !world.checker.lastMembers().isStored()
                && world.databases.get(backend).branch.number > record.timeline();
    }

    /// This server acknowledges the first commit of its timeline.
    void acknowledgesFirst(int backend) {
        if (world.checker.lastEpoch().provesNoCommitOn(backend)
                && newerCopies().allMatch(copy -> copy.epoch().provesNoCommitOn(backend))) {
            throw new Checker.Complaint(UNVERIFIED_COMMIT, "backend " + backend);
        }
    }

    /// The versions that are being written, or that the checker has not seen yet.
    private Stream<FullRecord> newerCopies() {
        long known = world.checker.lastRecord().version();
        return world.hosts.stream()
                .map(host -> host.copy.record())
                .filter(copy -> copy.base().version() > known);
    }
}
