package org.pgwatchdog.replication;

import java.time.Duration;
import java.util.List;
import java.util.Objects;

/// A command that one pgwatchdog node sends to another. It contains only numbers and the name of a replication slot,
/// never a shell command or SQL. docs/development/protocol/peer.md lists the arguments of each kind.
///
/// @param backend the backend that the command applies to; negative if none
/// @param other a second argument, whose meaning depends on the kind; negative if none
/// @param slot for [Kind#DROP_SLOT] and [Kind#WAL_CHECKSUM]
/// @param forced for [Kind#REPLACE_PRIMARY] and [Kind#RESTART], and for maintenance mode. For [Kind#SWITCH_OVER],
///     [Kind#LEAVE] and [Kind#RESTART_PRIMARY], it means that the sender has done the preparation
public record Order(Kind kind, int backend, int other, String slot, boolean forced) {
    /// What is asked for. Their names are in packets: they stay.
    public enum Kind {
        /// Report. If an operator's request is forced, only the server's own node may answer, because SQL does not show a rebuild.
        LOOK(3),
        /// Report, with the WAL history of a primary. A standby includes it too if the order names a server that wants its WAL.
        INSPECT(5),
        /// Make a slot for the other backend.
        ADMIT(5),
        /// Write a checkpoint, or a restartpoint on a standby. If the other number is negative, also report the size of the
        /// databases, which earlier releases need for a base backup. See [Order#checkpoint].
        CHECKPOINT(120, Trait.LONG),
        /// Drop a slot that nobody uses.
        DROP_SLOT(5),
        /// Shut down in order, and start as a standby.
        DEMOTE(120, Trait.LONG, Trait.STEP_OF_FAILOVER),
        /// Receive from nobody.
        CUT_OFF(10, Trait.STEP_OF_FAILOVER),
        /// Receive from the other backend, which is a standby.
        CATCH_UP(10, Trait.STEP_OF_FAILOVER),
        /// Become the primary. The other number is the highest timeline that another server is known to have used.
        PROMOTE(10, Trait.STEP_OF_FAILOVER),
        /// Receive from the other backend, which has just become the primary.
        FOLLOW(10, Trait.STEP_OF_FAILOVER),
        /// An operator's: do now all that it takes to follow the primary.
        REJOIN(5),
        /// An operator's: be replaced by a copy of the primary.
        COPY(5, Trait.REBUILD),
        /// An operator's: delete the old files, and then take a base backup. This and the next two are kinds of their own, so that
        /// an earlier release refuses them. If they are forced, commits that only this server has may be destroyed.
        DISCARD_AND_COPY(5, Trait.REBUILD),
        /// An operator's: run `replication_rebuild_command` over the old files.
        RESTORE(5, Trait.REBUILD),
        /// An operator's: delete the old files, and then run that command.
        DISCARD_AND_RESTORE(5, Trait.REBUILD),
        /// An operator's, to the leader: promote a standby, the other backend if possible, in place of this one.
        REPLACE_PRIMARY(50, Trait.LONG, Trait.FOR_LEADER),
        /// An operator's, to the leader: make the other backend the primary, and this one its standby.
        SWITCH_OVER(240, Trait.LONG, Trait.FOR_LEADER),
        /// To the leader: take this backend out of service, because its host is about to shut down. An operator's order names
        /// no backend, and stands for all backends of the host on which it is given.
        LEAVE(240, Trait.LONG, Trait.FOR_LEADER),
        /// To the leader: say in the text of the reply why no standby has been promoted.
        VACANCY(1, Trait.FOR_LEADER),
        /// Turn maintenance mode on. An operator's order applies to all nodes, and a node's order to its receiver. The
        /// other number is then the generation of the mode.
        BEGIN_MAINTENANCE(60, Trait.MAINTENANCE),
        /// Turn maintenance mode off, in the same way.
        END_MAINTENANCE(60, Trait.MAINTENANCE),
        /// Report with the settings that a restart would apply. The text of the reply lists the parameters that would change.
        SETTINGS(30),
        /// Restart without a change of the role. A standby is detached meanwhile. A primary is restarted only if the
        /// order is forced, or in maintenance mode.
        RESTART(400, Trait.LONG),
        /// To the leader: restart this primary without a switchover.
        RESTART_PRIMARY(600, Trait.LONG, Trait.FOR_LEADER),
        /// Report, and try to connect to the port of the other backend. The text of the reply is empty if that succeeds.
        TRY_PORT(3),
        /// To every node: this primary is being restarted, so do not vote for its failover during the next seconds.
        EXPECT_RESTART(2),
        /// To any node: report maintenance mode. The reply is busy if the mode is on, and its bytes are the mode's generation.
        MAINTENANCE_STATE(5),
        /// List the unlogged tables and sequences of this primary that have data, in the text of the reply. If an operator's order
        /// names no backend, it stands for the primary if that is on this host; otherwise the reply names no backend either.
        LIST_UNLOGGED(10),
        /// Test whether the commits of this primary reach its standbys. The text of the reply lists the backends that have
        /// confirmed new WAL in the last seconds, separated by commas.
        TEST_COMMITS(4),
        /// To the node of each backend: a primary that was still running has been replaced.
        COUNT_FAILOVER(2),
        /// To the leader: check the conditions of [#SWITCH_OVER], including all hosts if the request is forced. The reply has the
        /// reports of the successor and the primary. It is busy if the sender should wait, and its text then says why.
        CHECK_SWITCHOVER(60, Trait.FOR_LEADER),
        /// The same for [#LEAVE]. The reply has no report of the primary if no switchover is needed.
        CHECK_LEAVE(60, Trait.FOR_LEADER),
        /// Say whether the host of this backend is shutting down. The text of the reply is empty if it is not.
        IS_LEAVING(3),
        /// Write the server's dirty pages from the kernel's cache to the disk.
        WRITE_BACK(40),
        /// Begin a new WAL segment on this primary, unless the current one is still almost empty and the order is not forced.
        SWITCH_WAL(5),

