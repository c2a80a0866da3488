package org.pgwatchdog.simulator.replication;

import java.util.Optional;
import java.util.function.Consumer;
import org.pgwatchdog.replication.rules.ClusterView;

/// What the cluster of watchdogs provides to replication. [SimWatchdogs] is a model, and [JointWatchdogs] runs the real cores
/// and bridge engines.
interface Watchdogs {
    /// The cluster's primary; negative if there is none.
    int primary();

    boolean isAttached(int backend);

    Optional<SimDaemon> leader();

    boolean leads(SimDaemon daemon);

    /// What the daemon of this host knows of the cluster's decisions.
    ClusterView view(SimHost host);

    /// Whether `actor` carries out a step of a failover that `sender` has ordered.
    boolean obeys(SimDaemon actor, SimDaemon sender);

    /// Whether this daemon has just heard from the daemon on the host of that backend.
    boolean isHostAlive(SimDaemon daemon, int backend);

    /// Whether clients send commits to this primary.
    boolean hasClients(SimPostgres database);

    boolean isFailingOver();

    /// A daemon asks the cluster to attach or detach a backend.
    ///
    /// @param then gets whether that was done
    void request(SimDaemon daemon, int backend, boolean attached, Consumer<Boolean> then);

    /// The leader has found a successor.
    default void promoted(SimDaemon leader, int backend) {}

    /// An operator detaches a backend. For the primary, this is a failover.
    void detach(int backend);

    /// The leader resigns.
    void loseLeader();

    /// All hosts have lost power.
    default void forgetPrimary() {}

    /// Starts the daemon of a host that has power.
    void startDaemon(SimHost host);

    /// The daemon of this host was killed, or the host has lost power.
    default void daemonEnded(SimHost host) {}

    /// The host has booted, and its PostgreSQL is still in the state in which the power failure has left it.
    void startAtBoot(SimPostgres database);

    /// A host was frozen or cut off.
    default void networkChanged() {}

    /// A tenth of a second passes.
    void tick();

    /// Advances the virtual time, in milliseconds.
    void runUntil(long end);
}
