package org.pgwatchdog.simulator;

import java.time.Duration;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.event.NetworkCondition;

/// Restores the address on the leader's host if it is missing there, as the daemon's monitor does once per
/// `vip_check_interval`. The kernel reports the loss of an address only once, and possibly while the address is still
/// being raised.
///
/// Natives have no such monitor but get one here too; their behaviour without it is already known.
final class AddressKeeper {
    /// A check that runs this much too late means that the process was frozen; the next check decides.
    private static final long LATE = Duration.ofSeconds(1).toNanos();

    private final NodeLife life;
    private final SimCluster cluster;

    AddressKeeper(NodeLife life, SimCluster cluster) {
        this.life = life;
        this.cluster = cluster;
    }

    void begin() {
        long due = cluster.timeline.now() + RouteKeeper.CHECK_INTERVAL.toNanos();
        life.at(due, () -> look(due));
    }

    private void look(long due) {
        boolean late = cluster.timeline.now() - due > LATE;
        if (!late && life.surelyLeads() && !cluster.segment.holds(life.host)) {
            life.escalation.repair(this::failed);
        }
        begin();
    }

    /// Reports a failed repair to the core, which decides what to do.
    private void failed() {
        life.offer(new Event.NetworkReported(NetworkCondition.USABLE, false, false));
    }
}
