package org.pgwatchdog.itest;

import java.time.Duration;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.pgwatchdog.itest.cluster.ClusterPlan;
import org.pgwatchdog.itest.cluster.Mix;
import org.pgwatchdog.itest.cluster.NodeKind;

/// The [HandOverScenario] with the default `leader_deadtime`, which leaves the successor less than a second.
@RequiresHosts
@Tag("night")
@Isolated("an overloaded successor needs more time")
class DefaultLeaseHandOverIT extends HandOverScenario {
    /// The unit tests run in other JVMs, from which JUnit cannot isolate this class.
    @BeforeAll
    static void awaitIdleMachine() {
        MachineLoad.awaitIdle(Duration.ofMinutes(30));
    }

    @Test
    void handoverFitsIntoTheLeaseIfTheDaemonAssignsTheAddress() {
        movesUnnoticed(
                ClusterPlan.of(Mix.JJJ, NodeKind.JAVA)
                        .withLeasedVip()
                        .named("default-lease-by-address"));
    }

    @Test
    void handoverFitsIntoTheLeaseIfCommandsAssignTheAddress() {
        movesUnnoticed(ClusterPlan.of(Mix.JJJ, NodeKind.JAVA).named("default-lease-by-commands"));
    }
}
