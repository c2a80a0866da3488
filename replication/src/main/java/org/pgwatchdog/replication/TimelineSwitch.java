package org.pgwatchdog.replication;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.pgwatchdog.database.Upstream;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.database.control.ServerControl;
import org.pgwatchdog.database.timeline.TimelineFiles;
import org.pgwatchdog.replication.report.ReplayTime;
import org.pgwatchdog.replication.report.WalEnd;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.replication.step.StepFailure;
import org.pgwatchdog.session.SessionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Repairs a standby of this host whose switch to a new timeline was interrupted, usually by the loss of the new primary.
///
/// PostgreSQL makes a timeline its recovery target as soon as it has the history file, and keeps that target until it is
/// restarted. It assumes that it will receive the WAL of that timeline. One thread uses an instance.
final class TimelineSwitch {
    private static final Logger LOG = LoggerFactory.getLogger(TimelineSwitch.class);

    private final ManagedServer database;

    /// The timeline of the primary for which the standby was last restarted. A second restart would not help.
    private long restartedFor;

    /// The server's state when [#repairFiles] last succeeded.
    private Report.State checkedIn = Report.State.UNKNOWN;

    /// The timeline for which [#supplyEarlierTimelines] last succeeded.
    private long suppliedFor;

    TimelineSwitch(ManagedServer database) {
        this.database = database;
    }

    /// Completes a partly received segment, with which the standby could not start. The files are read once in each state
    /// of the server, and after that only while it knows a later timeline. A primary gets the files that its standbys will request.
    void repairFiles(Report own) {
        boolean receivesNothing =
                own.is(Report.State.CRASHED_STANDBY)
                        || own.is(Report.State.STARTING)
                        || (own.is(Report.State.STANDBY) && !own.receiver().streams());
        try {
            if (receivesNothing
                    && database.local().isPresent()
                    && (own.state() != checkedIn || files().hasHistory(own.timeline() + 1))) {
                completeFirstSegments();
            }
            if (own.is(Report.State.PRIMARY) && database.local().isPresent()) {
                supplyEarlierTimelines(own);
            }
            checkedIn = own.state();
        } catch (StepFailure | IOException e) {
            LOG.debug("could not check the WAL segments of backend {}", own.backend(), e);
        }
    }

    /// A WAL receiver fails unless the primary has a history file for every ID up to its own. PostgreSQL keeps none for the IDs that it has
    /// skipped because the archive has them, and a standby does not read the archive until it has reached the new timeline. It also
    /// fails if a promotion has renamed a segment that it needs.
    private void supplyEarlierTimelines(Report primary) throws StepFailure, IOException {
        List<WalPosition> history = primary.details().history();
        long skipped = primary.timeline() - 1;
        if (suppliedFor != primary.timeline() && !history.isEmpty()) {
            if (history.getLast().timeline() < skipped) {
                database.server().reserveTimelines(history.getLast().timeline(), skipped);
            }
            files().restoreRenamedSegments(history);
            suppliedFor = primary.timeline();
        }
    }

    private void completeFirstSegments() throws StepFailure, IOException {
        if (files().completeFirstSegments()) {
            LOG.info(
                    "backend {} had received only a part of the first WAL segment of a new timeline;"
                            + " the WAL before the switch point was copied from the previous timeline",
                    database.member().backend());
        }
    }

    /// Prepares a standby that has replayed all of its WAL for its promotion, which derives the new timeline from the recovery target.
    ///
    /// If the standby is at the target's switch point, the target becomes an empty ancestor, whose segment lagging standbys will
    /// request. At any other position, the new history would claim WAL that the server lacks, and mislead `pg_rewind`. A standby can have a
    /// target whose switch point it has passed, if it was started with the history file. SQL does not show the target.
    ///
    /// @throws StepFailure if the standby had to be restarted, so that the servers must be compared again
    void preparePromotion(Report before) throws StepFailure, IOException, SessionException {
        if (descendantsOf(before.timeline()).isEmpty() || hasFixedTarget()) {
            return;
        }
        WalPosition end = replayed(database.session().freshReport());
        completeFirstSegments();
        for (Map.Entry<Long, List<WalPosition>> later : descendantsOf(end.timeline()).entrySet()) {
            if (!beginsAt(later.getValue(), end)) {
                files().restartOn(end.timeline());
                throw restarted(before, later.getKey());
            }
            files().createFirstSegment(later.getKey(), later.getValue());
        }
    }

