package org.pgwatchdog.replication;

import java.util.List;
import java.util.Optional;
import org.pgwatchdog.database.StoredWal;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.replication.rules.ClusterRecord;
import org.pgwatchdog.replication.rules.Details;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Rollback;
import org.pgwatchdog.replication.rules.SynchronousMode;
import org.pgwatchdog.replication.rules.SynchronousStandbys;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.replication.rules.WalHistory;

/// Decides whether the files of a server may be destroyed, and whether new files can follow the primary. Does no I/O.
final class RebuildRules {
    private RebuildRules() {}

    /// The report of a stopped server with these files.
    static Report ofFiles(int backend, String systemId, StoredWal wal) {
        return new Report(
                backend,
                Report.State.STOPPED,
                systemId,
                wal.end(),
                Report.Server.UNKNOWN,
                Trouble.NONE,
                Details.NONE.withHistory(wal.history()));
    }

    /// Whether a server has no usable database. A rewind saves the diverged WAL before it can damage one.
    static boolean hasNoDatabase(Report own) {
        return own.is(Report.State.EMPTY) || own.is(Report.State.DAMAGED);
    }

    /// Why a server may have commits that no other server has; empty if the primary has all of them.
    ///
    /// @param primary a report that is newer than the other two arguments
    static Optional<String> uniqueCommits(ClusterRecord record, Report own, Report primary) {
        if (hasNoDatabase(own)) {
            return Optional.empty();
        }
        if (own.systemId().isEmpty() || own.timeline() == 0) {
            return Optional.of("its files cannot be compared with the primary's");
        }
        if (!own.systemId().equals(primary.systemId())) {
            return Optional.of("its system identifier differs from the primary's");
        }
        if (isForked(record, own, primary)) {
            return Optional.of("it and the primary may have different WAL at the same positions");
        }
        return primary.hasAllOf(own)
                ? Optional.empty()
                : Optional.of(
                        "it has WAL up to " + own.position() + " that the primary never received");
    }

    /// Whether the LSNs of the two servers say nothing about what they have in common.
    static boolean isForked(ClusterRecord record, Report own, Report primary) {
        return record.forked().contains(primary.backend())
                || (record.forked().contains(own.backend())
                        && !Rollback.ofStandby(record, own, primary).isNone());
    }

    /// The position after which the primary may lack the WAL of a server of the same database.
    static WalPosition divergence(
            ClusterRecord record, Report own, Report primary, WalHistory history) {
        long offset = isForked(record, own, primary) ? 0 : history.divergenceOf(own, primary);
        long timeline =
                own.details().history().stream()
                        .filter(end -> end.offset() >= offset)
                        .mapToLong(WalPosition::timeline)
                        .findFirst()
                        .orElse(own.timeline());
        return new WalPosition(timeline, offset);
    }

    /// Whether the primary's commits would wait for as long as this standby is stopped.
    ///
    /// @param others the `application_name` of each other standby that streams from the primary
    static boolean blocksCommits(
            SynchronousMode mode, Report primary, String name, List<String> others) {
        SynchronousStandbys setting = SynchronousStandbys.of(primary.server().synchronousNames());
        long confirming = others.stream().filter(setting::includes).count();
        return setting.includes(name)
                && switch (mode) {
                    case ON -> false;
                    case STRICT -> confirming == 0;
                    case OFF -> confirming < setting.count();
                };
    }

    /// Whether a failover of this primary would not rely on the backend for any acknowledged commit.
    static boolean isReleased(ClusterRecord record, int backend, int primary) {
        return !record.isUnknown()
                && (!record.isInUse()
                        || (record.primary() == primary
                                && !record.standbys().contains(backend)
                                && !record.replaced().contains(backend)));
    }

    /// Why a backup cannot become a standby of the primary; empty if it can.
    static Optional<String> mismatch(Report backup, Report primary, WalHistory history) {
        if (!backup.systemId().equals(primary.systemId())) {
            return Optional.of(
                    "the backup has the system identifier %s, but the primary has %s"
                            .formatted(backup.systemId(), primary.systemId()));
        }
        // A backup may lack its history file, and two timelines can have the same number.
        boolean precedesItsTimeline =
                history.ends().stream()
                        .anyMatch(end ->
                                end.timeline() < backup.timeline()
                                        && end.offset() > backup.position().offset());
        return !precedesItsTimeline
                        && primary.with(primary.details().withHistory(history.ends()))
                                .hasAllOf(backup)
                ? Optional.empty()
                : Optional.of(
                        "the backup is at %s (timeline:LSN), which is not in the history of the primary at %s"
                                .formatted(backup.position(), primary.position()));
    }
}
