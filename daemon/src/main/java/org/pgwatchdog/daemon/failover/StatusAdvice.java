package org.pgwatchdog.daemon.failover;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.replication.advice.Obstacle;
import org.pgwatchdog.replication.report.RepairCommand;
import org.pgwatchdog.replication.rules.ClusterView;
import org.pgwatchdog.replication.rules.Forecast;
import org.pgwatchdog.replication.rules.MaintenanceMode;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Trouble;

/// Adapts the advice in a status to the state of the whole cluster, so that it names no command that would be refused.
///
/// @param recordedPrimary the primary according to the cluster record; negative if unknown
/// @param missingNodes the nodes that this node cannot reach
/// @param inMaintenance whether this node or the node of any backend is in maintenance mode
record StatusAdvice(
        List<Report> reports,
        ClusterView view,
        int recordedPrimary,
        List<NodeId> missingNodes,
        boolean inMaintenance) {

    /// A node without a leader knows of no primary, although the other nodes may have one.
    private boolean lacksPrimary() {
        return reports.stream()
                .filter(one -> !view.inTouch() || one.backend() == view.primary())
                .noneMatch(one -> one.is(Report.State.PRIMARY));
    }

    /// Why the cluster has no primary, and how to get one.
    ///
    /// @param ofLeader asks the leader for its reason; not called while the primary answers
    Optional<String> vacancy(Supplier<Optional<String>> ofLeader) {
        if (!lacksPrimary()) {
            return Optional.empty();
        }
        if (!view.inTouch()) {
            return Optional.of(
                    "none answers this node, and no standby can be promoted without a leader that has a quorum; check the network, and start"
                            + " pgwatchdog and Pgpool-II on "
                            + (missingNodes.isEmpty()
                                    ? "all nodes"
                                    : listOf("node", missingNodes)));
        }
        return ofLeader.get()
                .or(this::ownReason)
                .map(reason -> withAbsentServers(inMaintenance ? maintenanceAdvice() : reason));
    }

    /// The leader gives no reason during its first attempt, or if it is of an earlier release.
    private Optional<String> ownReason() {
        return Optional.of("the leader has not promoted a standby yet")
                .filter(_ -> view.primary() < 0);
    }

    private String withAbsentServers(String reason) {
        List<String> absent =
                reports.stream()
                        .filter(one -> one.is(Report.State.UNKNOWN) || one.is(Report.State.STOPPED))
                        .map(one ->
                                one.backend()
                                        + (one.backend() == recordedPrimary
                                                ? " (the last primary)"
                                                : ""))
                        .toList();
        return absent.isEmpty()
                ? reason
                : "if possible, start " + listOf("backend", absent) + "; " + reason;
    }

    /// The forecast, with a way out of maintenance mode that works now.
    Forecast adapt(Forecast forecast) {
        return inMaintenance ? forecast.blockedBy(maintenanceAdvice()) : forecast;
    }

    private String maintenanceAdvice() {
        String choice;
        if (!missingNodes.isEmpty()) {
            choice =
                    "start "
                            + listOf("node", missingNodes)
                            + ", or make sure that PostgreSQL is stopped there";
        } else if (MaintenanceMode.objectionToEnding(reports).isPresent()) {
            choice =
                    "have exactly one backend run as the primary, or leave the choice to the cluster";
        } else {
            return Obstacle.MAINTENANCE.text();
        }
        return Obstacle.MAINTENANCE.cause()
                + "; to end it, first "
                + choice
                + " and run: pgwatchdog maintenance off --force";
    }

    /// The report, with a note if its remedy needs a primary.
    Report adapt(Report report) {
        Trouble trouble = report.trouble();
        return RepairCommand.needsPrimary(trouble.code()) && lacksPrimary()
                ? report.with(
                        new Trouble(
                                trouble.code(),
                                trouble.cause(),
                                trouble.remedy()
                                        + " (this command must wait until the cluster has a primary)"))
                : report;
    }

    private static String listOf(String noun, List<?> items) {
        return items.stream().map(item -> noun + " " + item).collect(Collectors.joining(" and "));
    }
}
