package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pgwatchdog.itest.InstalledCluster.STEP;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.net.Command;
import org.pgwatchdog.itest.systemd.DebianRelease;
import org.pgwatchdog.itest.systemd.ManualPage;

/// The playbooks of docs/automation.md on Debian 13, over SSH from the first host, and the rest of that cluster's life.
@RequiresSystemd
@RunsDatabases
class AutomationIT {
    private static final String PAGE = "automation.md";
    private static final String DIRECTORY = "/root/ansible";
    private static final String NEWER = "9.0";
    private static final Duration PLAYBOOK = Duration.ofMinutes(10);

    @Test
    void aClusterIsCreatedUpgradedAndRemoved() throws IOException {
        try (var cluster = InstalledCluster.withDisks(DebianRelease.TRIXIE, 3)) {
            prepare(cluster);
            assertThat(changes(cluster, "To create the cluster, run:"))
                    .hasSize(3)
                    .doesNotContain(0);
            cluster.awaitCluster(0);
            assertThat(changes(cluster, "To create the cluster, run:")).containsExactly(0, 0, 0);

            try (var client = new WritingClient(cluster)) {
                cluster.sh(
                        0,
                        "cd %s; dpkg-deb -R pgwatchdog.deb tree; sed -i 's/^Version:.*/Version: %s/' tree/DEBIAN/control; dpkg-deb -Znone -b tree pgwatchdog.deb"
                                .formatted(DIRECTORY, NEWER));
                // The other hosts are reached over SSH, so the test runs no command there that
                // explains the restart.
                List.of(1, 2).forEach(id -> cluster.machine(id).expectDaemonExit());
                assertThat(changes(cluster, "replace the package and run:"))
                        .hasSize(3)
                        .doesNotContain(0);
                if (TestEnvironment.isNight()) {
                    assertThat(changes(cluster, "replace the package and run:"))
                            .containsExactly(0, 0, 0);
                }
                cluster.backends()
                        .forEach(id ->
                                assertThat(cluster.sh(id, "dpkg-query -W pgwatchdog"))
                                        .contains(NEWER));

                cluster.failPower();
                client.assertClusterIsSound();
            }
            removeThePackageEverywhere(cluster);
        }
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

    private static void prepare(InstalledCluster cluster) {
        String key =
                cluster.sh(
                        0,
                        "mkdir -p /root/.ssh; ssh-keygen -q -t ed25519 -N '' -f /root/.ssh/id_ed25519; cat /root/.ssh/id_ed25519.pub");
        for (int id : cluster.backends()) {
            cluster.createDatabase(id);
            cluster.machine(id).write("/root/.ssh/authorized_keys", key);
            cluster.sh(id, "systemctl start ssh");
        }
        // By default, Ansible polls its workers a thousand times a second.
        cluster.machine(0)
                .write("/etc/ansible/ansible.cfg", "[defaults]\ninternal_poll_interval = 0.03\n");
        cluster.type(
                0,
                "cp -r /checkout/conf/ansible %s; cp pgwatchdog_*.deb %1$s/pgwatchdog.deb; sed -i 's/vip: .*/vip: 192.0.2.10/' %1$s/inventory.yml"
                        .formatted(DIRECTORY));
    }

    /// Runs the playbook that follows these words, and returns the number of changes on each host.
    private static List<Integer> changes(InstalledCluster cluster, String words) {
        // Ansible's default options for SSH, but without the compression of the package.
        String environment =
                "export ANSIBLE_SSH_ARGS='-o ControlMaster=auto -o ControlPersist=60s' HOME=/root LC_ALL=C.UTF-8 ANSIBLE_HOST_KEY_CHECKING=0 ANSIBLE_PIPELINING=1 PGWATCHDOG_KEY='%s'; cd %s\n"
                        .formatted(InstalledCluster.KEY, DIRECTORY);
        Command played =
                cluster.machine(0)
                        .type(PLAYBOOK, environment + new ManualPage(PAGE).blockAfter(words));
        System.out.println(played.output());
        return Pattern.compile(" changed=(\\d+) ")
                .matcher(played.orThrow().output())
                .results()
                .map(found -> Integer.valueOf(found.group(1)))
                .toList();
    }
}
