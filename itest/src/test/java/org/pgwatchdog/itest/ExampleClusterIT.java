package org.pgwatchdog.itest;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.itest.net.Command;
import org.pgwatchdog.itest.systemd.DebianRelease;
import org.pgwatchdog.itest.systemd.OperatorHosts;

/// The cluster that most operators have: "Pgpool-II + Watchdog Setup Example" of Pgpool-II's manual, with its scripts. pgwatchdog
/// takes the place of the native watchdogs, and all that the example shows goes on working.
@Tag("night")
@RequiresSystemd
@RunsDatabases
class ExampleClusterIT {
    private static final String SCRIPT = "example-cluster.sh";

    /// All hosts of the example let each other in by this key.
    private static final Path KEY = Path.of("target", "example-cluster-key");

    @BeforeAll
    static void prepare() throws Exception {
        Files.deleteIfExists(KEY);
        Command.run(
                        Duration.ofMinutes(1),
                        List.of("ssh-keygen", "-q", "-t", "rsa", "-N", "", "-f", KEY.toString()))
                .orThrow();
    }

    @Test
    void recoversFailsOverAndFollows() throws Exception {
        try (var hosts = OperatorHosts.boot(DebianRelease.TRIXIE)) {
            hosts.typeOnAll(SCRIPT, "host");
            hosts.type(SCRIPT, "primary", 0);
            hosts.typeOnAll(SCRIPT, "pool", "watchdog");
            hosts.awaitBackends(2, "up primary", "down standby", "down standby");

            hosts.type(SCRIPT, "recover", 1);
            hosts.type(SCRIPT, "recover", 2);
            hosts.awaitBackends(2, "up primary", "up standby", "up standby");

            hosts.machine(0).run("pkill", "-QUIT", "-o", "-x", "postgres").orThrow();
            hosts.awaitBackends(2, "down standby", "up primary", "up standby");

            hosts.type(SCRIPT, "recover", 0);
            hosts.awaitBackends(2, "up standby", "up primary", "up standby");
        }
    }
}
