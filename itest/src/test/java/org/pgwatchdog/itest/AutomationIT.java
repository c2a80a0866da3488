package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pgwatchdog.itest.InstalledCluster.STEP;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.itest.aws.AwsIds;
import org.pgwatchdog.itest.aws.StandInVpc;
import org.pgwatchdog.itest.cluster.BuiltPackages;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.net.Command;
import org.pgwatchdog.itest.net.Layout;
import org.pgwatchdog.itest.systemd.DebianRelease;
import org.pgwatchdog.itest.systemd.ManualPage;
import org.pgwatchdog.itest.systemd.OperatorHosts;
import org.pgwatchdog.itest.systemd.SystemdHost;

/// The playbooks of docs/operate/automation.md on Debian 13, over SSH from the first host, and the rest of that cluster's life.
@RequiresSystemd
@RunsDatabases
class AutomationIT {
    private static final String PAGE = "operate/automation.md";
    private static final String CREATE = "To create the cluster, run:";
    private static final String DIRECTORY = "/root/ansible";
    private static final String NEWER = "9.0";
    private static final Duration PLAYBOOK = Duration.ofMinutes(10);

    @Test
    void aClusterIsCreatedUpgradedAndRemoved() throws IOException {
        try (var cluster = InstalledCluster.withDisks(DebianRelease.TRIXIE, 3)) {
            cluster.backends().forEach(cluster::createDatabase);
            prepare(cluster.machines(), "s/vip: .*/vip: " + cluster.network().vip() + "/");
            assertThatKeyIsRequired(cluster.machine(0));
            assertThat(changes(cluster.machine(0), CREATE)).hasSize(3).doesNotContain(0);
            cluster.awaitCluster(0);
            assertThat(changes(cluster.machine(0), CREATE)).containsExactly(0, 0, 0);

            // In CI, PackageIT upgrades and removes the package, and FailoverPredictionIT has a
            // power failure.
            if (TestEnvironment.isNight()) {
                upgradeAndFailPower(cluster);
                removeThePackageEverywhere(cluster);
            }
        }
    }

    private static void upgradeAndFailPower(InstalledCluster cluster) throws IOException {
        try (var client = new WritingClient(cluster)) {
            cluster.sh(
                    0,
                    "cd %s; dpkg-deb -R pgwatchdog.deb tree; sed -i 's/^Version:.*/Version: %s/' tree/DEBIAN/control; dpkg-deb -Zzstd -z1 -b tree pgwatchdog.deb"
                            .formatted(DIRECTORY, NEWER));
            // The other hosts are reached over SSH, so the test runs no command there that
            // explains the restart.
            List.of(1, 2).forEach(id -> cluster.machine(id).expectDaemonExit());
            assertThat(changes(cluster.machine(0), "replace the package and run:"))
                    .hasSize(3)
                    .doesNotContain(0);
            assertThat(changes(cluster.machine(0), "replace the package and run:"))
                    .containsExactly(0, 0, 0);
            cluster.backends()
                    .forEach(id ->
                            assertThat(cluster.sh(id, "dpkg-query -W pgwatchdog")).contains(NEWER));

            cluster.failPower();
            client.assertClusterIsSound();
        }
    }

    @Test
    @Tag("night")
    void twoHostsOnAwsGetAWitnessAndAPrimaryAddress() throws IOException {
        Path votes = Files.createTempDirectory(Path.of("target"), "votes-");
        try (var hosts = OperatorHosts.boot(DebianRelease.TRIXIE, Layout.ZONES);
                var vpc = StandInVpc.withPrimaryAddress(hosts.network())) {
            hosts.addNames();
            for (int id : List.of(0, 1)) {
                hosts.createDatabase(id);
                vpc.byHand().sourceDestCheck(id, true);
                hosts.machine(id)
                        .write("/etc/pgwatchdog/pgwatchdog.conf", StandInVpc.configuration());
                hosts.shell(
                        id,
                        "mount --bind /checkout/itest/%s /mnt; chown postgres: /mnt"
                                .formatted(votes));
            }
            prepare(
                    hosts.machines().subList(0, 2),
                    "/pg3:/d; s/#pgwatchdog/pgwatchdog/; s|s3://.*|/mnt|; s/192.0.2.10/%s/; s/192.0.2.9/%s/"
                            .formatted(hosts.network().vip(), StandInVpc.PRIMARY_ADDRESS));
            SystemdHost control = hosts.machine(0);
            assertThatKeyIsRequired(control);
            Command unprepared =
                    play(
                            control,
                            InstalledCluster.KEY,
                            command(CREATE) + " -e pgwatchdog_setup_options=");
            assertThat(unprepared.succeeded()).isFalse();
            assertThat(unprepared.output()).contains("aws ec2 create-route", "Add --edit-aws");

            assertThat(changes(control, CREATE)).hasSize(2).doesNotContain(0);

            hosts.awaitStatus(
                    1,
                    "the witness and the primary address",
                    status ->
                            status.matches("(?s).*witness +ready.*")
                                    && status.matches(
                                            "(?s).*"
                                                    + StandInVpc.PRIMARY_ADDRESS
                                                    + "  on node 0 \\(\\S+, aws_route_table\\).*"));
            assertThat(vpc.leadsTo(AwsIds.MAIN_TABLE)).isPresent();
            assertThat(changes(control, CREATE)).containsExactly(0, 0);
        }
    }

