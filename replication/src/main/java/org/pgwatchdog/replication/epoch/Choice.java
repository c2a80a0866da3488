package org.pgwatchdog.replication.epoch;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.replication.report.Outage;
import org.pgwatchdog.replication.report.WalEnd;
import org.pgwatchdog.replication.rules.ClusterRecord;
import org.pgwatchdog.replication.rules.Details.Flag;
import org.pgwatchdog.replication.rules.Report;

/// The first phase of a promotion: what a failover has relied on when it chose a standby.
///
/// @param before the record on which the choice rests
/// @param successor its report, with only the WAL that it can replay
/// @param reports those of all servers
/// @param forced whether an operator accepts the loss of commits
/// @param allowance how many bytes of the successor's WAL may be lost too; negative if there is no limit
public record Choice(
        FullRecord before, Report successor, List<Report> reports, boolean forced, long allowance) {
    /// The LSN up to which the successor must have replayed its WAL before it is promoted; zero if an earlier release has only
    /// estimated it.
    public long replayGoal() {
        return successor.answers() || WalEnd.isVerified(successor)
                ? Math.min(WalEnd.of(successor).offset(), successor.position().offset())
                : 0;
    }

    /// Returns the version to store before the promotion.
    ///
    /// @param names the `application_name` of each backend
    public FullRecord record(Map<Integer, String> names) {
        ClusterRecord next =
                before.base().isInUse()
                        ? withTrustedStandbys(before.base().promoting(successor, ofVoters(names)))
                        : before.base();
        if (!before.epoch().isStored()) {
            return before.followedBy(next);
        }
        Set<Integer> confirmers =
                compared().stream()
                        .map(Report::backend)
                        .filter(id -> id != successor.backend())
                        .filter(id -> !before.base().replaced().contains(id))
                        .collect(Collectors.toSet());
        Promotions chosen = before.promotions().choosing(epoch(next), successor, confirmers);
        Set<Integer> redirected = new TreeSet<>(chosen.redirected());
        if (!before.epoch().awaitsVerificationOf(before.base().primary())) {
            // The new epoch no longer shows that they were free to follow a verified successor.
            redirected.addAll(before.base().replaced());
            redirected.remove(successor.backend());
        }
        return before.with(
                next,
                new Promotions(
                        chosen.epoch(),
                        chosen.superseded(),
                        forced ? Map.of() : chosen.confirmers(),
                        redirected));
    }

    /// Only a member with a vote may enter the record.
    private Map<Integer, String> ofVoters(Map<Integer, String> names) {
        Map<Integer, String> result = new TreeMap<>(names);
        if (before.members().isStored()) {
            result.keySet().retainAll(before.members().votersBeside(successor.backend()));
        }
        return result;
    }

    /// A diverged server that connects can confirm the first commits without having them. If enough servers could, the record lists no
    /// standby until one has provably caught up. The same applies if too few of the standbys have the earlier commits.
    private ClusterRecord withTrustedStandbys(ClusterRecord next) {
        return reports.stream().filter(this::mayConfirmFalsely).count() < next.confirmations()
                        && copiesAmong(next.standbys()) >= next.confirmations()
                ? next
                : new ClusterRecord(
                        next.version(),
                        next.primary(),
                        next.timeline(),
                        Set.of(),
                        next.replaced(),
                        next.detached(),
                        1,
                        next.bound(),
                        next.forked());
    }

    /// How many of these servers have each earlier commit, according to the record or to their reports. The record shows nothing about
    /// servers that it has not named, such as those of another site.
    private long copiesAmong(Set<Integer> servers) {
        ClusterRecord record = before.base();
        long absent = record.standbys().stream().filter(id -> !servers.contains(id)).count();
        long recorded =
                (servers.contains(record.primary()) ? 1 : 0)
                        + (record.standbys().isEmpty()
                                ? 0
                                : Math.max(0, record.confirmations() - absent));
        long reported =
                reports.stream()
                        .filter(one -> servers.contains(one.backend()) && one.timeline() > 0)
                        .filter(one -> WalEnd.hasRecordsOf(WalEnd.replayable(one), successor))
                        .count();
        return Math.max(recorded, reported);
    }

    private boolean mayConfirmFalsely(Report one) {
        boolean hasNoOtherWal =
                one.is(Report.State.EMPTY)
                        || one.is(Report.State.DAMAGED)
                        || (one.timeline() > 0
                                && WalEnd.hasRecordsOf(successor, one)
                                && !one.has(Flag.SPLIT_RECORD));
        return !hasNoOtherWal && !cannotConnect(one);
    }

    /// Returns the epoch that begins with this version of the record. Its checks also apply if it cannot be stored.
    public Epoch epoch(ClusterRecord next) {
        return new Epoch(
                before.epoch().isStored() ? next.version() : 0,
                successor.backend(),
                required(),
                !next.standbys().isEmpty(),
                reports.stream().allMatch(this::cannotConnect),
                reports.stream()
                        .filter(Choice::needsPromotionToCommit)
                        .map(Report::backend)
                        .toList()
                        .containsAll(next.replaced()),
                Report.NOWHERE);
    }

    /// If all synchronous standbys were compared, any further WAL of the successor contains no acknowledged commit.
    private WalPosition required() {
        List<Report> compared = compared();
        long lsn = allowance < 0 ? 0 : replayGoal() - allowance;
        if (!compared.isEmpty() && compared.size() == before.base().standbys().size()) {
            lsn = compared.stream().mapToLong(one -> WalEnd.of(one).offset()).max().orElseThrow();
        }
        lsn = Math.max(lsn, forced ? 0 : before.epoch().required().offset());
        return lsn <= 0 ? Report.NOWHERE : WalEnd.positionAt(successor, lsn);
    }

    private List<Report> compared() {
        return reports.stream()
                .filter(one -> before.base().standbys().contains(one.backend()))
                .filter(one -> Outage.isCutOffStandby(one) && WalEnd.hasRecordsOf(successor, one))
                .filter(one -> before.promotions().abandonedFrom(one).isEmpty())
                .toList();
    }

    /// A former primary has no source unless a failover has given it one. One that an earlier choice has replaced may have followed
    /// that successor.
    private boolean cannotConnect(Report one) {
        ClusterRecord record = before.base();
        boolean mayHaveFollowed =
                successor.backend() == record.primary()
                        && !before.epoch().awaitsVerificationOf(record.primary());
        boolean wasPrimary =
                one.backend() == record.primary()
                        || (record.replaced().contains(one.backend()) && !mayHaveFollowed);
        return Outage.isCutOffStandby(one)
                || one.has(Flag.ISOLATED)
                || one.backend() == successor.backend()
                || (wasPrimary && !before.promotions().redirected().contains(one.backend()));
    }

    private static boolean needsPromotionToCommit(Report one) {
        return switch (one.state()) {
            case STANDBY, STARTING, CRASHED_STANDBY, EMPTY, DAMAGED, REPAIRING -> true;
            case PRIMARY, PROMOTING, STOPPED, CRASHED_PRIMARY, AWAITS_COPY, UNKNOWN -> false;
        };
    }
}
