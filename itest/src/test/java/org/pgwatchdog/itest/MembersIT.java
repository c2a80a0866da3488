package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.net.Safety;
import org.pgwatchdog.itest.systemd.ManualPage;

/// The commands of docs/operate/hosts.md, and `force-quorum`.
@RequiresSystemd
@RunsDatabases
class MembersIT {
    private static final String SESSION =
            "SELECT pid FROM pg_stat_activity WHERE application_name = 'long_session'";

    @Test
    void aHostIsReplacedAndTheLastOneContinues() throws IOException {
        try (var hosts = new InstalledCluster(3, 1)) {
            hosts.restoreAsInTheReadme();
            try (var cluster = new ChangingCluster(hosts)) {
                hosts.install(3, 3);
                hosts.type(3, ChangingCluster.INSTALL);
                String session = openSession(hosts, 0);
                assertThat(
                                cluster.refusal(
                                        3,
                                        "pgwatchdog setup --join --via pg1 --node-id pg4 --vip 198.51.100.10 --authkey"))
                        .contains("--vip contradicts the cluster");
                assertThat(hosts.statusOn(0).orElseThrow().nodes()).hasSize(3);
                cluster.add(3);
                assertThat(cluster.awaitSound()).isZero();
                assertThat(hosts.sql(0, SESSION)).isEqualTo(session);
                assertThat(cluster.client.takeErrors()).isEmpty();

                assertThat(hosts.sh(0, "echo n | script -qc 'pgwatchdog node remove 1' /dev/null"))
                        .contains("Remove node 1 (pg2)", "canceled");
                cluster.remove(0, 0);
                cluster.awaitShutOut(0);
                int primary = cluster.awaitSound();
                hosts.await(
                        "no trace of pg1",
                        () ->
                                Optional.of(
                                                hosts.sql(
                                                                primary,
                                                                "SELECT slot_name FROM pg_replication_slots WHERE slot_name = 'pgwatchdog_0'")
                                                        + hosts.sh(
                                                                primary,
                                                                "grep -h '^[^#].*pg1' /etc/postgresql/*/main/pg_hba.conf /etc/pgpool2/pgpool.conf /etc/pgwatchdog/pgwatchdog.conf || :"))
                                        .filter(text -> !text.isEmpty()));

                assertThat(
                                cluster.refusal(
                                        primary, ChangingCluster.forceCommand(primary) + " --yes"))
                        .contains("a majority of the members answers");
                List<Integer> lost = others(cluster, primary);
                String timeline = timeline(hosts, primary);
                lost.forEach(hosts.network()::pullCable);
                assertThat(
                                hosts.sh(
                                        primary,
                                        "pgwatchdog node remove "
                                                + ChangingCluster.name(primary)
                                                + " --dry-run 2>&1"))
                        .contains("would be refused");
                assertThat(cluster.refusal(primary, ChangingCluster.forceCommand(primary)))
                        .contains("nothing was changed");
                assertThat(cluster.force(primary)).contains("keeps all its commits");
                cluster.awaitSound();
                assertThat(timeline(hosts, primary))
                        .as("the primary is not promoted again")
                        .isEqualTo(timeline);

                assertThat(cluster.refusal(primary, "pgwatchdog change-key"))
                        .contains("nothing was changed", "--override lost-hosts");

                lost.forEach(hosts.network()::plugCable);
                lost.forEach(cluster::awaitShutOut);
                cluster.add(lost.getFirst());
                cluster.awaitSound();
                assertThat(hosts.sh(primary, "pgwatchdog change-key --override lost-hosts"))
                        .contains("All 2 nodes use the new key");
            }
        }
    }

