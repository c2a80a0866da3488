package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pgwatchdog.itest.InstalledCluster.STEP;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.net.Safety;

/// The procedure of docs/failures.md for the last host of a cluster.
///
/// All three hosts are isolated from each other, so that each is in the situation of the last host. One cluster thus tests the
/// procedure for the primary and for the standbys.
@RequiresSystemd
@Turn(databases = true, minutes = 2)
class LostMajorityIT {
    @Test
    void lastServerAcceptsWritesAgain() throws IOException {
        try (var cluster = new InstalledCluster(3)) {
            cluster.createAsInTheReadme();
            List<String> acknowledged;
            try (var client = new WritingClient(cluster)) {
                cluster.awaitStatus(
                        status -> status.contains("no acknowledged commit would be lost"));
                client.awaitWrite();
                acknowledged = client.acknowledged();
            }
            cluster.machines().forEach(host -> host.host().ip("link", "set", "eth0", "down"));
            Await.untilTrue(
                    "the suspension of the primary",
                    STEP,
                    () -> cluster.sh(0, "ps -o state= -C postgres").contains("T"));

            for (int id : cluster.backends()) {
                cluster.type(id, "failures.md", "Run them as root on the remaining host:");
                cluster.sql(id, "INSERT INTO written VALUES (0)");
                assertThat(cluster.sql(id, "DELETE FROM written WHERE n = 0"))
                        .isEqualTo("DELETE 1");
            }
            assertThat(cluster.sql(0, "SELECT n FROM written").lines())
                    .as(Safety.ROWS)
                    .containsAll(acknowledged);
            assertThat(List.of(1, 2))
                    .as(Safety.ROWS)
                    .anySatisfy(id ->
                            assertThat(cluster.sql(id, "SELECT n FROM written").lines())
                                    .containsAll(acknowledged));
        }
    }
}
