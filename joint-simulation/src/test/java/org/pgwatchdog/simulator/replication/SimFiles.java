package org.pgwatchdog.simulator.replication;

import static org.pgwatchdog.simulator.replication.Branch.RECORD_BYTES;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.pgwatchdog.database.ControlFile;
import org.pgwatchdog.database.DataDirectory;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.database.StoredWal;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.database.control.ServerFiles;
import org.pgwatchdog.database.timeline.TimelineFiles;
import org.pgwatchdog.database.timeline.WalContents;

/// What the data directory of a [SimPostgres] shows. The model keeps no recovery target timeline, so it never has the partial first
/// segments and unreachable timelines that [TimelineFiles] repairs.
record SimFiles(SimPostgres server) implements ServerFiles, WalContents, TimelineFiles {
    private static final Path PATH = Path.of("/simulated");

    /// Values of `DBState`.
    private static final int SHUT_DOWN = 1;

    private static final int IN_PRODUCTION = 6;

    LocalServer.Condition condition() {
        var control =
                new ControlFile(
                        SimPostgres.SYSTEM_ID,
                        server.phase == SimPostgres.Phase.STOPPED ? SHUT_DOWN : IN_PRODUCTION,
                        server.branch.positionOf(server.checkpoint));
        return new LocalServer.Condition(
                role(),
                Optional.of(control),
                newest(),
                server.standby,
                server.damaged,
                false,
                server.diskFull ? 0 : 1L << 40);
    }

    StoredWal storedWal() {
        return new StoredWal(
                server.branch.positionOf(server.end),
                server.branch.ends(),
                server.isolated || !server.standby);
    }

    @Override
    public Path path() {
        return PATH;
    }

    @Override
    public int version() {
        return SimPostgres.VERSION;
    }

    @Override
    public DataDirectory.Role role() {
        if (!server.runs()) {
            return DataDirectory.Role.STOPPED;
        }
        return server.standby ? DataDirectory.Role.STANDBY : DataDirectory.Role.PRIMARY;
    }

    @Override
    public Extent afterReplay(WalPosition replayed, long received) {
        return extent(server.invalidRecord == replayed.offset() / RECORD_BYTES + 1);
    }

    @Override
    public Optional<Extent> near(WalPosition estimate) {
        return Optional.of(extent(false));
    }

    private Extent extent(boolean damaged) {
        return new Extent(
                server.branch.positionOf(server.end),
                server.branch.ends(),
                damaged,
                server.tail.isSplit());
    }

    @Override
    public boolean isIntact(long replayed, WalPosition to) {
        return to.offset() <= server.validEnd() * RECORD_BYTES;
    }

    @Override
    public boolean mayHaveCommit(long from, WalPosition to, Instant since) {
        return !Instant.ofEpochMilli(server.branch.writtenAt).isBefore(since)
                && LongStream.rangeClosed(from / RECORD_BYTES + 1, to.offset() / RECORD_BYTES)
                        .anyMatch(server.branch::isCommit);
    }

    @Override
    public Optional<Instant> lastCommit(WalPosition end) {
        return Optional.of(Instant.ofEpochMilli(server.branch.writtenAt));
    }

    /// The branch on which a record was written stands for its contents.
    @Override
    public OptionalLong checksum(WalPosition end) {
        long record = end.offset() / RECORD_BYTES;
        return record < server.oldest
                ? OptionalLong.empty()
                : OptionalLong.of(server.host.world().checker.indexOf(server.branch.at(record)));
    }

    @Override
    public int newest() {
        return server.newestKnown;
    }

    @Override
    public boolean hasHistory(long timeline) {
        return timeline <= newest();
    }

    @Override
    public OptionalLong newestInArchive(long timeline) {
        return OptionalLong.of(
                server.host.world().archived.stream()
                        .mapToLong(one -> one.number)
                        .reduce(timeline, Math::max));
    }

    @Override
    public SortedMap<Long, List<WalPosition>> continuing(WalPosition position) {
        return new TreeMap<>();
    }

    @Override
    public boolean completeFirstSegments() {
        return false;
    }

    @Override
    public void createFirstSegment(long timeline, List<WalPosition> history) {
        throw notSimulated();
    }

    @Override
    public void restoreRenamedSegments(List<WalPosition> history) {
        // A simulated promotion renames no segment.
    }

    @Override
    public void holdStreaming() {
        server.holdStreaming();
        server.reload();
    }

    @Override
    public boolean stopAndTruncate(WalPosition end) {
        server.stop();
        server.awaitsRestart = true;
        SimProcess.caller().ifPresent(daemon -> daemon.spend(100, 1300));
        boolean endsThere = !server.runs() && server.branch.positionOf(server.end).equals(end);
        if (endsThere) {
            server.tail.remove();
        }
        return endsThere;
    }

    @Override
    public void restartOn(long timeline) {
        throw notSimulated();
    }

    @Override
    public void restartWithout(Map<Long, List<WalPosition>> timelines) {
        throw notSimulated();
    }

    private static IllegalStateException notSimulated() {
        return new IllegalStateException("the server knows no later timeline");
    }
}
