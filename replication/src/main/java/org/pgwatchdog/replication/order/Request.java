package org.pgwatchdog.replication.order;

import org.pgwatchdog.database.rebuild.RebuildMethod;
import org.pgwatchdog.replication.Order;
import org.pgwatchdog.replication.Order.Kind;

/// An [Order] whose arguments have names. An order is the form in packets and in exported methods, and only this file knows what its
/// members `other`, `slot` and `forced` mean. Each receiver has one `switch` without a default, so a new kind needs a handler to compile.
public sealed interface Request {
    /// The form in which it is sent.
    Order order();

    /// The request that an order stands for. Members that mean nothing for its kind are ignored.
    static Request of(Order order) {
        return switch (order.kind()) {
            case LOOK -> new Look(order.backend(), order.forced());
            case INSPECT -> new Inspect(order.backend(), order.other());
            case ADMIT -> new Admit(order.backend(), order.other());
            case DEMOTE -> new Demote(order.backend());
            case CUT_OFF -> new CutOff(order.backend());
            case CATCH_UP -> new CatchUp(order.backend(), order.other());
            case PROMOTE -> new Promote(order.backend(), order.other());
            case FOLLOW -> new Follow(order.backend(), order.other());
            case SETTINGS -> new Settings(order.backend());
            case TRY_PORT -> new TryPort(order.backend(), order.other());
            case LIST_UNLOGGED -> new ListUnlogged(order.backend());
            case WRITE_BACK -> new WriteBack(order.backend());
            case SWITCH_WAL -> new SwitchWal(order.backend(), order.forced());
            case LAST_COMMIT -> new LastCommit(order.backend());
            case READ_CLOCK -> new ReadClock(order.backend());
            case REJOIN -> new Rejoin(order.backend());
            case RESTART -> new Restart(order.backend(), order.forced());
            case TEST_COMMITS -> new TestCommits(order.backend());
            case COUNT_FAILOVER -> new CountFailover(order.backend());
            case IS_LEAVING -> new IsLeaving(order.backend());
            case SWITCH_OVER -> new SwitchOver(order.backend(), order.other(), order.forced());
            case LEAVE -> new Leave(order.backend(), order.other(), order.forced());
            case CHECK_SWITCHOVER ->
                    new CheckSwitchover(order.backend(), order.other(), order.forced());
            case CHECK_LEAVE -> new CheckLeave(order.backend(), order.other(), order.forced());
            case RESTART_PRIMARY -> new RestartPrimary(order.backend(), order.forced());
            case VACANCY -> new Vacancy();
            case BEGIN_MAINTENANCE -> new BeginMaintenance(order.other(), order.forced());
            case END_MAINTENANCE -> new EndMaintenance(order.other(), order.forced());
            case MAINTENANCE_STATE -> new MaintenanceState();
            case EXPECT_RESTART -> new ExpectRestart(order.backend());
            case CHECKPOINT -> new Checkpoint(order.backend(), order.other() < 0);
            case DROP_SLOT -> new DropSlot(order.backend(), order.slot());
            case WAL_CHECKSUM ->
                    new WalChecksum(
                            order.backend(),
                            order.slot().matches("[0-9]{1,18}")
                                    ? Long.parseLong(order.slot())
                                    : -1);
            case COPY -> new Rebuild(order.backend(), RebuildMethod.COPY, order.forced());
            case DISCARD_AND_COPY ->
                    new Rebuild(order.backend(), RebuildMethod.DISCARD_AND_COPY, order.forced());
            case RESTORE -> new Rebuild(order.backend(), RebuildMethod.RESTORE, order.forced());
            case DISCARD_AND_RESTORE ->
                    new Rebuild(order.backend(), RebuildMethod.DISCARD_AND_RESTORE, order.forced());
            case REPLACE_PRIMARY ->
                    new ReplacePrimary(
                            order.backend(),
                            order.other(),
                            order.forced(),
                            order.slot().equals("kept"));
        };
    }

    /// For one PostgreSQL server. If no node runs beside it, the sender may carry it out by SQL.
    sealed interface ToServer extends Request {}

    /// For the node beside one server.
    sealed interface ToNode extends Request {}

    /// For the leader.
    sealed interface ToLeader extends Request {}

    /// For the daemon of any node.
    sealed interface ToDaemon extends Request {}

    /// About the maintenance mode of that daemon.
    sealed interface OfMaintenance extends ToDaemon {}

    /// A switchover, or its check.
    sealed interface Handover extends ToLeader {
        /// The expected primary; negative for the present one.
        int primary();

        /// The wanted successor; negative for the best one. For a host that leaves, it is only a preference.
        int successor();

        /// The same change between these servers, once it has been prepared.
        default Handover preparedFor(int primary, int successor) {
            return switch (this) {
                case SwitchOver _, CheckSwitchover _ -> new SwitchOver(primary, successor, true);
                case Leave _, CheckLeave _ -> new Leave(primary, successor, true);
            };
        }

