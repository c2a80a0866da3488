package org.pgwatchdog.itest;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.itest.cluster.ClusterPlan;
import org.pgwatchdog.itest.cluster.Mix;
import org.pgwatchdog.itest.cluster.NodeKind;
import org.pgwatchdog.itest.cluster.Timings;

/// The [HandOverScenario] with a lease that allows for a busy machine.
@RequiresHosts
@Tag("basic")
class HandOverIT extends HandOverScenario {
    /// The old leader waits for its successor for half of its remaining lease. With the default `leader_deadtime`, that is less than a
    /// second, which the successor can exceed while other tests keep the machine busy.
    private static final Timings LONG_LEASE = new Timings(1, 1, 12);

    @Test
    void noClientLosesItsFirstPacketIfTheDaemonRaisesTheAddress() {
        movesUnnoticed(withLongLease().withLeasedVip().named("hand-over-by-address"));
    }

    @Tag("night")
    @Test
    void norIfCommandsRaiseIt() {
        movesUnnoticed(withLongLease().named("hand-over-by-commands"));
    }

    private static ClusterPlan withLongLease() {
        return ClusterPlan.of(Mix.JJJ, NodeKind.JAVA)
                .with(LONG_LEASE)
                .withOwn("leader_deadtime", "'" + LONG_LEASE.deadtime() + "s'");
    }
}