    /// The same for a standby that accepts no connections. Its recovery target is unknown, so it is restarted without the later timelines.
    void preparePromotionWithoutSql(Report before) throws StepFailure, IOException {
        WalPosition end = WalEnd.of(before);
        SortedMap<Long, List<WalPosition>> later = descendantsOf(end.timeline());
        if (later.values().stream().anyMatch(history -> !beginsAt(history, end))) {
            files().restartWithout(later);
            throw restarted(before, later.lastKey());
        }
        completeFirstSegments();
        for (Map.Entry<Long, List<WalPosition>> timeline : later.entrySet()) {
            files().createFirstSegment(timeline.getKey(), timeline.getValue());
        }
    }

    private static StepFailure restarted(Report standby, long timeline) {
        return StepFailure.of(
                "backend %d was restarted, because its WAL does not end where timeline %d begins"
                        .formatted(standby.backend(), timeline));
    }

    private SortedMap<Long, List<WalPosition>> descendantsOf(long timeline)
            throws StepFailure, IOException {
        return files().continuing(new WalPosition(timeline, 0));
    }

    /// Whether the timeline with this history follows directly on the WAL up to this position.
    private static boolean beginsAt(List<WalPosition> history, WalPosition end) {
        return history.contains(end) && history.getLast().offset() == end.offset();
    }

    /// Restarts a standby without the split record at which the primary's timeline has branched off, and points it at that primary. Its
    /// startup process would otherwise go on waiting for the rest of the record.
    ///
    /// @return false if it is too early for that
    boolean restartWithoutRecord(WalPosition switchPoint, Upstream upstream)
            throws StepFailure, IOException {
        ServerControl server = database.server();
        if (server.isIsolated() && !server.acceptsPromotion()) {
            return false; // A former primary would have to begin its crash recovery again.
        }
        boolean removed = files().stopAndTruncate(switchPoint);
        if (removed) {
            database.forgetCutOff();
            database.promotion().clear();
            boolean _ = server.receiveFrom(upstream);
            // The archive may have the same part of the record.
            server.suspendArchiveAccess();
        }
        server.start(false);
        if (!removed) {
            throw StepFailure.of(
                    "its WAL no longer ends at "
                            + switchPoint
                            + ", so it is compared with the primary again");
        }
        return true;
    }

    /// Restarts a standby whose recovery target keeps it from following this primary. It must have the primary's history file first,
    /// or it could find the same target in the archive again.
    ///
    /// @return whether it was restarted
    boolean redirect(Report own, Report primary) throws StepFailure, IOException, SessionException {
        if (database.local().isEmpty()
                || !own.is(Report.State.STANDBY)
                || own.receiver().streams()
                || ReplayTime.isAdvancing(own)
                || own.details().warning(Trouble.Code.CONFIGURATION_ERROR).isPresent()
                || own.timeline() >= primary.timeline()
                || primary.details().history().isEmpty()
                || restartedFor == primary.timeline()
                || files().newest() < primary.timeline()) {
            return false;
        }
        SortedMap<Long, List<WalPosition>> abandoned = files().continuing(replayed(own));
        abandoned.entrySet().removeIf(it -> leadsTo(primary, it.getKey(), it.getValue().getLast()));
        if (abandoned.isEmpty() && !hasFixedTarget()) {
            return false;
        }
        restartedFor = primary.timeline();
        files().restartWithout(abandoned);
        return true;
    }

    /// Whether the timeline with this ID and this switch point is the primary's or one of its ancestors.
    private static boolean leadsTo(Report primary, long timeline, WalPosition switchPoint) {
        List<WalPosition> history = primary.details().history();
        int next = history.indexOf(switchPoint) + 1;
        return next > 0
                && timeline
                        == (next < history.size() ? history.get(next) : primary.position())
                                .timeline();
    }

    private boolean hasFixedTarget() throws SessionException {
        return !database.session().setting("recovery_target_timeline").equals("latest");
    }

    private static WalPosition replayed(Report standby) {
        return new WalPosition(standby.timeline(), standby.server().replayed());
    }

    private TimelineFiles files() throws StepFailure {
        return database.server().timelineFiles();
    }
}