        /// Whether the host of the primary is about to shut down.
        default boolean leaves() {
            return this instanceof Leave || this instanceof CheckLeave;
        }
    }

    /// See [Kind#LOOK].
    ///
    /// @param awaitsRebuild whether the sender has requested a rebuild, so that only the server's own node may answer
    record Look(int backend, boolean awaitsRebuild) implements ToServer {
        @Override
        public Order order() {
            return new Order(Kind.LOOK, backend, -1, "", awaitsRebuild);
        }
    }

    /// See [Kind#INSPECT].
    ///
    /// @param wantedBy the server that wants the WAL of this standby; negative if there is none
    record Inspect(int backend, int wantedBy) implements ToServer {
        @Override
        public Order order() {
            return Order.of(Kind.INSPECT, backend, wantedBy);
        }
    }

    /// See [Kind#ADMIT].
    record Admit(int backend, int standby) implements ToServer {
        @Override
        public Order order() {
            return Order.of(Kind.ADMIT, backend, standby);
        }
    }

    /// See [Kind#DEMOTE].
    record Demote(int backend) implements ToServer {
        @Override
        public Order order() {
            return Order.of(Kind.DEMOTE, backend);
        }
    }

    /// See [Kind#CUT_OFF].
    record CutOff(int backend) implements ToServer {
        @Override
        public Order order() {
            return Order.of(Kind.CUT_OFF, backend);
        }
    }

    /// See [Kind#CATCH_UP].
    record CatchUp(int backend, int source) implements ToServer {
        @Override
        public Order order() {
            return Order.of(Kind.CATCH_UP, backend, source);
        }
    }

    /// See [Kind#PROMOTE].
    ///
    /// @param highestTimeline the highest one that another server is known to have used
    record Promote(int backend, int highestTimeline) implements ToServer {
        @Override
        public Order order() {
            return Order.of(Kind.PROMOTE, backend, highestTimeline);
        }
    }

    /// See [Kind#FOLLOW].
    record Follow(int backend, int primary) implements ToServer {
        @Override
        public Order order() {
            return Order.of(Kind.FOLLOW, backend, primary);
        }
    }

    /// See [Kind#SETTINGS].
    record Settings(int backend) implements ToServer {
        @Override
        public Order order() {
            return Order.of(Kind.SETTINGS, backend);
        }
    }

    /// See [Kind#TRY_PORT].
    record TryPort(int backend, int target) implements ToServer {
        @Override
        public Order order() {
            return Order.of(Kind.TRY_PORT, backend, target);
        }
    }

    /// See [Kind#LIST_UNLOGGED].
    record ListUnlogged(int backend) implements ToServer {
        @Override
        public Order order() {
            return Order.of(Kind.LIST_UNLOGGED, backend);
        }
    }

    /// See [Kind#WRITE_BACK].
    record WriteBack(int backend) implements ToServer {
        @Override
        public Order order() {
            return Order.of(Kind.WRITE_BACK, backend);
        }
    }

    /// See [Kind#SWITCH_WAL].
    record SwitchWal(int backend, boolean evenIfEmpty) implements ToServer {
        @Override
        public Order order() {
            return new Order(Kind.SWITCH_WAL, backend, -1, "", evenIfEmpty);
        }
    }

    /// See [Kind#LAST_COMMIT].
    record LastCommit(int backend) implements ToServer {
        @Override
        public Order order() {
            return Order.of(Kind.LAST_COMMIT, backend);
        }
    }

    /// See [Kind#READ_CLOCK].
    record ReadClock(int backend) implements ToServer {
        @Override
        public Order order() {
            return Order.of(Kind.READ_CLOCK, backend);
        }
    }

    /// See [Kind#CHECKPOINT].
    record Checkpoint(int backend, boolean reportsSize) implements ToServer {
        @Override
        public Order order() {
            return Order.of(Kind.CHECKPOINT, backend, reportsSize ? -1 : 0);
        }
    }

    /// See [Kind#DROP_SLOT].
    record DropSlot(int backend, String slot) implements ToServer {
        @Override
        public Order order() {
            return new Order(Kind.DROP_SLOT, backend, -1, slot, false);
        }
    }

    /// See [Kind#WAL_CHECKSUM].
    ///
    /// @param lsn negative if the order has no valid one
    record WalChecksum(int backend, long lsn) implements ToServer {
        @Override
        public Order order() {
            return new Order(
                    Kind.WAL_CHECKSUM, backend, -1, lsn < 0 ? "" : Long.toString(lsn), false);
        }
    }

    /// See [Kind#REJOIN].
    record Rejoin(int backend) implements ToNode {
        @Override
        public Order order() {
            return Order.of(Kind.REJOIN, backend);
        }
    }

