package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDateTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.itest.cluster.DaemonLauncher;
import org.pgwatchdog.itest.net.AddressEvents;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.net.Command;
import org.pgwatchdog.itest.net.Layout;
import org.pgwatchdog.itest.net.Netns;
import org.pgwatchdog.itest.net.TestHosts;

/// The daemon as process 1 of a container with the host's network, killed as `docker kill` does: the kernel ends
/// everything in the container with it.
@RequiresHosts
class KilledContainerIT {

    private static final Duration START = Duration.ofSeconds(90);
    private static final Duration KERNEL = Duration.ofSeconds(5);

    private static final String CONF =
            """
            hostname0 = '%1$s'
            wd_port0 = 9000
            pgpool_port0 = 9999
            heartbeat_hostname0 = '%1$s'
            heartbeat_port0 = 9694
            local_pgpool = off
            bridge_mode = 'off'
            vip_method = 'address'
            vip_interface = 'eth0'
            delegate_ip = '%2$s'
            wd_heartbeat_deadtime = 60
            control_socket_dir = '%3$s'
            wd_ipc_socket_dir = '%3$s'
            state_dir = '%3$s'
            http_listen = ''
            vip_bound_to_process = on
            """;

    @TempDir Path directory;
    private TestHosts hosts;

    @AfterEach
    void close() {
        hosts.close();
    }

    @Test
    void anAddressBoundToTheProcessGoesWithTheContainer() throws IOException {
        hosts = TestHosts.create(Layout.SWITCH, 1, 0);
        Netns host = hosts.host(0);
        Path conf = directory.resolve("pgpool.conf");
        Files.writeString(conf, CONF.formatted(host.address(), hosts.vip(), directory));
        Files.writeString(directory.resolve("pgpool_node_id"), "0\n");
        Path log = directory.resolve("log");
        try (AddressEvents events = AddressEvents.of(host, hosts.vip())) {
            Process container =
                    host.start(
                            log,
                            Map.of(),
                            List.of(
                                    "unshare",
                                    "--pid",
                                    "--fork",
                                    "--mount-proc",
                                    "--kill-child",
                                    DaemonLauncher.program(DaemonLauncher.CHECKOUT).toString(),
                                    "run",
                                    "-f",
                                    conf.toString()));
            Await.until("the address", START, () -> said(events.changes().isEmpty(), log));
            assertThat(hosts.client().run(START, "ping", "-c1", "-W5", hosts.vip()).succeeded())
                    .as("neighbours reach it")
                    .isTrue();

            long first = firstOf(container);
            LocalDateTime killed = LocalDateTime.now();
            Command.mustRun("kill", "-9", String.valueOf(first));

            Await.until("its end", KERNEL, () -> said(events.first(false, killed).isEmpty(), log));
        }
    }

    /// Process 1 of the container, as this machine sees it.
    private static long firstOf(Process container) {
        return container.toHandle().children().findFirst().orElseThrow().pid();
    }

    private static Optional<String> said(boolean waiting, Path log) {
        try {
            return waiting ? Optional.of(Files.readString(log)) : Optional.empty();
        } catch (IOException e) {
            return Optional.of(e.toString());
        }
    }
}
