package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.itest.systemd.DebianRelease;
import org.pgwatchdog.itest.systemd.ManualPage;

/// The tutorial's commands for RHEL, on Debian 13 with the paths and units of the PostgreSQL project's RPMs and with firewalld.
/// In CI, [NewClusterIT] forms the cluster, and [PackageIT] has a host with the RPM package.
@Tag("night")
@RequiresSystemd
@RunsDatabases
class RpmLayoutIT {
    private static final String PAGE = "start/tutorial.md";
    private static final String HBA = "/var/lib/pgsql/17/data/pg_hba.conf";

    @Test
    void theClusterFormsAndServesClients() throws IOException {
        try (var cluster = InstalledCluster.withDisks(DebianRelease.TRIXIE, 3)) {
            String start = new ManualPage(PAGE).blockAfter("the units have other names:");
            for (int id : cluster.backends()) {
                cluster.type(
                        id,
                        "/checkout/itest/src/test/resources/operator/rpm-layout.sh; sync -f /; dpkg -i pgwatchdog_*.deb");
                assertThat(cluster.type(id, PAGE, "To see the changes without making them"))
                        .contains("pgpool.conf: created from its sample", "next: " + start.strip());
            }
            assertThatDoctorNamesTheClosedPorts(cluster);
            cluster.backends().forEach(id -> cluster.type(id, start));
            cluster.awaitCluster(0);

            try (var client = new WritingClient(cluster)) {
                cluster.awaitStatus(
                        status -> status.contains("no acknowledged commit would be lost"));
                if (TestEnvironment.isNight()) {
                    crashAndLosePower(cluster, client);
                }
            }
        }
    }

    /// In CI, [NewClusterIT] and [FailoverPredictionIT] have such failures with Debian's layout.
    private static void crashAndLosePower(InstalledCluster cluster, WritingClient client) {
        cluster.sh(
                0,
                "echo 'host all all 198.51.100.0/99 md5' >>%s; systemctl kill -s KILL postgresql-17"
                        .formatted(HBA));
        cluster.awaitSuccessorOf(0);
        client.awaitWrite();
        cluster.awaitStatus(status ->
                status.replaceAll("\\s+", " ")
                        .matches(".*does not start.{0,80}could not load .*pg_hba.conf.*"));
        cluster.sh(0, "sed -i '$d' " + HBA + "; pgwatchdog database follow 0");
        cluster.awaitCluster(cluster.primary());
        assertThat(cluster.type(1, "pgwatchdog explain"))
                .containsPattern(
                        "Lost WAL: +no (WAL|acknowledged commit) is lost|contain no acknowledged");

        cluster.failPower();
        client.assertClusterIsSound();
    }

    private static void assertThatDoctorNamesTheClosedPorts(InstalledCluster cluster) {
        String doctor = "command pgwatchdog doctor | tr -s ' \\n' ' '";
        cluster.sh(2, "systemctl start firewalld; firewall-cmd --state");
        cluster.await(
                "the closed ports",
                () ->
                        Optional.of(cluster.type(2, doctor))
                                .filter(report ->
                                        !report.contains(
                                                "--add-port=9000/tcp --add-port=9694/udp")));

        cluster.type(2, PAGE, "open the ports:");

        cluster.await(
                "the open ports",
                () ->
                        Optional.of(cluster.type(2, doctor))
                                .filter(report -> !report.contains("firewalld admits")));
    }
}
