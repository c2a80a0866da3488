package org.pgwatchdog.core.machine;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pgwatchdog.core.Configs;
import org.pgwatchdog.core.SoloNode;
import org.pgwatchdog.core.model.WatchdogConfig;
import org.pgwatchdog.core.model.WatchdogState;

/// Two nodes start, and all other hosts are silent.
final class LoadingStateTest {
    @ParameterizedTest
    @CsvSource({
        "3, true, false, JOINING",
        "5, true, false, LOADING",
        "3, false, false, LOADING",
        "3, true, true, LOADING"
    })
    void onlyAMajorityOfPgwatchdogsWithAClusterRecordStopsWaiting(
            int nodes, boolean record, boolean builtIn, WatchdogState expected) {
        var failover =
                new WatchdogConfig.Failover(
                        true,
                        true,
                        false,
                        true,
                        false,
                        WatchdogConfig.Failover.VOTE_LIFETIME_MIN,
                        record);
        SoloNode node =
                new SoloNode(
                        Configs.bridged(0, nodes, failover)
                                .withLease(Configs.leased(0, nodes, 1).lease()));
        node.meet(
                builtIn
                        ? Configs.nativeInfo(1, WatchdogState.LOADING)
                        : Configs.leasedInfo(1, WatchdogState.LOADING, Configs.promised(1, 2)));
        node.pass(Duration.ofMillis(1100));
        assertThat(node.state()).isEqualTo(expected);
    }
}
