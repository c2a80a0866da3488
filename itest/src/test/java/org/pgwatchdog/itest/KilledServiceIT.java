package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.pgwatchdog.itest.net.AddressEvents;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.net.Layout;
import org.pgwatchdog.itest.net.Safety;
import org.pgwatchdog.itest.net.TestHosts;
import org.pgwatchdog.itest.systemd.ShippedUnit;
import org.pgwatchdog.itest.systemd.SystemdHost;

/// The daemon under the shipped unit is killed, alone or with all that belongs to its service: its address goes at once,
/// and no other host ever has it at the same time.
@RequiresSystemd
class KilledServiceIT {

    private static final Duration START = Duration.ofSeconds(90);

    /// What a guard takes, on a machine that does much else. The lease is 40 s, so that the kernel would need longer.
    private static final Duration GUARD = Duration.ofSeconds(5);

    /// Nothing but the guards may drop the address here.
    private static final String ALONE =
            """
            [Service]
            Restart=no
            ExecStopPost=
            """;

    private static final String OWN =
            """
            local_pgpool = off
            bridge_mode = 'off'
            vip_interface = 'eth0'
            delegate_ip = '%s'
            wd_heartbeat_keepalive = 1
            wd_heartbeat_deadtime = %d
            wd_priority = %d
            """;

    private static final String BY_COMMAND =
            """
            vip_method = 'command'
            if_cmd_path = '/sbin'
            if_up_cmd = '/sbin/ip addr add $_IP_$/24 dev eth0 label eth0:0'
            if_down_cmd = '/sbin/ip addr del $_IP_$/24 dev eth0'
            arping_cmd = '/bin/true'
            """;

    private static final String BY_ADDRESS = "vip_method = 'address'\n";

    /// Ways to kill a service, each as root on its host; `$main` is its main process, `$group` its control group.
    private static final String DAEMON = "kill -9 $main";

    private static final String BY_SYSTEMCTL = "systemctl kill -s KILL pgwatchdog.service";
    private static final String BY_KERNEL = "echo 1 >/sys/fs/cgroup$group/cgroup.kill";

    private static final String DOCTOR =
            "/opt/pgwatchdog/bin/pgwatchdog doctor -f /etc/pgpool2/pgpool.conf -f /etc/pgpool2/pgwatchdog.conf";

    private final List<SystemdHost> machines = new ArrayList<>();
    private final List<AddressEvents> events = new ArrayList<>();
    private TestHosts hosts;

    @AfterEach
    void close() {
        events.forEach(AddressEvents::close);
        machines.forEach(SystemdHost::close);
        if (hosts != null) {
            hosts.close();
        }
    }

    /// By day the daemon alone once, and the kernel's kill of all at once, the hardest, in both ways to hold the address.
    static Stream<Arguments> kills() {
        return Stream.of(
                        Arguments.of(DAEMON, BY_ADDRESS, ""),
                        Arguments.of(BY_KERNEL, BY_ADDRESS, "fd00:9::100"),
                        Arguments.of(BY_KERNEL, BY_COMMAND, ""),
                        Arguments.of(BY_SYSTEMCTL, BY_ADDRESS, ""),
                        Arguments.of(DAEMON, BY_COMMAND, ""))
                .limit(TestEnvironment.isNight() ? 5 : 3);
    }

    @ParameterizedTest
    @MethodSource("kills")
    void theAddressGoesWithTheProcess(String kill, String method, String ipv6) {
        hosts = TestHosts.create(Layout.SWITCH, 1, 0);
        String vip = ipv6.isEmpty() ? hosts.vip() : ipv6;
        boot(0, vip, 60, method);
        SystemdHost machine = machines.getFirst();
        machine.write("/etc/systemd/system/pgwatchdog.service.d/alone.conf", ALONE);
        machine.run("systemctl", "daemon-reload").orThrow();
        start(0);
        awaitHeld(0);
        awaitGuard(0);

        LocalDateTime killed = kill(0, kill);

        Await.until(
                "the end of the address",
                GUARD,
                () -> went(0, killed).isPresent() ? Optional.empty() : Optional.of(journal(0)));
        Duration took = Duration.between(killed, went(0, killed).orElseThrow());
        System.out.printf("address gone %d ms after: %s%n", took.toMillis(), kill);
        assertThat(took).isLessThan(GUARD);
    }