    @Test
    @Tag("night")
    void threeHostsBecomeFiveAndThenThreeOthersThatLoseTheirMajorityTwice() throws IOException {
        try (var hosts = InstalledCluster.withDisks(6)) {
            hosts.createAsInTheReadme();
            try (var cluster = new ChangingCluster(hosts);
                    var _ = new BackgroundLoad(hosts)) {
                for (int host : List.of(3, 4, 5)) {
                    hosts.createDatabase(host);
                    hosts.type(host, ChangingCluster.INSTALL);
                }
                hosts.lose(2);
                cluster.add(3);
                hosts.powerOn(2);
                cluster.add(4);
                cluster.awaitSound();
                hosts.await(
                        "two confirmations",
                        () ->
                                Optional.of(hosts.sql(0, "SHOW synchronous_standby_names"))
                                        .filter(text -> !text.startsWith("ANY 2")));
                cluster.remove(0, 4);
                hosts.lose(1);
                cluster.client.awaitWrite();
                cluster.remove(1, 3);
                cluster.bootFormer(1);
                cluster.awaitShutOut(1);
                cluster.add(5);
                cluster.awaitSound();
                cluster.remove(2, 5);
                restartAllAtOnce(cluster);
                continueOnThePrimary(cluster);
                continueOnAStandby(cluster);
            }
        }
    }

    private static void restartAllAtOnce(ChangingCluster cluster) {
        int primary = cluster.awaitSound();
        String session = openSession(cluster.hosts, primary);
        var _ = Task.each("upgrade", cluster.members(), 3, host -> upgrade(cluster.hosts, host));
        assertThat(cluster.awaitSound()).isEqualTo(primary);
        assertThat(cluster.hosts.sql(primary, SESSION)).isEqualTo(session);
    }

    private static String upgrade(InstalledCluster hosts, int host) {
        try (var _ = hosts.machine(host).prioritizeDaemon()) {
            return hosts.type(host, "dpkg -i pgwatchdog_*.deb");
        }
    }

    /// The lost hosts return one by one.
    private static void continueOnThePrimary(ChangingCluster cluster) {
        int primary = cluster.awaitSound();
        List<Integer> lost = others(cluster, primary);
        lost.forEach(cluster.hosts::lose);
        cluster.hosts.expect(List.of(), primary);
        cluster.hosts.awaitStatus(status -> status.contains(ChangingCluster.forceCommand(primary)));
        cluster.force(primary);
        for (int host : lost) {
            cluster.awaitSound();
            cluster.bootFormer(host);
            cluster.awaitShutOut(host);
            cluster.add(host);
        }
    }

    /// The survivor has confirmed the last commits, and the lost hosts return together.
    private static void continueOnAStandby(ChangingCluster cluster) {
        int primary = cluster.awaitSound();
        int survivor = others(cluster, primary).getFirst();
        List<Integer> lost = List.of(others(cluster, primary).getLast(), primary);
        cluster.hosts.lose(lost.getFirst());
        cluster.client.awaitWrite();
        cluster.hosts.lose(primary);
        assertThat(cluster.force(survivor)).contains("standby is promoted");
        cluster.awaitSound();
        lost.parallelStream().forEach(cluster::bootFormer);
        lost.forEach(cluster::awaitShutOut);
        lost.forEach(host -> cluster.add(host));
        cluster.awaitSound();
        cluster.members().forEach(cluster.hosts::lose);
        cluster.members().parallelStream().forEach(cluster.hosts::powerOn);
        cluster.awaitSound();
        cluster.hosts.expect(cluster.members(), survivor);
        cluster.hosts.awaitCleanDoctor();
    }

    @Test
    @Tag("night")
    void aMajorityThatWasOnlyCutOffIsFencedAndReported() throws IOException {
        try (var hosts = new InstalledCluster(3)) {
            hosts.restoreAsInTheReadme();
            try (var cluster = new ChangingCluster(hosts)) {
                hosts.sh(
                        2,
                        "nft 'add table ip cut; add chain ip cut in { type filter hook input priority 0; }; add rule ip cut in iif eth0 drop'");
                cluster.force(2);
                hosts.sql(0, "INSERT INTO written VALUES (-1)");
                hosts.sh(2, "nft delete table ip cut");
                List.of(0, 1).forEach(cluster::awaitShutOut);
                assertThat(hosts.statusOn(2).orElseThrow().problemCodes())
                        .contains("FORMER_MEMBER_WROTE");
                hosts.sh(0, "systemctl restart postgresql@15-main");
                assertThat(hosts.sql(0, "SELECT n, pg_is_in_recovery() FROM written WHERE n = -1"))
                        .as(Safety.ROWS)
                        .isEqualTo("-1|t");
            }
        }
    }

