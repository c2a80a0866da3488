package org.pgwatchdog.replication.membership;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pgwatchdog.replication.report.WalEnd;
import org.pgwatchdog.replication.rules.ClusterRecord;
import org.pgwatchdog.replication.rules.Details;
import org.pgwatchdog.replication.rules.FailoverLimits;
import org.pgwatchdog.replication.rules.Fitness;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Trouble;

/// Determines the server on which a forced change would continue, and what speaks against that. Pure.
///
/// @param record the latest version that the survivors know
/// @param servers the reports of all members at all sites, whether they have answered or not
/// @param configured the limits in this host's files
public record ForcedPlan(
        Members members,
        ClusterRecord record,
        List<Integer> kept,
        List<Report> servers,
        FailoverLimits configured) {
    private static final Comparator<Report> BY_WAL =
            Comparator.comparingLong(Report::timeline)
                    .thenComparingLong(one -> one.position().offset());

    /// The recorded primary if it is kept, and otherwise the kept server with the most WAL. Empty if none can become the primary.
    public Optional<Report> survivor() {
        List<Report> usable = keptServers().filter(one -> whyUnusable(one).isEmpty()).toList();
        return usable.stream()
                .filter(this::isRecorded)
                .findFirst()
                .or(() -> usable.stream().max(BY_WAL));
    }

    /// Whether the recorded primary keeps its role.
    public boolean keepsPrimary() {
        return survivor().filter(this::isRecorded).isPresent();
    }

    /// The survivor's timeline; zero if there is none.
    public long timeline() {
        return survivor().map(this::timelineOf).orElse(0L);
    }

    /// The first objection that the operator has not overridden, with its remedy.
    public Optional<String> refusal(Set<Objection> overridden) {
        return runningPrimary()
                .filter(_ -> !overridden.contains(Objection.RUNNING_PRIMARY))
                .or(() -> noDatabase().filter(_ -> !overridden.contains(Objection.NO_DATABASE)))
                .or(() ->
                        newerWal()
                                .or(this::abandonedTimeline)
                                .filter(_ -> !overridden.contains(Objection.NEWER_WAL)));
    }

    private Stream<Report> keptServers() {
        return servers.stream().filter(one -> kept.contains(one.backend()));
    }

    private Stream<Report> otherServers() {
        return servers.stream()
                .filter(one -> !kept.contains(one.backend()) && !hasOtherDatabase(one));
    }

    private boolean isRecorded(Report server) {
        return server.backend() == record.primary();
    }

    /// A suspended primary does not answer.
    private long timelineOf(Report server) {
        return server.timeline() > 0 ? server.timeline() : record.timeline();
    }

    private boolean hasOtherDatabase(Report server) {
        String systemId = record.bound().systemId();
        return !systemId.isEmpty()
                && !server.systemId().isEmpty()
                && !systemId.equals(server.systemId());
    }

    private Optional<String> whyUnusable(Report server) {
        String reason =
                switch (server.state()) {
                    case EMPTY -> "has an empty data directory";
                    case AWAITS_COPY, REPAIRING, DAMAGED -> "has no complete database";
                    case STOPPED -> isRecorded(server) ? "" : "has been shut down";
                    case UNKNOWN -> isRecorded(server) ? "" : "does not answer";
                    case PRIMARY, STANDBY, PROMOTING, STARTING, CRASHED_PRIMARY, CRASHED_STANDBY ->
                            "";
                };
        if (!reason.isEmpty()) {
            return Optional.of(reason);
        }
        if (hasOtherDatabase(server)) {
            return Optional.of("has another database than the cluster");
        }
        if (isRecorded(server) || server.has(Details.Flag.ISOLATED)) {
            return Optional.empty();
        }
        if (!configured.isEligible(server.backend())) {
            return Optional.of("has a backend_failover_priority of 0");
        }
        return Optional.of(server.trouble())
                .filter(Fitness::preventsPromotion)
                .map(it -> "cannot be promoted: " + it.cause());
    }

    private Optional<String> runningPrimary() {
        return otherServers()
                .filter(one -> one.is(Report.State.PRIMARY))
                .findFirst()
                .map(one ->
                        "backend "
                                + one.backend()
                                + " still answers as a primary, and a second primary would lose the commits of one of them."
                                + " Start pgwatchdog on its host, or stop that server"
                                + Objection.RUNNING_PRIMARY.toOverride("continue beside it"));
    }

    private Optional<String> noDatabase() {
        if (survivor().isPresent()) {
            return Optional.empty();
        }
        return Optional.of(
                "no host that is kept has a server that could be the primary ("
                        + keptServers()
                                .map(one ->
                                        "backend "
                                                + one.backend()
                                                + " "
                                                + whyUnusable(one).orElseThrow())
                                .collect(Collectors.joining("; "))
                        + "). Correct that, or continue on a host that has the data"
                        + Objection.NO_DATABASE.toOverride(
                                "provide a primary yourself, for example from a backup"));
    }

    private Optional<String> newerWal() {
        Optional<Report> survivor = survivor();
        return otherServers()
                .filter(other -> survivor.filter(it -> hasMore(other, it)).isPresent())
                .max(BY_WAL)
                .map(other ->
                        "backend "
                                + other.backend()
                                + " answers, and has WAL up to "
                                + other.position()
                                + " that the hosts that are kept lack. "
                                + wayToKeep(other.backend())
                                + Objection.NEWER_WAL.toOverride("accept the loss of that WAL"));
    }

    /// A host that an earlier change has declared lost can have a higher timeline than the cluster, and would then be promoted.
    private Optional<String> abandonedTimeline() {
        return survivor()
                .filter(one -> !isRecorded(one) && isLost(one))
                .flatMap(survivor ->
                        keptServers()
                                .filter(one ->
                                        !isLost(one)
                                                && one.timeline() > 0
                                                && one.timeline() < survivor.timeline()
                                                && !survivor.hasAllOf(one))
                                .max(BY_WAL)
                                .map(other ->
                                        "backend "
                                                + survivor.backend()
                                                + " would be promoted, but it has not followed the cluster since an earlier forced quorum, and lacks WAL of backend "
                                                + other.backend()
                                                + ". Stop pgwatchdog on its host, and do not keep that host"
                                                + Objection.NEWER_WAL.toOverride(
                                                        "accept the loss of that WAL")));
    }

    private boolean isLost(Report server) {
        return members.find(server.backend()).filter(one -> one.lostAt() > 0).isPresent();
    }

    /// A later timeline counts even if it has branched off before the survivor's end, because the survivor has then missed a failover.
    private boolean hasMore(Report other, Report survivor) {
        Trouble.Code trouble = other.trouble().code();
        if (trouble == Trouble.Code.SECOND_PRIMARY || trouble == Trouble.Code.AHEAD_OF_PRIMARY) {
            return false;
        }
        boolean mayBeWriting =
                survivor.is(Report.State.PRIMARY) || survivor.is(Report.State.UNKNOWN);
        return other.timeline() > timelineOf(survivor)
                || (other.timeline() == timelineOf(survivor)
                        && !mayBeWriting
                        && keptServers()
                                .noneMatch(one ->
                                        one.hasAllOf(other) || WalEnd.hasRecordsOf(one, other)));
    }

    private String wayToKeep(int backend) {
        if (members.areAtOneSite(backend, kept.getFirst())) {
            return "Start pgwatchdog on its host, and keep that host too";
        }
        String site = members.siteOf(backend);
        return "To continue at site "
                + site
                + " instead, stop pgwatchdog at this site, and run there: pgwatchdog force-quorum --keep "
                + members.all().stream()
                        .filter(one ->
                                one.isAt(site)
                                        && servers.stream()
                                                .anyMatch(it ->
                                                        it.backend() == one.id()
                                                                && it.timeline() > 0))
                        .map(Member::host)
                        .collect(Collectors.joining(","));
    }
}
