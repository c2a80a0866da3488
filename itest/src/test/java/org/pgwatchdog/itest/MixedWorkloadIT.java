package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.itest.net.Safety;

/// The primary's host loses power under the mixed workload, and returns. Every server must follow the new primary without an operator.
///
/// CI has time for one round, and the night tests play ten. `-Ditest.rounds` sets another number.
@RequiresSystemd
@RunsDatabases
@Tag("basic")
class MixedWorkloadIT {
    @Test
    void noServerCrashesOrStaysBehind() throws IOException {
        int rounds = Integer.getInteger("itest.rounds", TestEnvironment.isNight() ? 10 : 1);
        try (var loaded = new LoadedCluster()) {
            loaded.create();
            InstalledCluster cluster = loaded.hosts();
            try (var writer = new SteadyWriter(cluster.network())) {
                writer.awaitWrite(cluster);
                for (int round = 0; round < rounds; round++) {
                    cluster.awaitStatus(status -> status.contains("Failover: ready"));
                    loaded.playRound(awaitMoment -> losePrimary(cluster, writer, awaitMoment));
                }
            }
        }
    }

    private static void losePrimary(
            InstalledCluster cluster, SteadyWriter writer, Runnable awaitMoment) {
        int old = cluster.primary();
        awaitMoment.run();
        writer.outlastLossOf(cluster, old);
        assertThat(writer.missingRows(cluster)).as(() -> Safety.ROWS + cluster.logs()).isEmpty();
    }
}
