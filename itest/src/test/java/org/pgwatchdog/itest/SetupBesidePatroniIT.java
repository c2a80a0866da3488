package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.systemd.DebianRelease;
import org.pgwatchdog.itest.systemd.ManualPage;

/// `setup` accepts Patroni's server only after it has been handed over as in docs/start/from-patroni.md.
@RequiresSystemd
class SetupBesidePatroniIT {
    private static final ManualPage PAGE = new ManualPage("start/from-patroni.md");
    private static final String DATA = "/var/lib/patroni/data";
    private static final String FILES =
            "find /etc/pgpool2 /etc/pgwatchdog -type f -exec md5sum {} + || :";

    @Test
    void setupWaitsForTheHandover() throws IOException {
        try (InstalledCluster cluster = InstalledCluster.of(DebianRelease.TRIXIE, 1)) {
            String address = cluster.network().host(0).address();
            cluster.sh(
                    0,
                    "bash /checkout/itest/src/test/resources/operator/patroni.sh database 0 - "
                            + address);
            cluster.type(0, "dpkg -i pgwatchdog_*.deb");
            // The other nodes have unused addresses of the test's network.
            String network = address.replaceFirst("[0-9]+$", "");
            cluster.sh(0, "printf '%1$s222 pg2\\n%1$s223 pg3\\n' >>/etc/hosts".formatted(network));
            Await.untilTrue(
                    "Patroni's primary",
                    InstalledCluster.STEP,
                    () ->
                            cluster.machine(0)
                                    .journal("patroni")
                                    .contains("the leader with the lock"));
            String setup = PAGE.linesAfter("configure each host:").getFirst();
            String before = cluster.sh(0, FILES);

            for (String option : List.of(" --dry-run", "")) {
                assertThat(cluster.type(0, setup + option + " || echo exit code $?"))
                        .contains("Patroni is running on this host", "exit code 2");
            }
            cluster.type(0, PAGE.blockAfter("leaves PostgreSQL running:"));
            cluster.type(0, PAGE.blockAfter("Then disable Patroni on each host:"));
            assertThat(cluster.type(0, setup + " || echo exit code $?"))
                    .contains("is running in " + DATA, "it is in patroni.service", "exit code 2");
            assertThat(cluster.sh(0, FILES)).isEqualTo(before);

            cluster.type(0, "DATA=" + DATA + "\n" + PAGE.blockAfter("**first on `pg1`**:"));
            assertThat(cluster.type(0, setup + " --dry-run"))
                    .contains("backend_data_directory0 = '" + DATA, "postgresql@17-main.service.d")
                    .doesNotContain("from-patroni.md");
        }
    }
}
