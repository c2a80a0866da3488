package org.pgwatchdog.replication.rules;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.pgwatchdog.database.WalPosition;

/// Decides when and how far one primary advances the [WalBound]. An idle primary writes nothing.
final class BoundAdvance {
    /// The shortest time between two writes. It lets each regular observation of the primary advance the bound.
    private static final Duration PERIOD = Duration.ofMillis(1500);

    /// The same for two servers, whose witness store may charge for each request.
    private static final Duration PERIOD_WITH_WITNESS = Duration.ofSeconds(9);

    private final Duration period;

    /// An LSN on the primary's own timeline. An earlier LSN may belong to an ancestor.
    private final long start;

    private Duration due = Duration.ZERO;

    BoundAdvance(int servers, Confirmations first) {
        this.period = servers > 2 ? PERIOD : PERIOD_WITH_WITNESS;
        List<WalPosition> history = first.wal().history();
        this.start = history.isEmpty() ? first.flushed() : history.getLast().offset() + 1;
    }

    /// Returns the version to store; empty if there is nothing new. The record must match the primary's setting.
    ///
    /// A sender raises the bound even if no backend has vouched for it. The commits that it confirms are acknowledged, so a
    /// failover must not continue without them.
    Optional<ClusterRecord> next(
            Duration now, ClusterRecord record, Confirmations own, SenderCheck senders) {
        WalBound before = record.bound();
        // A primary that lacks acknowledged commits must not erase the evidence.
        if (now.compareTo(due) < 0 || !before.isReachedBy(own.wal().systemId(), own.lineage())) {
            return Optional.empty();
        }
        List<Long> ends = record.standbys().stream().map(own::recordEndOn).sorted().toList();
        // Without synchronous standbys, a commit is acknowledged when the primary has flushed it.
        long confirmed =
                ends.isEmpty()
                        ? own.wal().recordEnd()
                        : ends.get(ends.size() - record.confirmations());
        WalBound after =
                confirmed < Math.max(start, before.confirmed().offset())
                        ? before
                        : new WalBound(
                                own.wal().systemId(),
                                new WalPosition(own.timeline(), confirmed),
                                ends.isEmpty() ? 0 : Math.max(before.common(), ends.getFirst()));
        // A server can replay this timeline only if it has been rebuilt, or had never forked.
        Set<Integer> forked = new TreeSet<>(record.forked());
        forked.removeIf(id -> senders.isVouchedFor(id) && own.recordEndOn(id) >= start);
        if (after.equals(before) && forked.equals(record.forked())) {
            return Optional.empty();
        }
        due = now.plus(period);
        return Optional.of(
                record.writtenBy(
                                record.primary(),
                                record.timeline(),
                                record.standbys(),
                                record.confirmations())
                        .with(after, forked));
    }
}