        /// Give the time of the last commit in this server's WAL in the text of the reply, which is empty if none is found.
        LAST_COMMIT(10),

        /// Give a checksum of this server's last WAL records before the LSN that is in the place of the slot, in decimal. The text of the
        /// reply is empty if that WAL has been removed.
        WAL_CHECKSUM(10),

        /// Give this server's current time in the text of the reply.
        READ_CLOCK(3);

        private final int seconds;

        @SuppressWarnings("ImmutableEnumChecker") // List.of makes an immutable copy.
        private final List<Trait> traits;

        private enum Trait {
            LONG,
            STEP_OF_FAILOVER,
            REBUILD,
            MAINTENANCE,
            FOR_LEADER
        }

        Kind(int seconds, Trait... traits) {
            this.traits = List.of(traits);
            this.seconds = seconds;
        }

        /// How long the sender waits for the reply. If the request [#isLong], this time counts from the last progress.
        public Duration limit() {
            return Duration.ofSeconds(seconds);
        }

        /// Whether its duration depends on the data, so that the sender waits as long as a server reports progress.
        public boolean isLong() {
            return has(Trait.LONG);
        }

        /// The time after which the sender gives up even if there is progress.
        public Duration totalLimit() {
            return isLong() ? Duration.ofDays(1) : limit();
        }

        /// Whether it is a step of a failover, which only the leader may order.
        public boolean isOfFailover() {
            return has(Trait.STEP_OF_FAILOVER);
        }

        /// Whether it replaces the database of a standby.
        public boolean isRebuild() {
            return has(Trait.REBUILD);
        }

        /// Whether it turns maintenance mode on or off.
        public boolean isOfMaintenance() {
            return has(Trait.MAINTENANCE);
        }

        /// Whether the leader carries it out, not the node beside a database.
        public boolean isForLeader() {
            return has(Trait.FOR_LEADER);
        }

        private boolean has(Trait trait) {
            return traits.contains(trait);
        }
    }

    public Order {
        Objects.requireNonNull(kind, "unknown kind of command");
        if (!slot.matches("[a-z0-9_]{0,63}")) {
            throw new IllegalArgumentException("invalid replication slot name");
        }
    }

    /// A request for a checkpoint that does not read the sizes of all files.
    public static Order checkpoint(int backend) {
        return of(Kind.CHECKPOINT, backend, 0);
    }

    public static Order of(Kind kind, int backend) {
        return of(kind, backend, -1);
    }

    public static Order of(Kind kind, int backend, int other) {
        return new Order(kind, backend, other, "", false);
    }
}
