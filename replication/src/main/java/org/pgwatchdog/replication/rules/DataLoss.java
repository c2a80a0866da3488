package org.pgwatchdog.replication.rules;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.replication.epoch.Epoch;
import org.pgwatchdog.replication.report.WalEnd;
import org.pgwatchdog.replication.rules.Details.Flag;
import org.pgwatchdog.replication.rules.Lineage.Relation;
import org.pgwatchdog.replication.rules.Report.State;

/// Determines what would be lost if the cluster continued from the most advanced standby.
///
/// There are two separate questions: how much WAL is known to be missing ([#bytes]), and whether a synchronously
/// acknowledged commit may be missing ([#missingCommit]). For example, the primary A fails, B responds, and C does not.
/// B may have all WAL that A was last known to have, and yet C alone may have confirmed a later commit.
///
/// @param names the `application_name` of each backend
/// @param standbys the servers whose positions are final, because they no longer receive WAL
/// @param unknown the other servers that may have WAL which the standbys lack
/// @param furthest the most advanced of the standbys
/// @param record the cluster record, which may not be in use
/// @param epoch the epoch of that record
/// @param compared the backends that are known to have no commit that `furthest` lacks
record DataLoss(
        Map<Integer, String> names,
        Succession.Wish wish,
        List<Report> standbys,
        List<Report> unknown,
        Report furthest,
        ClusterRecord record,
        Epoch epoch,
        Set<Integer> compared) {
    /// The largest amount of WAL, in bytes, by which any server is known to have been ahead of the standbys.
    long bytes() {
        Stream<Report> last =
                Stream.of(wish.lastPrimary())
                        .filter(one -> isLost(one) && standbys.stream().noneMatch(this::isLost));
        return Stream.concat(last, unknown.stream()).mapToLong(this::bytesOnlyOn).max().orElse(0);
    }

    /// How many bytes of the cluster's WAL this server has that the most advanced standby lacks.
    long bytesOnlyOn(Report one) {
        if (one.timeline() == 0) {
            return 0;
        }
        Relation relation = Timelines.relation(one, furthest);
        boolean counts =
                relation == Relation.SAME_TIMELINE
                        || (isLost(one) && relation != Relation.ANCESTOR);
        return counts ? Lineage.of(one).bytesMissingIn(Lineage.of(furthest)) : 0;
    }

    boolean isLost(Report one) {
        return one.backend() == wish.lost();
    }

    /// Whether the lost primary acknowledged commits only after a standby had confirmed them.
    boolean isSynchronous() {
        return isRecorded() || isSynchronous(sourceOfSettings());
    }

    /// Whether the cluster record shows which servers have the acknowledged commits of the lost primary.
    ///
    /// For example, a record that names A as the primary and B as its standby covers the loss of A. It does not cover
    /// the loss of C, if C was promoted by hand and never wrote the record. Nor does it cover A if A ran with
    /// `synchronous_commit = local`.
    boolean isRecorded() {
        return recordNamesLostPrimary() && !sourceOfSettings().has(Flag.COMMITS_LOCALLY);
    }

    private boolean recordNamesLostPrimary() {
        int lost = wish.lost();
        return record.isInUse()
                && (lost < 0
                        || lost == record.primary()
                        || record.replaced().contains(lost)
                        || precedesRecord(wish.lastPrimary()));
    }

    /// The backend status can still name a primary that was replaced long ago, for example if the leader's host was frozen.
    private boolean precedesRecord(Report last) {
        return isLost(last) && last.timeline() > 0 && last.timeline() < record.timeline();
    }

    /// Whether the most advanced standby is the recorded primary, on the recorded timeline. The lost backend is then the primary only in an
    /// outdated backend status, as after a power failure. This excludes a successor that has been recorded but not yet promoted, and a cluster in
    /// which a node has seen a primary on a later timeline.
    boolean resumesRecordedPrimary() {
        return record.isInUse()
                && furthest.backend() == record.primary()
                && furthest.timeline() == record.timeline()
                && wish.lastPrimary().timeline() <= record.timeline()
                && !record.replaced().contains(wish.lost());
    }

    private Report sourceOfSettings() {
        return wish.lastPrimary().is(State.PRIMARY) ? wish.lastPrimary() : furthest;
    }

    static boolean isSynchronous(Report server) {
        return requiresStandbys(server) && !server.has(Flag.COMMITS_LOCALLY);
    }

    /// Whether the commits of at least some sessions may wait for a standby.
    static boolean requiresStandbys(Report server) {
        return SynchronousStandbys.of(server.server().synchronousNames()).count() > 0;
    }

    /// Returns the reason why a synchronously acknowledged commit may be on none of the standbys; empty if there is
    /// none.
    ///
    /// For example, A acknowledged each commit as soon as either B or C had confirmed it. If A is lost and C does not
    /// respond, the last commit may be only on A and C, so promoting B could lose it. If both B and C can be compared,
    /// the more advanced of the two has every acknowledged commit.
    Optional<String> missingCommit() {
        return missingByRecord()
                .or(this::missingByBound)
                .or(() ->
                        recordNamesLostPrimary() || isRecordSufficient()
                                ? Optional.empty()
                                : new LossWithoutRecord(this).missingBySettings());
    }

    /// A new leader can repeat a failover that has long ended. The record need not name its lost primary if that server has no commit
    /// that the most advanced standby lacks.
    private boolean isRecordSufficient() {
        return record.isInUse() && unknown.stream().noneMatch(this::isLost);
    }

    private Optional<String> missingByRecord() {
        Optional<Report> primary =
                standbys.stream().filter(one -> one.backend() == record.primary()).findFirst();
        if (!record.isInUse()
                || primary.filter(this::isComplete).filter(this::hasKeptItsWal).isPresent()) {
            return Optional.empty();
        }
        if (record.standbys().isEmpty() && primary.filter(WalEnd::isDamaged).isPresent()) {
            return Optional.of(
                    "a committed transaction may exist only on " + describe(record.primary()));
        }
        if (record.standbys().isEmpty()) {
            return Optional.of(
                    "backend "
                            + record.primary()
                            + (primary.isPresent()
                                    ? " had no synchronous standby, and was set back to an earlier state"
                                    : " has no synchronous standby, so a committed transaction may exist only on that server"));
        }
        List<Integer> missing =
                record.standbys().stream().filter(id -> !compared.contains(id)).toList();
        return missing.size() < record.confirmations()
                ? Optional.empty()
                : Optional.of(
                        "a committed transaction may exist only on the synchronous standby "
                                + missing.stream()
                                        .limit(record.confirmations())
                                        .map(this::describe)
                                        .collect(Collectors.joining(", and on ")));
    }

    /// A damaged record does not show that the server was set back, so the WAL after it counts. Its report ends at the damage, possibly
    /// on an earlier timeline, so the timelines are taken from the most advanced standby, which has the same WAL.
    private boolean hasKeptItsWal(Report complete) {
        if (!WalEnd.isDamaged(complete)) {
            return record.bound().isReachedBy(complete) && !epoch.isUndoneOn(complete);
        }
        WalPosition end = WalEnd.positionAt(furthest, WalEnd.of(complete).offset());
        return record.bound().isReachedBy(WalEnd.truncated(furthest, end));
    }

    /// The servers' numbers can be misleading. For example, a copy of B has confirmed commits under the name of B.
    private Optional<String> missingByBound() {
        return record.bound().isReachedBy(furthest)
                ? Optional.empty()
                : Optional.of(
                        "commits were acknowledged up to "
                                + record.bound().confirmed()
                                + ", but the most advanced standby, backend "
                                + furthest.backend()
                                + ", lacks some of that WAL; it may exist only on backend "
                                + record.primary()
                                + " or on a former primary");
    }

    /// Whether this one of the standbys has no WAL beyond a damaged record that the others lack.
    boolean isComplete(Report standby) {
        return unknown.stream().noneMatch(one -> one.backend() == standby.backend());
    }

    String describe(int backend) {
        if (standbys.stream().filter(this::isComplete).anyMatch(one -> one.backend() == backend)) {
            return "backend "
                    + backend
                    + ", which was set back to an earlier state, and on backend "
                    + record.primary();
        }
        return unknown.stream()
                .filter(one -> one.backend() == backend && one.answers())
                .findFirst()
                .map(one ->
                        "backend "
                                + backend
                                + ", which cannot take part in the failover: "
                                + Fitness.whyNotComparable(one))
                .orElse("backend " + backend + ", which does not answer");
    }

    /// An amount of WAL in the units of `pg_size_pretty`.
    static String size(long bytes) {
        if (bytes < 1 << 10) {
            return bytes + " bytes";
        }
        return bytes < 1 << 20
                ? (bytes >> 10) + " kB"
                : String.format(Locale.ROOT, "%.1f MB", bytes / (double) (1 << 20));
    }
}
