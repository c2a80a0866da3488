package org.pgwatchdog.simulator.replication;

import static org.pgwatchdog.simulator.replication.Branch.SEGMENT;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// The WAL segments in the archive that all servers share. [World#archived] has the history files. Times are milliseconds.
final class SimArchive {
    private final World world;
    private final Map<Name, Segment> files = new HashMap<>();

    /// For each timeline, the number of the next segment that its primary archives.
    private final Map<Branch, Long> next = new HashMap<>();

    /// A segment that is finished before then arrives only at that time, even if its primary has been lost.
    long slowUntil;

    private record Name(int timeline, long number) {}

    /// A file with the WAL of that timeline up to a position. An unfinished segment of `pg_receivewal` has zeros after it.
    record Segment(Branch branch, long upTo) {}

    SimArchive(World world) {
        this.world = world;
    }

    /// Runs the `archive_command` of a primary for its finished segments.
    void archiveFrom(SimPostgres primary) {
        if (!world.hasSegments || !world.plan.archive() || world.now() < world.archiveFailsUntil) {
            return;
        }
        Branch branch = primary.branch;
        long number = next.getOrDefault(branch, branch.fork / SEGMENT);
        while ((number + 1) * SEGMENT <= primary.tail.end()) {
            long upTo = ++number * SEGMENT;
            world.after(Math.max(0, slowUntil - world.now()), () -> store(branch, upTo));
        }
        next.put(branch, number);
    }

    /// Stores the segment that ends with this position, which may be an unfinished one. A finished segment is never overwritten.
    void store(Branch branch, long upTo) {
        files.merge(
                new Name(branch.number, (upTo - 1) / SEGMENT),
                new Segment(branch, upTo),
                (old, added) -> old.upTo % SEGMENT == 0 ? old : added);
    }

    /// What `restore_command` delivers.
    Optional<Segment> find(int timeline, long number) {
        return Optional.ofNullable(files.get(new Name(timeline, number)));
    }
}
