package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.itest.cluster.BuiltPackages;
import org.pgwatchdog.itest.systemd.DebianRelease;
import org.pgwatchdog.itest.systemd.OperatorHosts;
import org.pgwatchdog.itest.systemd.SystemdHost;

/// An operator's first day on other releases of Debian than this machine's, with the Pgpool-II, PostgreSQL and systemd of
/// each: three hosts with native watchdogs, then with ours. Then a standby's host dies, the primary, and all databases.
@RequiresSystemd
@RunsDatabases
@Tag("night")
class DebianReleasesIT {
    private static final String SCRIPT = "first-day.sh";

    /// Long enough for each pool to give up all backends.
    private static final Duration OUTAGE = Duration.ofSeconds(15);

    /// Long enough for a wrong order to reach all pools.
    private static final Duration SETTLING = Duration.ofSeconds(10);

    @Test
    void theNewestRelease() throws Exception {
        installAndSurviveTheDatabases(DebianRelease.TRIXIE);
    }

    @Test
    void theOldestRelease() throws Exception {
        var _ = BuiltPackages.addXzPackage();
        installAndSurviveTheDatabases(DebianRelease.BULLSEYE);
    }

    private static void installAndSurviveTheDatabases(DebianRelease release) throws Exception {
        try (var hosts = OperatorHosts.boot(release)) {
            hosts.typeOnAll(SCRIPT, "database", "pool", "watchdog");
            hosts.awaitWrites(2);

            loseAHost(hosts);
            loseAHostUntilItsPoolGivesUp(hosts);
            assertThat(hosts.status(2)).doesNotContain("down").containsPattern("(?m)^0 .* primary");

            database("stop", hosts.machine(0));
            hosts.awaitWrites(2);

            database("stop", hosts.machine(1));
            database("stop", hosts.machine(2));
            Thread.sleep(OUTAGE);
            database("start", hosts.machine(1));
            database("start", hosts.machine(2));
            hosts.awaitWrites(2);
            for (SystemdHost machine : hosts.machines()) {
                assertThat(machine.property("pgpool2", "NRestarts"))
                        .as(() -> machine.journal("pgpool2"))
                        .isEqualTo("0");
            }
        }
    }

    private static void loseAHost(OperatorHosts hosts) {
        hosts.pullCable(1);
        hosts.awaitStatus(2, "a quarantine", status -> status.contains("quarantine"));
        hosts.awaitWrites(2);
        hosts.plugCable(1);
        hosts.awaitStatus(
                2,
                "all backends",
                status -> !status.contains("quarantine") && !status.contains("down"));
    }

    /// When the cable is back, the host's pool detaches living backends, as if an operator had ordered it.
    private static void loseAHostUntilItsPoolGivesUp(OperatorHosts hosts)
            throws InterruptedException {
        hosts.pullCable(1);
        hosts.awaitJournal(1, "pgpool2", "health check failed on node");
        hosts.plugCable(1);
        Thread.sleep(SETTLING);
    }

    private static void database(String order, SystemdHost machine) {
        String version = machine.run("ls", "/etc/postgresql").orThrow().output().strip();
        machine.run("systemctl", order, "postgresql@" + version + "-main").orThrow();
    }
}
