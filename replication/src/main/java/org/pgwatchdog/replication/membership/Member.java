package org.pgwatchdog.replication.membership;

/// One host of a cluster that stores its members.
///
/// @param id its node number and its backend number. No number is given twice, so it is also the identity of the member
/// @param port the port of its PostgreSQL server
/// @param name its `application_name`
public record Member(int id, String host, int port, String name, Stage stage) {
    /// The stages through which each member passes, in this order.
    public enum Stage {
        /// It gets a base backup and catches up. It does not vote, confirms no commit, and is not promoted.
        JOINING,
        /// A decision needs a majority with this member, and one without it.
        GAINING_VOTE,
        ACTIVE,
        /// It still votes, while its roles move to other members.
        DRAINING,
        /// A decision needs a majority with this member, and one without it.
        LOSING_VOTE
    }

    public boolean is(Stage other) {
        return stage == other;
    }

    Member in(Stage next) {
        return new Member(id, host, port, name, next);
    }

    /// Whether its server may confirm commits, and is a regular candidate in a failover.
    public boolean isEligible() {
        return is(Stage.GAINING_VOTE) || is(Stage.ACTIVE);
    }
}
