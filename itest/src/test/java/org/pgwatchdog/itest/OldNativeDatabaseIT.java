package org.pgwatchdog.itest;

import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/// [LegacyDatabaseCases] among natives of 3.3 or 3.4 and nodes of ours, and orders at any of their pools.
@RequiresOldPgpool
@ParameterizedClass(name = "{0}")
@MethodSource("mixed")
class OldNativeDatabaseIT extends LegacyDatabaseCases {
    static Stream<DatabaseVariant> mixed() {
        return DatabaseVariant.ledByEitherKind("NNJ-relay,NJJ-managed");
    }

    @Scenario
    void detachingAndAttachingAtAnyPoolConcernsAll() {
        detachAndAttachAtEachPool();
    }

    @Scenario
    void theToolsOfThePoolsAskAndOrderOurDaemons() {
        askAndOrderOurDaemons();
    }

    @Scenario
    void aLostStandbyIsRecoveredByAnOrderToTheLeader() {
        recoverAStandbyAt(cluster.leader());
    }

    @Scenario
    void aLostStandbyIsRecoveredByAnOrderToAStandby() {
        recoverAStandbyAt(standbyUnlikeLeader());
    }
}
