package org.pgwatchdog.itest;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.systemd.DebianRelease;
import org.pgwatchdog.itest.systemd.OperatorHosts;

/// Patroni decides which database is the primary, and no pool is told. The pools follow it all the same.
@Tag("night")
@RequiresSystemd
@RunsDatabases
class PatroniIT {
    private static final String SCRIPT = "patroni.sh";

    /// Longer than `sr_check_period`.
    private static final Duration REPLICATION_CHECK = Duration.ofSeconds(12);

    @Test
    void detachedStandbyThatPatroniPromotesGetsTheWrites() throws Exception {
        try (var hosts = OperatorHosts.boot(DebianRelease.TRIXIE)) {
            begin(hosts);

            detachTheOnlyCandidate(hosts);
            hosts.pullCable(0);

            hosts.awaitBackends(2, "down standby", "up primary", "up standby");
            hosts.awaitWrites(2);
        }
    }

    /// The host is lost while the replication check of Pgpool-II waits for it. That check holds a lock which the attachment needs.
    @Test
    void detachedStandbyThatPatroniPromotesInPlaceOfAFrozenPrimaryGetsTheWrites() throws Exception {
        try (var hosts = OperatorHosts.boot(DebianRelease.TRIXIE)) {
            begin(hosts);
            detachTheOnlyCandidate(hosts);

            hosts.shell(0, "systemctl kill -s STOP patroni");
            Await.elapse(REPLICATION_CHECK);
            hosts.pullCable(0);

            hosts.awaitBackends(2, "down standby", "up primary", "up standby");
            hosts.awaitWrites(2);
        }
    }

    /// The pools' own health check would take longer than this test waits.
    @Test
    void standbyThatPatroniPromotesInPlaceOfAStoppedPrimaryGetsTheWrites() throws Exception {
        try (var hosts = OperatorHosts.boot(DebianRelease.TRIXIE)) {
            begin(hosts);

            hosts.typeOnAll(SCRIPT, "patient");
            hosts.type(SCRIPT, "stop", 0);

            hosts.awaitWrites(2);
        }
    }

    private static void detachTheOnlyCandidate(OperatorHosts hosts) {
        hosts.type(SCRIPT, "detach", 1);
        hosts.awaitBackends(2, "up primary", "down standby", "up standby");
        hosts.type(SCRIPT, "nofailover", 2);
    }

    private static void begin(OperatorHosts hosts) {
        hosts.typeOnAll(SCRIPT, "database");
        hosts.type(SCRIPT, "lead", 0);
        hosts.typeOnAll("first-day.sh", "pool");
        hosts.typeOnAll(SCRIPT, "pool");
        hosts.typeOnAll("first-day.sh", "watchdog");
        hosts.awaitBackends(2, "up primary", "up standby", "up standby");
        hosts.awaitWrites(2);
    }
}
