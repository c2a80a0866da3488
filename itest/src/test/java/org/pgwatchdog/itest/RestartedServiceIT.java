package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.parallel.Isolated;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.itest.net.AddressEvents;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.net.Command;
import org.pgwatchdog.itest.net.ConnectionMeter;
import org.pgwatchdog.itest.net.ConnectionMeter.Attempt;
import org.pgwatchdog.itest.net.EchoPort;
import org.pgwatchdog.itest.net.Layout;
import org.pgwatchdog.itest.net.Safety;
import org.pgwatchdog.itest.net.TestHosts;
import org.pgwatchdog.itest.systemd.ShippedUnit;
import org.pgwatchdog.itest.systemd.SystemdHost;

/// `systemctl restart pgwatchdog` on the leader, under the shipped unit: the virtual IP stays where it is, and clients
/// notice nothing. If the daemon does not come back, another node takes the address in time.
///
/// It runs alone: beside other clusters a start takes longer than the others wait for the leader.
@Isolated
@RequiresSystemd
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RestartedServiceIT {
    private static final int NODES = 3;
    private static final int RESTARTS = 5;
    private static final int POOL = 9999;
    private static final String READY = "http://127.0.0.1:9900/readyz";
    private static final Duration PERIOD = Duration.ofMillis(5);
    private static final Duration START = Duration.ofSeconds(90);

    /// The promises of the others, the kernel's lateness, an election, and a machine that does much else.
    private static final Duration TAKEOVER = Duration.ofSeconds(20);

    private static final String OWN =
            """
            local_pgpool = off
            bridge_mode = 'off'
            vip_method = 'address'
            vip_interface = 'eth0'
            delegate_ip = '%s'
            wd_priority = %d
            """;

    private final List<SystemdHost> machines = new ArrayList<>();
    private final List<AddressEvents> events = new ArrayList<>();
    private final List<EchoPort> pools = new ArrayList<>();
    private TestHosts hosts;

    @BeforeAll
    void startCluster() {
        hosts = TestHosts.create(Layout.SWITCH, NODES, 1);
        for (int id = 0; id < NODES; id++) {
            SystemdHost machine = SystemdHost.boot(hosts.host(id));
            machines.add(machine);
            events.add(AddressEvents.of(hosts.host(id), hosts.vip()));
            pools.add(new EchoPort(hosts.host(id), POOL));
            ShippedUnit.install(machine);
            ShippedUnit.configure(machine, hosts.hosts(), id, OWN.formatted(hosts.vip(), 9 - id));
        }
    }

    /// Starts what does not run.
    @BeforeEach
    void startServices() {
        machines.forEach(machine ->
                machine.run("systemctl", "start", "--no-block", ShippedUnit.NAME).orThrow());
        for (SystemdHost machine : machines) {
            Await.untilTrue(
                    machine + " runs",
                    START,
                    () -> machine.property(ShippedUnit.NAME, "ActiveState").equals("active"));
        }
        Await.until("a leader", START, () -> complaint(leader().isPresent(), 0));
        Await.during("the cluster settles", Duration.ofSeconds(4), Optional::empty);
    }

    @AfterAll
    void close() {
        events.forEach(AddressEvents::close);
        pools.forEach(EchoPort::close);
        machines.forEach(SystemdHost::close);
        if (hosts != null) {
            hosts.close();
        }
    }

    @Test
    @Order(1)
    void clientsNoticeNothing() throws IOException {
        int leader = leader().orElseThrow();
        assertThat(journal(leader)).as("Java takes the cache of classes").doesNotContain("[aot]");
        LocalDateTime begun = LocalDateTime.now();
        List<Attempt> attempts;
        try (Socket session =
                        hosts.client().call(Command.PATIENCE, () -> new Socket(hosts.vip(), POOL));
                ConnectionMeter meter =
                        new ConnectionMeter(hosts.client(), hosts.vip(), POOL, PERIOD)) {
            for (int count = 0; count < RESTARTS; count++) {
                restart(leader).orThrow();
                Await.until(
                        "the same leader",
                        TAKEOVER,
                        () -> complaint(leader().filter(id -> id == leader).isPresent(), leader));
                assertThat(answers(session, count)).as(() -> journal(leader)).isTrue();
            }
            attempts = meter.finish();
        }
        for (int id = 0; id < NODES; id++) {
            boolean gone = events.get(id).first(false, begun).isPresent();
            boolean came = events.get(id).first(true, begun).isPresent();
            assertThat(gone).as("gone from " + id + ": " + journal(leader)).isFalse();
            assertThat(came && id != leader).as("came to " + id).isFalse();
        }
        assertThat(attempts)
                .hasSizeGreaterThan(RESTARTS * 10)
                .noneMatch(Attempt::failed)
                .noneMatch(Attempt::wasCut);
    }

    @Test
    @Order(4)
    void whoDoesNotComeBackLosesTheAddressInTime() {
        int leader = leader().orElseThrow();
        machines.get(leader).write("/etc/pgpool2/pgwatchdog.conf", "vip_method = 'nonsense'\n");
        machines.get(leader).expectDaemonExit();
        LocalDateTime begun = LocalDateTime.now();

        assertThat(restart(leader).succeeded()).isFalse();

        Await.until(
                "another leader",
                TAKEOVER,
                () -> complaint(leader().filter(id -> id != leader).isPresent(), leader));
        int next = leader().orElseThrow();
        LocalDateTime gone =
                events.get(leader)
                        .first(false, begun)
                        .orElseThrow(() -> new AssertionError(Safety.ONE_HOLDER));
        LocalDateTime came = events.get(next).first(true, begun).orElseThrow();
        System.out.printf(
                "not back: gone after %d ms, elsewhere after %d ms%n",
                Duration.between(begun, gone).toMillis(), Duration.between(begun, came).toMillis());
        assertThat(gone).as(Safety.ONE_HOLDER).isBeforeOrEqualTo(came);
    }

    /// As after `apt upgrade` on all hosts at the same time.
    @Test
    @Order(2)
    void simultaneousRestartsTakeTurnsAndKeepTheSessions() throws IOException {
        int leader = leader().orElseThrow();
        LocalDateTime begun = LocalDateTime.now();
        try (Socket session =
                hosts.client().call(Command.PATIENCE, () -> new Socket(hosts.vip(), POOL))) {
            List<String> before = invocations();

            Task.each("restart", List.of(0, 1, 2), NODES, this::restart).forEach(Command::orThrow);

            assertThat(invocations()).doesNotContainAnyElementsOf(before);
            assertThat(answers(session, 1)).as(() -> journal(leader)).isTrue();
        }
        assertThat(events.get(leader).first(false, begun)).as(() -> journal(leader)).isEmpty();
        assertThat(leader()).contains(leader);
    }

    /// As configuration management does it: each restart begins as soon as the previous command has returned.
    @Test
    @Order(2)
    void restartsOnAllHostsInTurnKeepTheSessions() throws IOException {
        int leader = leader().orElseThrow();
        try (Socket session =
                hosts.client().call(Command.PATIENCE, () -> new Socket(hosts.vip(), POOL))) {
            for (int step = 1; step <= NODES + 1; step++) {
                int id = (leader + step) % NODES;
                restart(id).orThrow();
                assertThat(machines.get(id).run("curl", "-sf", READY).succeeded())
                        .as(() -> journal(id))
                        .isTrue();
            }
            assertThat(answers(session, 1)).as(() -> journal(leader)).isTrue();
        }
        assertThat(leader()).contains(leader);
    }

    @Test
    @Order(3)
    void aStopStillHandsOver() {
        int leader = leader().orElseThrow();
        machines.get(leader).run("systemctl", "stop", ShippedUnit.NAME).orThrow();
        assertThat(hosts.host(leader).holds(hosts.vip())).as(Safety.ONE_HOLDER).isFalse();
        Set<Integer> holders = hosts.holders();
        assertThat(holders).as(Safety.ONE_HOLDER).hasSizeLessThan(2);
        assertThat(holders).as(() -> journal(leader)).hasSize(1);
    }

    private Command restart(int id) {
        return machines.get(id).run(START, "systemctl", "restart", ShippedUnit.NAME);
    }

    private List<String> invocations() {
        return machines.stream()
                .map(one -> one.property(ShippedUnit.NAME, "InvocationID"))
                .toList();
    }

    private static boolean answers(Socket session, int word) {
        try {
            session.getOutputStream().write(word);
            return session.getInputStream().read() == word;
        } catch (IOException _) {
            return false;
        }
    }

    /// The node that holds the address on a lease.
    private Optional<Integer> leader() {
        return IntStream.range(0, NODES)
                .boxed()
                .filter(id ->
                        machines.get(id)
                                .run("curl", "-sf", "http://127.0.0.1:9900/leader")
                                .succeeded())
                .findFirst();
    }

    private Optional<String> complaint(boolean done, int id) {
        return done ? Optional.empty() : Optional.of(journal(id));
    }

    private String journal(int id) {
        return machines.get(id).journal(ShippedUnit.NAME);
    }
}
