package org.pgwatchdog.simulator.replication;

import static org.pgwatchdog.simulator.replication.Branch.SEGMENT;

import java.util.Optional;

/// The `restore_command` of a [SimPostgres]. A standby that does not stream prefers the archive to its own files, for each segment that it
/// opens and for each attempt at the end of its WAL. That includes its start and its promotion.
final class SimRestore {
    private final World world;
    private final SimPostgres server;

    /// The lines that pgwatchdog has added to `postgresql.auto.conf`, and those that are in effect.
    private Lines inFile = Lines.NONE;

    private Lines running = Lines.NONE;

    /// Whether pgwatchdog has noted a suspension. Unlike its line, the note survives `ALTER SYSTEM RESET ALL`.
    private boolean suspended;

    /// The segment that the startup process is reading.
    private long open = -1;

    /// Whether the archive is unreachable from this host.
    boolean fails;

    /// @param guards whether the command is followed by `pgwatchdog.restore.sh`
    /// @param suspends whether the command is empty
    private record Lines(boolean guards, boolean suspends) {
        static final Lines NONE = new Lines(false, false);
    }

    SimRestore(World world, SimPostgres server) {
        this.world = world;
        this.server = server;
    }

    boolean isSuspended() {
        return suspended;
    }

    /// Whether the running server has a `restore_command`.
    boolean isInUse() {
        return world.plan.archive() && server.standby && !server.isolated && !running.suspends;
    }

    void suspend(boolean on) {
        suspended = on;
        inFile = new Lines(inFile.guards, on);
    }

    /// Adds the check on a standby, and removes it on a primary.
    ///
    /// @return whether the file has changed
    boolean guard() {
        Lines before = inFile;
        inFile =
                new Lines(
                        world.plan.archive()
                                && server.standby
                                && world.mutant != Mutant.RESTORES_WITHOUT_THE_CHECK,
                        suspended);
        return !inFile.equals(before);
    }

    /// `ALTER SYSTEM RESET ALL`.
    void resetAll() {
        inFile = Lines.NONE;
    }

    /// The server gets the configuration of a primary.
    void forget() {
        suspended = false;
        resetAll();
    }

    void reload() {
        running = inFile;
    }

    void closeSegment() {
        open = -1;
    }

    /// Fetches the segment that replay needs next, if PostgreSQL would ask for it now.
    void fetch() {
        boolean atEnd = server.waitsForWal();
        long number =
                (atEnd && server.replayed == server.end ? server.tail.end() : server.replayed)
                        / SEGMENT;
        if ((number != open || atEnd) && !server.streams() && isInUse() && !fails) {
            find(number).ifPresent(this::install);
        }
        open = number;
    }

    /// The latest timeline that has this segment is used. That can be one which the target has left earlier in the same segment.
    private Optional<SimArchive.Segment> find(long number) {
        for (Branch timeline : target().lineage()) {
            if (timeline.fork / SEGMENT <= number) {
                Optional<SimArchive.Segment> file = world.archive.find(timeline.number, number);
                if (file.isPresent() || server.branch.isOrFollows(timeline)) {
                    return file;
                }
            }
        }
        return Optional.empty();
    }

    /// The latest timeline in the archive that continues the server's WAL.
    private Branch target() {
        return world.archived.reversed().stream()
                .filter(one -> one.at(server.end).equals(server.branch))
                .findFirst()
                .orElse(server.branch);
    }

    private void install(SimArchive.Segment file) {
        long common = Math.min(file.upTo(), server.end);
        if (!file.branch().at(common).equals(server.branch.at(common))) {
            return; // Its records do not continue those of this server.
        }
        if (file.upTo() > server.tail.end()) {
            extendWith(file);
        } else if (file.upTo() % SEGMENT != 0 && file.upTo() < server.end && !running.guards) {
            shortenTo(file.branch().lastRecordUpTo(file.upTo()));
        }
    }

    private void extendWith(SimArchive.Segment file) {
        if (server.validEnd() == server.end) {
            server.tail.extendTo(file.branch(), file.upTo());
            server.newestKnown = Math.max(server.newestKnown, file.branch().number);
        }
    }

    /// A real server keeps the commits that it has replayed until its next start, but it can neither send them nor be promoted.
    private void shortenTo(long record) {
        world.log("backend " + server.id + " restores a segment that ends with record " + record);
        if ((server.end - 1) / SEGMENT > record / SEGMENT) {
            server.invalidRecord = Math.min(server.invalidRecord, record + 1);
        } else {
            server.tail.extendTo(server.branch, record);
        }
        server.forgetWalAfter(record);
    }
}
