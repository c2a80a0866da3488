package org.pgwatchdog.simulator.replication;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.database.timeline.WalContents;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.SynchronousMode;
import org.pgwatchdog.simulator.replication.Operation.Kind;

/// The simulated side of a conformance test. It also chooses the random operations, because it knows which ones are possible.
final class ModelServers implements ComparedServers {
    /// With more commits, the WAL segments of the two sides would end at different places.
    private static final int COMMITS_MAX = 10;

    private final World world;
    private final List<WalPosition> commits = new ArrayList<>();

    private boolean panicked;

    ModelServers(long seed) {
        world =
                new World(
                        seed,
                        Mutant.NONE,
                        _ ->
                                new Plan(
                                        3,
                                        1,
                                        true,
                                        List.of(0, 1, 2),
                                        false,
                                        false,
                                        true,
                                        -1,
                                        SynchronousMode.OFF,
                                        false));
        // The real servers run too briefly for a restartpoint.
        world.recoversSlowlyUntil = Long.MAX_VALUE;
        server(1).standby = true;
        server(2).standby = true;
        world.databases.forEach(one -> one.restoreCommand.guard());
        Operation.parse("FOLLOW 1, FOLLOW 2, SWITCH_WAL 0, COMMIT 0").forEach(this::apply);
    }

    private SimPostgres server(int id) {
        return world.databases.get(id);
    }

    private Optional<SimPostgres> primary() {
        return world.databases.stream().filter(SimPostgres::isPrimary).findFirst();
    }

    /// Applies an operation, and lets the servers settle.
    void apply(Operation operation) {
        SimPostgres server = server(operation.server());
        switch (operation.kind()) {
            case COMMIT -> {
                server.write(1);
                commits.add(server.branch.positionOf(server.end));
            }
            case SWITCH_WAL -> server.switchWal();
            case CRASH -> server.crash();
            case RESTART -> restart(server, SimPostgres.NEVER);
            case RESTART_WITH_TARGET -> restart(server, nextCommit(server).orElseThrow());
            case PAUSE -> server.paused = true;
            case RESUME -> server.resumeReplay();
            case DAMAGE -> server.invalidRecord = nextCommit(server).orElseThrow();
            case CUT_OFF -> server.configureSource(Report.Receiver.NOBODY, false);
            case FOLLOW -> server.configureSource(primary().orElseThrow().id, false);
            case PROMOTE -> server.promote();
            case BREAK_ARCHIVE -> world.archiveFailsUntil = Long.MAX_VALUE;
            case RESET_ALL -> server.resetAll();
            case RELOAD -> server.reload();
            case START -> server.start(true);
            case CRASH_WITHIN_RECORD -> {
                server.tail.begin(1);
                settle();
                server.crash();
            }
            case WRITE_NEXT_SEGMENT -> {
                server.switchWal();
                server.writeOtherRecord();
            }
            case TRUNCATE -> {
                boolean _ =
                        new SimFiles(server).stopAndTruncate(server.branch.positionOf(server.end));
                server.start(true);
            }
            case HOLD -> new SimFiles(server).holdStreaming();
            case ARCHIVE -> archive(server);
            case SUSPEND_ARCHIVE -> {
                server.restoreCommand.suspend(true);
                server.reload();
            }
            case OPEN_SUBTRANSACTIONS -> {
                server.branch.openSubtransactions(server.end);
                world.databases.forEach(SimPostgres::writeCheckpoint);
            }
            case END_SUBTRANSACTIONS -> server.endSubtransactions();
        }
        settle();
    }

    /// A PANIC is only a state to compare here.
    private void settle() {
        for (int tick = 0; tick < 200; tick++) {
            world.cluster.runUntil(world.now() + 100);
            try {
                world.databases.forEach(SimPostgres::tick);
            } catch (Checker.Complaint complaint) {
                if (!complaint.getMessage().startsWith(Checker.PANIC)) {
                    throw complaint;
                }
                panicked = true;
            }
        }
    }

    private void archive(SimPostgres server) {
        long commit = commits.getLast().offset() / Branch.RECORD_BYTES;
        long endOfSegment = Math.ceilDiv(commit, Branch.SEGMENT) * Branch.SEGMENT;
        world.archive.store(server.branch, Math.min(server.end, endOfSegment));
    }

    private static void restart(SimPostgres server, long target) {
        server.crash();
        server.recoveryTarget = target;
        server.start(true);
    }

