package org.pgwatchdog.daemon.readiness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pgwatchdog.core.model.WatchdogState.LEADER;
import static org.pgwatchdog.core.model.WatchdogState.LOST;
import static org.pgwatchdog.core.model.WatchdogState.STANDBY;
import static org.pgwatchdog.daemon.Samples.node;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.daemon.Samples;
import org.pgwatchdog.replication.rules.ClusterView;

final class EvidenceRoundTest {
    @Test
    void onlyTheSilenceOfAJoinedNodeOutdatesTheEvidence() {
        ClusterSnapshot cluster = Samples.snapshot(LEADER);
        var scope = EvidenceRound.Scope.of(new ClusterView(true, false, 0, Set.of(0, 1)), cluster);
        Duration silence = Duration.ofSeconds(10);

        assertThat(scope.hasSilentAmong(cluster.nodes())).isFalse();
        assertThat(scope.hasSilentAmong(List.of(node(1, STANDBY, silence)))).isTrue();
        assertThat(scope.hasSilentAmong(List.of(node(2, LOST, silence)))).isFalse();
    }
}
