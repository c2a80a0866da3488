package org.pgwatchdog.simulator.replication;

import java.util.Optional;
import org.pgwatchdog.replication.rules.ClusterView;
import org.pgwatchdog.replication.rules.RecordCopy;

/// One host: its power, its network and its daemon. The last host has no database. Times are milliseconds.
final class SimHost {
    final int id;
    private final World world;

    boolean powered = true;
    long frozenUntil;

    /// Until then neither daemons nor pools get through.
    long cutUntil;

    /// Until then replication does not get through either.
    long isolatedUntil;

    long slowUntil;
    Optional<SimDaemon> daemon = Optional.empty();

    /// Its copy of the cluster record, which survives a power failure.
    RecordCopy copy = RecordCopy.BLANK;

    /// What its daemon has heard of the cluster's decisions.
    ClusterView heard = ClusterView.OUT_OF_TOUCH;

    /// The last moment at which it could not take part in the cluster.
    long absentAt = -10_000;

    SimHost(World world, int id) {
        this.world = world;
        this.id = id;
    }

    boolean isFrozen() {
        return world.now() < frozenUntil;
    }

    boolean isSlow() {
        return world.now() < slowUntil;
    }

    boolean carriesReplication() {
        return powered && !isFrozen() && world.now() >= isolatedUntil;
    }

    boolean isReachable() {
        return carriesReplication() && world.now() >= cutUntil;
    }

    /// A node that was away needs a second to join again.
    boolean isInCluster() {
        return daemon.isPresent() && isReachable() && world.now() > absentAt + 1000;
    }

    ClusterView view() {
        return isInCluster() && world.cluster.hasLeader() ? heard : ClusterView.OUT_OF_TOUCH;
    }

    void startDaemon() {
        if (powered && daemon.isEmpty()) {
            daemon = Optional.of(new SimDaemon(world, this));
        }
    }

    /// A rewind that it runs ends with it.
    void killDaemon() {
        daemon = Optional.empty();
        absentAt = world.now();
        if (id < world.plan.size()) {
            SimPostgres database = world.databases.get(id);
            if (database.phase == SimPostgres.Phase.REPAIRING) {
                database.phase = SimPostgres.Phase.STOPPED;
            }
            world.checker.daemonEnded(id);
        }
    }
}