    @Test
    void noOtherHostHasTheAddressAtTheSameTime() {
        hosts = TestHosts.create(Layout.SWITCH, 3, 0);
        IntStream.range(0, 3).forEach(id -> boot(id, hosts.vip(), 6, BY_ADDRESS));
        start(0);
        start(1);
        start(2);
        Await.until(
                "a leader",
                START,
                () -> holder().isPresent() ? Optional.empty() : Optional.of(journal(0)));
        Await.during("the cluster settles", Duration.ofSeconds(8), Optional::empty);
        int leader = holder().orElseThrow();

        LocalDateTime killed = kill(leader, BY_KERNEL);

        List<Integer> others = IntStream.range(0, 3).filter(id -> id != leader).boxed().toList();
        Await.until(
                "a successor",
                START,
                () ->
                        came(others, killed).isPresent()
                                ? Optional.empty()
                                : Optional.of(journal(others.getFirst())));
        assertThat(went(leader, killed)).as(Safety.ONE_HOLDER).isPresent();
        assertThat(went(leader, killed).orElseThrow())
                .as(Safety.ONE_HOLDER)
                .isBeforeOrEqualTo(came(others, killed).orElseThrow());
    }

    /// All guards drop the address by that program.
    @Test
    void withoutTheProgramIpTheOperatorAndTheOtherNodeAreWarned() {
        hosts = TestHosts.create(Layout.SWITCH, 2, 0);
        boot(0, hosts.vip(), 6, BY_ADDRESS);
        boot(1, hosts.vip(), 6, BY_ADDRESS);
        machines.forEach(machine ->
                machine.run("rm", "-f", "/sbin/ip", "/usr/sbin/ip", "/bin/ip", "/usr/bin/ip")
                        .orThrow());

        start(0);
        start(1);

        Await.until(
                "a leader",
                START,
                () -> holder().isPresent() ? Optional.empty() : Optional.of(journal(0)));
        int leader = holder().orElseThrow();
        awaitGuard(leader);
        assertThat(journal(leader)).contains("the guard needs the program ip (package iproute2)");
        assertThat(
                        machines.get(leader)
                                .run(START, "sh", "-c", DOCTOR)
                                .output()
                                .replaceAll("\\s+", " "))
                .containsPattern(
                        "guard warn\\w* the guard cannot release the virtual IP if the daemon is killed")
                .contains("install iproute2");
        assertThat(
                        machines.get(1 - leader)
                                .run("sh", "-c", "cat /var/lib/pgwatchdog/*.votes")
                                .output())
                .as("what the other node has promised")
                .contains(" lingers");
    }

    private void boot(int id, String vip, int deadtime, String method) {
        SystemdHost machine = SystemdHost.boot(hosts.host(id));
        machines.add(machine);
        events.add(AddressEvents.of(hosts.host(id), vip));
        ShippedUnit.install(machine);
        ShippedUnit.configure(
                machine, hosts.hosts(), id, OWN.formatted(vip, deadtime, 9 - id) + method);
    }

    private void start(int id) {
        machines.get(id).run("systemctl", "start", ShippedUnit.NAME).orThrow();
    }

    /// @return a moment just before
    private LocalDateTime kill(int id, String how) {
        SystemdHost machine = machines.get(id);
        String main = machine.property(ShippedUnit.NAME, "MainPID");
        String group = machine.property(ShippedUnit.NAME, "ControlGroup");
        String script = "main=" + main + " group=" + group + "; " + how;
        machine.expectDaemonExit();
        LocalDateTime now = LocalDateTime.now();
        machine.run("sh", "-c", script).orThrow();
        return now;
    }

    private void awaitHeld(int id) {
        Await.until(
                "the address",
                START,
                () ->
                        events.get(id).changes().isEmpty()
                                ? Optional.of(journal(id))
                                : Optional.empty());
    }

    private void awaitGuard(int id) {
        Await.untilTrue(
                "a guard outside of the service",
                START,
                () ->
                        machines.get(id)
                                .run("systemctl", "is-active", "pgwatchdog-guard@*")
                                .succeeded());
        // It has been started; it hears what to do a moment later.
        Await.during("the guard hears", Duration.ofSeconds(2), Optional::empty);
    }

    private Optional<LocalDateTime> went(int id, LocalDateTime after) {
        return events.get(id).first(false, after);
    }

    private Optional<LocalDateTime> came(List<Integer> ids, LocalDateTime after) {
        return ids.stream()
                .flatMap(id -> events.get(id).first(true, after).stream())
                .min(LocalDateTime::compareTo);
    }

    private Optional<Integer> holder() {
        return hosts.holders().stream().findFirst();
    }

    private String journal(int id) {
        return machines.get(id).journal(ShippedUnit.NAME);
    }
}
