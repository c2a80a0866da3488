package org.pgwatchdog.replication.membership;

/// One host of a cluster that stores its members.
///
/// @param id its node number and its backend number. No number is given twice, so it is also the identity of the member
/// @param port the port of its PostgreSQL server
/// @param name its `application_name`
/// @param site the label of its location
/// @param lostAt when an operator declared its site lost, in seconds since 1970 by the clock of the last primary; [#LOST_AT_ANY_TIME] if
///     that clock was not known. Zero if its server has followed the primary since
public record Member(
        int id, String host, int port, String name, Stage stage, String site, long lostAt) {
    /// The site of the hosts with which a cluster has begun.
    public static final String FIRST_SITE = "main";

    /// A value of [#lostAt] that precedes every commit.
    public static final long LOST_AT_ANY_TIME = 1;

    /// A member at the first site.
    public Member(int id, String host, int port, String name, Stage stage) {
        this(id, host, port, name, stage, FIRST_SITE, 0);
    }

    /// The stages of a member. At the active site, it passes through the first five in this order.
    public enum Stage {
        /// It gets a base backup and catches up. It does not vote, confirms no commit, and is not promoted.
        JOINING,
        /// A decision needs a majority with this member, and one without it.
        GAINING_VOTE,
        ACTIVE,
        /// It still votes, while its roles move to other members.
        DRAINING,
        /// A decision needs a majority with this member, and one without it.
        LOSING_VOTE,
        /// It is at a site that is not active. It follows the primary, stays detached, and has no role.
        REMOTE,
        /// Its site hands over to the members that are gaining their votes. A decision needs a majority at each site.
        YIELDING
    }

    public boolean is(Stage other) {
        return stage == other;
    }

    Member in(Stage next) {
        return new Member(id, host, port, name, next, site, lostAt);
    }

    Member withLostAt(long time) {
        return new Member(id, host, port, name, stage, site, time);
    }

    public boolean isAt(String other) {
        return site.equals(other);
    }

    /// Whether its server may confirm the commits of a primary at its own site.
    public boolean confirmsAtItsSite() {
        return isEligible() || is(Stage.REMOTE) || is(Stage.YIELDING);
    }

    /// Whether its server may confirm commits, and is a regular candidate in a failover.
    public boolean isEligible() {
        return is(Stage.GAINING_VOTE) || is(Stage.ACTIVE);
    }
}