    /// See [Kind#RESTART].
    record Restart(int backend, boolean evenAsPrimary) implements ToNode {
        @Override
        public Order order() {
            return new Order(Kind.RESTART, backend, -1, "", evenAsPrimary);
        }
    }

    /// See [Kind#TEST_COMMITS].
    record TestCommits(int backend) implements ToNode {
        @Override
        public Order order() {
            return Order.of(Kind.TEST_COMMITS, backend);
        }
    }

    /// See [Kind#COUNT_FAILOVER].
    record CountFailover(int backend) implements ToNode {
        @Override
        public Order order() {
            return Order.of(Kind.COUNT_FAILOVER, backend);
        }
    }

    /// See [Kind#IS_LEAVING].
    record IsLeaving(int backend) implements ToNode {
        @Override
        public Order order() {
            return Order.of(Kind.IS_LEAVING, backend);
        }
    }

    /// See [Kind#COPY] and the three kinds after it.
    record Rebuild(int backend, RebuildMethod method, boolean mayDestroyCommits) implements ToNode {
        @Override
        public Order order() {
            return new Order(
                    switch (method) {
                        case COPY -> Kind.COPY;
                        case DISCARD_AND_COPY -> Kind.DISCARD_AND_COPY;
                        case RESTORE -> Kind.RESTORE;
                        case DISCARD_AND_RESTORE -> Kind.DISCARD_AND_RESTORE;
                    },
                    backend,
                    -1,
                    "",
                    mayDestroyCommits);
        }
    }

    /// See [Kind#SWITCH_OVER].
    record SwitchOver(int primary, int successor, boolean prepared) implements Handover {
        @Override
        public Order order() {
            return new Order(Kind.SWITCH_OVER, primary, successor, "", prepared);
        }
    }

    /// See [Kind#LEAVE].
    ///
    /// @param primary the backend that leaves, which can also be a standby; negative for all backends of the operator's host
    record Leave(int primary, int successor, boolean prepared) implements Handover {
        @Override
        public Order order() {
            return new Order(Kind.LEAVE, primary, successor, "", prepared);
        }
    }

    /// See [Kind#CHECK_SWITCHOVER].
    record CheckSwitchover(int primary, int successor, boolean checksHosts) implements Handover {
        @Override
        public Order order() {
            return new Order(Kind.CHECK_SWITCHOVER, primary, successor, "", checksHosts);
        }
    }

    /// See [Kind#CHECK_LEAVE].
    record CheckLeave(int primary, int successor, boolean checksHosts) implements Handover {
        @Override
        public Order order() {
            return new Order(Kind.CHECK_LEAVE, primary, successor, "", checksHosts);
        }
    }

    /// See [Kind#RESTART_PRIMARY].
    record RestartPrimary(int primary, boolean prepared) implements ToLeader {
        @Override
        public Order order() {
            return new Order(Kind.RESTART_PRIMARY, primary, -1, "", prepared);
        }
    }

    /// See [Kind#VACANCY].
    record Vacancy() implements ToLeader {
        @Override
        public Order order() {
            return Order.of(Kind.VACANCY, -1);
        }
    }

    /// See [Kind#REPLACE_PRIMARY].
    ///
    /// @param keepsWalOfVoters limits the accepted loss to the hosts without a vote. A leader of release 0.3.0 ignores it
    record ReplacePrimary(int primary, int successor, boolean acceptsLoss, boolean keepsWalOfVoters)
            implements ToLeader {
        @Override
        public Order order() {
            return new Order(
                    Kind.REPLACE_PRIMARY,
                    primary,
                    successor,
                    keepsWalOfVoters ? "kept" : "",
                    acceptsLoss);
        }
    }

    /// See [Kind#BEGIN_MAINTENANCE].
    ///
    /// @param generation negative in the order of an operator or of an earlier release
    record BeginMaintenance(int generation, boolean forced) implements OfMaintenance {
        @Override
        public Order order() {
            return new Order(Kind.BEGIN_MAINTENANCE, -1, generation, "", forced);
        }
    }

    /// See [Kind#END_MAINTENANCE].
    record EndMaintenance(int generation, boolean forced) implements OfMaintenance {
        @Override
        public Order order() {
            return new Order(Kind.END_MAINTENANCE, -1, generation, "", forced);
        }
    }

    /// See [Kind#MAINTENANCE_STATE].
    record MaintenanceState() implements OfMaintenance {
        @Override
        public Order order() {
            return Order.of(Kind.MAINTENANCE_STATE, -1);
        }
    }

    /// See [Kind#EXPECT_RESTART].
    record ExpectRestart(int backend) implements ToDaemon {
        @Override
        public Order order() {
            return Order.of(Kind.EXPECT_RESTART, backend);
        }
    }
}