    @Test
    @Tag("night")
    void aHostIsReplacedThroughTheInventory() throws IOException {
        try (var cluster = InstalledCluster.of(DebianRelease.TRIXIE, 4)) {
            IntStream.range(0, 4).forEach(cluster::createDatabase);
            prepare(cluster.machines(), "s/vip: .*/vip: " + cluster.network().vip() + "/");
            assertThat(changes(cluster.machine(0), CREATE)).hasSize(3);
            cluster.sh(
                    0,
                    "cd "
                            + DIRECTORY
                            + "; sed -i s/pg2:/pg4:/ inventory.yml; echo '    pgwatchdog_removed: [pg2]' >>inventory.yml");
            cluster.machine(1).expectDaemonExit();
            assertThat(changes(cluster.machine(0), "Then apply the inventory:")).hasSize(3);
            cluster.expect(List.of(0, 2, 3), 3);
            cluster.awaitCluster(0);
            assertThat(cluster.status()).contains("2 of 3 needed").doesNotContain("pg2:5432");
            assertThat(changes(cluster.machine(0), "Then apply the inventory:"))
                    .containsExactly(0, 0, 0);
            assertThat(changes(cluster.machine(0), CREATE)).containsExactly(0, 0, 0);
        }
    }

    private static void assertThatKeyIsRequired(SystemdHost control) {
        Command played = play(control, "", "env -u PGWATCHDOG_KEY " + command(CREATE));
        assertThat(played.succeeded()).isFalse();
        assertThat(played.output()).contains("The key is empty").doesNotContain("TASK [Install");
    }

    /// The primary's host comes last, so its server has been suspended for lack of a quorum.
    private static void removeThePackageEverywhere(InstalledCluster cluster) {
        int primary = cluster.primary();
        String remove = "apt-get remove -y pgwatchdog";
        cluster.backends().stream()
                .filter(id -> id != primary)
                .forEach(id -> cluster.type(id, remove));
        Await.untilTrue(
                "the suspension of the primary",
                STEP,
                () -> cluster.sh(primary, "ps -o state= -C postgres").contains("T"));

        assertThat(cluster.type(primary, remove)).contains("has resumed it");
        assertThat(cluster.sql(primary, "SELECT pg_is_in_recovery()")).isEqualTo("f");
    }

    /// @param inventory the script for `sed` that adapts the inventory
    private static void prepare(List<SystemdHost> machines, String inventory) {
        SystemdHost control = machines.getFirst();
        String key =
                control.type(
                                STEP,
                                "mkdir -p /root/.ssh; ssh-keygen -q -t ed25519 -N '' -f /root/.ssh/id_ed25519; cat /root/.ssh/id_ed25519.pub")
                        .orThrow()
                        .output();
        for (SystemdHost machine : machines) {
            machine.write("/root/.ssh/authorized_keys", key);
            machine.type(STEP, "systemctl start ssh").orThrow();
        }
        // By default, Ansible polls its workers a thousand times a second.
        control.write("/etc/ansible/ansible.cfg", "[defaults]\ninternal_poll_interval = 0.03\n");
        control.type(
                        STEP,
                        "cp -r /checkout/conf/ansible %1$s; cp %2$s/pgwatchdog_*.deb %1$s/pgwatchdog.deb; sed -i '%3$s' %1$s/inventory.yml"
                                .formatted(DIRECTORY, BuiltPackages.ON_HOSTS, inventory))
                .orThrow();
    }

    /// Runs the playbook that follows these words, and returns the number of changes on each host.
    private static List<Integer> changes(SystemdHost control, String words) {
        return Pattern.compile(" changed=(\\d+) ")
                .matcher(play(control, InstalledCluster.KEY, command(words)).orThrow().output())
                .results()
                .map(found -> Integer.valueOf(found.group(1)))
                .toList();
    }

    private static String command(String words) {
        return new ManualPage(PAGE).blockAfter(words).strip();
    }

    private static Command play(SystemdHost control, String key, String command) {
        // Ansible's default options for SSH, but without the compression of the package.
        String environment =
                "export ANSIBLE_SSH_ARGS='-o ControlMaster=auto -o ControlPersist=60s' HOME=/root LC_ALL=C.UTF-8 ANSIBLE_HOST_KEY_CHECKING=0 ANSIBLE_PIPELINING=1 PGWATCHDOG_KEY='%s'; cd %s\n"
                        .formatted(key, DIRECTORY);
        Command played = control.type(PLAYBOOK, environment + command);
        System.out.println(played.output());
        return played;
    }
}
