package org.pgwatchdog.replication.rules;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.replication.rules.Report.State;
import org.pgwatchdog.replication.rules.Succession.Step;

/// What the cluster may do in maintenance mode: it attaches and detaches backends, and changes no server.
///
/// A host in this mode does not fence its primary. So the mode applies to the whole cluster as soon as one node reports it.
public final class MaintenanceMode {
    /// Why no failover and no switchover takes place.
    public static final String OBSTACLE =
            "maintenance mode is on; to end it, run: pgwatchdog maintenance off";

    private MaintenanceMode() {}

    /// Whether the node of any of these servers is in maintenance mode.
    public static boolean isReported(Collection<Report> reports) {
        return reports.stream().anyMatch(one -> one.has(Details.Flag.MAINTENANCE));
    }

    /// Returns the step that replaces a failover, if any. The last primary is attached when it runs again. No other server is
    /// attached as the primary.
    ///
    /// For example, the operator stops the primary A and runs `initdb` on the host of B. B is now the only running
    /// primary, but it is empty. If it were attached, clients would write to a database that has none of the data of A
    /// and C.
    ///
    /// @param last the last primary; negative if it is unknown
    static Optional<Step> insteadOfFailover(
            ClusterView view, Collection<Report> reports, int last) {
        List<Integer> primaries = primaries(reports);
        if (primaries.size() == 1 && view.isAttached(primaries.getFirst())) {
            return Optional.of(new Step.Done(primaries.getFirst()));
        }
        return primaries.equals(List.of(last))
                ? Optional.of(new Step.Attach(last))
                : Optional.empty();
    }

    /// Returns a backend that an operator may have promoted in place of this one, which is not running and would start as a primary.
    /// Only for pgwatchdog's own modules.
    public static Optional<Integer> successorOf(
            Report own, Collection<Report> reports, ClusterRecord record) {
        if (!own.is(State.STOPPED) && !own.is(State.CRASHED_PRIMARY) && !own.is(State.UNKNOWN)) {
            return Optional.empty();
        }
        return reports.stream()
                .filter(one -> one.backend() != own.backend())
                .filter(one ->
                        one.is(State.PRIMARY)
                                || one.is(State.PROMOTING)
                                || hasLaterTimeline(one, own))
                .map(Report::backend)
                .findFirst()
                .or(() ->
                        Optional.of(record.primary())
                                .filter(id -> record.isInUse() && id != own.backend()));
    }

    /// The timelines of another database, such as the one before a major upgrade, show nothing.
    private static boolean hasLaterTimeline(Report one, Report own) {
        return own.timeline() > 0
                && one.timeline() > own.timeline()
                && one.systemId().equals(own.systemId());
    }

    /// Why the mode should not end now; empty if exactly one server runs as a primary.
    public static Optional<String> objectionToEnding(Collection<Report> reports) {
        List<Integer> primaries = primaries(reports);
        if (primaries.isEmpty()) {
            return Optional.of(
                    "no backend runs as a primary. Start the primary, or add --force to let the cluster choose one");
        }
        return primaries.size() == 1
                ? Optional.empty()
                : Optional.of(
                        "backends "
                                + primaries
                                + " run as primaries. Stop all but one of them, or add --force");
    }

    /// Why the cluster would stop a server that the operator has made the primary; empty if there is no such server. Only for pgwatchdog's
    /// own modules.
    ///
    /// @param record a version that is older than the reports
    public static Optional<String> objectionToNewPrimary(
            ClusterRecord record, Collection<Report> reports) {
        return reports.stream()
                .filter(one -> one.is(State.PRIMARY) && one.backend() != record.primary())
                .filter(one -> record.isInUse() && !record.bound().isReachedBy(one))
                .findFirst()
                .map(one -> whyRejected(record, one));
    }

    private static String whyRejected(ClusterRecord record, Report primary) {
        String text =
                primary.systemId().equals(record.bound().systemId())
                        ? "backend %1$d lacks WAL of the last primary, backend %2$d, so it would be stopped and rewound. To accept that, add --force"
                        : "backend %1$d has another system identifier than the last primary, backend %2$d, so it would be stopped. To continue with its database, repeat this command with --force, and then run: pgwatchdog database promote --force --to %1$d";
        return text.formatted(primary.backend(), record.primary());
    }

    private static List<Integer> primaries(Collection<Report> reports) {
        return reports.stream().filter(one -> one.is(State.PRIMARY)).map(Report::backend).toList();
    }

    /// Whether [Upkeep] may take this step without a command from an operator.
    static boolean permits(Upkeep.Step step) {
        return step == Upkeep.Step.ATTACH || step == Upkeep.Step.DETACH;
    }
}