    /// The next commit that a standby has to replay, if it has that commit or will receive it.
    private OptionalLong nextCommit(SimPostgres server) {
        SimPostgres wal = primary().filter(it -> it.has(server.branch, server.end)).orElse(server);
        return LongStream.rangeClosed(server.replayed + 1, wal.end)
                .filter(wal.branch::isCommit)
                .findFirst();
    }

    /// The index in [#commits] of the commit that an operation on this standby refers to; negative if there is none.
    int nextCommitIndex(int id) {
        SimPostgres server = server(id);
        Branch branch =
                primary().filter(it -> it.has(server.branch, server.end)).orElse(server).branch;
        return nextCommit(server).stream()
                .mapToInt(record -> commits.indexOf(branch.positionOf(record)))
                .findFirst()
                .orElse(-1);
    }

    /// Chooses an operation that is possible now, if there is one.
    Optional<Operation> draw() {
        List<Operation> possible =
                Stream.concat(
                                Stream.of(Kind.values()),
                                Collections.nCopies(4, Kind.COMMIT).stream())
                        .flatMap(kind ->
                                world.databases.stream()
                                        .filter(one -> isPossible(kind, one))
                                        .map(one -> new Operation(kind, one.id)))
                        .toList();
        return possible.isEmpty() ? Optional.empty() : Optional.of(world.chance.pick(possible));
    }

    /// The LSNs at which later timelines, whose history files this standby can read, have left its timeline.
    private LongStream switchPoints(SimPostgres server) {
        return world.databases.stream()
                .map(one -> one.branch)
                .filter(one -> one.number <= server.newestKnown || world.archived.contains(one))
                .flatMap(one -> one.ends().stream())
                .filter(end -> end.timeline() == server.branch.number)
                .mapToLong(WalPosition::offset);
    }

    /// The model has no recovery target timeline, so it cannot show a restart beyond a switch point, or a promotion before one.
    /// `DivergedRestartTest` and `LostSuccessorTest` run pgwatchdog on real servers in these states.
    private boolean isPossible(Kind kind, SimPostgres server) {
        boolean standby = server.runs() && server.standby;
        boolean atTarget = server.replayed >= server.recoveryTarget;
        boolean intact = server.validEnd() == server.end;
        boolean restartable =
                standby
                        && switchPoints(server)
                                .allMatch(it -> it >= server.end * Branch.RECORD_BYTES);
        boolean promotable =
                primary().isEmpty()
                        && switchPoints(server)
                                .allMatch(it -> it <= server.replayed * Branch.RECORD_BYTES);
        return switch (kind) {
            case COMMIT ->
                    server.isPrimary()
                            && commits.size() < COMMITS_MAX
                            && commits.stream()
                                    .noneMatch(it ->
                                            it.timeline() == server.branch.number
                                                    && world.checker.promotions() > 1);
            case SWITCH_WAL, BREAK_ARCHIVE, RESET_ALL, RELOAD -> server.isPrimary();
            case CRASH -> server.isPrimary() && world.checker.promotions() < 2;
            case RESTART -> restartable;
            case RESTART_WITH_TARGET -> restartable && intact && nextCommit(server).isPresent();
            case PAUSE -> standby && server.streams() && !server.paused && !atTarget;
            case RESUME -> standby && (atTarget ? promotable : server.paused);
            case DAMAGE ->
                    standby
                            && server.paused
                            && intact
                            && nextCommit(server).orElse(SimPostgres.NEVER) <= server.end;
            case CUT_OFF -> standby && server.source >= 0;
            case FOLLOW -> standby && primary().filter(it -> it.id != server.source).isPresent();
            case PROMOTE -> standby && promotable;
            case START,
                    CRASH_WITHIN_RECORD,
                    WRITE_NEXT_SEGMENT,
                    TRUNCATE,
                    HOLD,
                    ARCHIVE,
                    SUSPEND_ARCHIVE,
                    OPEN_SUBTRANSACTIONS,
                    END_SUBTRANSACTIONS ->
                    false;
        };
    }

    @Override
    public List<WalPosition> commits() {
        return commits;
    }

    @Override
    public boolean hasPanicked() {
        return panicked;
    }

    @Override
    public Report report(int id) {
        return server(id).answer();
    }

    @Override
    public WalContents walContents(int id) {
        return new SimFiles(server(id));
    }

    @Override
    public long waitingCommits(int id) {
        SimPostgres server = server(id);
        long acknowledged = Math.max(server.branch.fork, server.synchronous.acknowledged());
        return LongStream.rangeClosed(acknowledged + 1, server.end)
                .filter(server.branch::isCommit)
                .count();
    }
}