    @Test
    @Tag("night")
    void aQuorumIsNotForcedBesideAPrimaryAndARemovedHostYields() throws IOException {
        try (var hosts = new InstalledCluster(3)) {
            hosts.restoreAsInTheReadme();
            try (var cluster = new ChangingCluster(hosts)) {
                List.of(1, 0).forEach(host -> hosts.sh(host, "systemctl stop pgwatchdog"));
                hosts.expect(List.of(), 2);
                hosts.awaitStatus(status ->
                        status.contains("would be refused") && status.contains("running-primary"));
                assertThat(cluster.refusal(2, ChangingCluster.forceCommand(2) + " --yes"))
                        .contains("still answers as a primary");
                List.of(0, 1).forEach(host -> hosts.sh(host, "systemctl start pgwatchdog"));
                assertThat(cluster.awaitSound()).isZero();

                hosts.network().pullCable(2);
                cluster.remove(2, 0);
                hosts.type(2, ChangingCluster.forceCommand(2) + " --yes");
                hosts.network().plugCable(2);
                cluster.awaitShutOut(2);
                // Until it has yielded, the client can reach either cluster. The removed host must
                // keep what it has acknowledged.
                hosts.sh(2, "systemctl restart postgresql@15-main");
                List<String> elsewhere =
                        new ArrayList<>(hosts.sql(2, "SELECT n FROM written").lines().toList());
                elsewhere.removeAll(hosts.sql(0, "SELECT n FROM written").lines().toList());
                cluster.client.forget(elsewhere);
                assertThat(cluster.awaitSound()).isZero();
            }
        }
    }

    @Test
    @Tag("night")
    void oneOfTwoHostsContinuesWithoutItsWitnessStore() throws IOException {
        try (var hosts = new InstalledCluster(2)) {
            String commands =
                    new ManualPage("../README.md")
                            .blockAfter("**A new cluster**")
                            .replace("pg1,pg2,pg3", "pg1,pg2 --witness " + InstalledCluster.SHARED);
            for (int host : List.of(0, 1)) {
                hosts.createDatabase(host);
                hosts.type(host, commands);
            }
            hosts.expect(List.of(0, 1), 1);
            hosts.awaitCluster(0);
            try (var cluster = new ChangingCluster(hosts)) {
                hosts.sh(1, "chmod 0 " + InstalledCluster.SHARED);
                hosts.lose(0);
                assertThat(cluster.force(1)).contains("has every commit");
                cluster.awaitSound();
                // The former command for a replacement still works.
                hosts.install(0, 0);
                hosts.type(0, ChangingCluster.INSTALL);
                hosts.type(
                        0,
                        new ManualPage("operate/hosts-by-hand.md")
                                .blockAfter("On the new host, join the cluster:")
                                .replace("pg1,pg2,pg3", "pg1,pg2"));
                hosts.expect(List.of(1, 2), 0);
                hosts.awaitCluster(1);
            }
        }
    }

    private static List<Integer> others(ChangingCluster cluster, int host) {
        return cluster.members().stream().filter(one -> one != host).toList();
    }

    private static String timeline(InstalledCluster hosts, int primary) {
        return hosts.sql(primary, "SELECT left(pg_walfile_name(pg_current_wal_lsn()), 8)");
    }

    /// Opens a session at the virtual IP that ends at its first error, and returns its process on the primary.
    private static String openSession(InstalledCluster hosts, int primary) {
        hosts.sh(
                primary,
                "printf '%s\\n' 'SELECT 1 \\watch 1' >/tmp/session.sql; systemd-run psql -X -o /dev/null -f /tmp/session.sql 'host="
                        + hosts.network().vip()
                        + " port=9999 user=app password=secret dbname=postgres application_name=long_session'");
        Await.untilTrue(
                "the session", InstalledCluster.STEP, () -> !hosts.sql(primary, SESSION).isEmpty());
        return hosts.sql(primary, SESSION);
    }
}
