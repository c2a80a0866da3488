package org.pgwatchdog.replication.rules;

import java.time.Duration;
import org.pgwatchdog.replication.rules.Upkeep.Order;

/// The operator's command that [Upkeep] has not carried out yet. A command that cannot be carried out is cancelled
/// instead of being kept, because it may be wrong later.
///
/// For example, an operator requests a base backup for C while the primary A is down. If the command ran hours later, it
/// could overwrite data on C that is needed by then.
final class PendingOrder {
    /// How long a command waits for a primary, or for a problem to clear.
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private Order order = Order.NONE;
    private Duration orderedAt = Duration.ZERO;
    private Duration primarySeenAt = Duration.ZERO;

    Order get() {
        return order;
    }

    boolean is(Order kind) {
        return order == kind;
    }

    boolean exists() {
        return order != Order.NONE;
    }

    void set(Duration now, Order wanted) {
        order = wanted;
        orderedAt = now;
        primarySeenAt = now;
    }

    void end() {
        order = Order.NONE;
    }

    void primarySeen(Duration now) {
        primarySeenAt = now;
    }

    /// After a base backup, the server still has to follow the primary.
    void filesRepaired() {
        order = order == Order.COPY ? Order.FOLLOW : order;
    }

    boolean isOverdue(Duration now) {
        return now.minus(orderedAt).compareTo(PATIENCE) >= 0;
    }

    void endIfFutile(Duration now, Trouble trouble) {
        if ((order == Order.FOLLOW && !trouble.isNone())
                || now.minus(primarySeenAt).compareTo(PATIENCE) >= 0) {
            end();
        }
    }
}
