package org.pgwatchdog.itest;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/// A lost database is copied anew and attached by one order, at any pool.
@RequiresHosts
@ParameterizedClass(name = "{0}")
@MethodSource("org.pgwatchdog.itest.DatabaseVariant#firstByDay")
class OnlineRecoveryIT extends DatabaseScenario {

    @Tag("night")
    @Scenario
    void aLostStandbyIsRecoveredByAnOrderToTheLeader() {
        recoverAStandbyAt(cluster.leader());
    }

    @Scenario
    void aLostStandbyIsRecoveredByAnOrderToAStandby() {
        recoverAStandbyAt(standbyUnlikeLeader());
    }
}
