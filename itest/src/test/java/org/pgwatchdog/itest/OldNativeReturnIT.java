package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.itest.cluster.OldPgpool;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.net.Command;
import org.pgwatchdog.itest.net.Safety;
import org.pgwatchdog.itest.net.VipWatch;
import org.pgwatchdog.itest.systemd.ManualPage;
import org.pgwatchdog.itest.systemd.OperatorHosts;

/// Follows the way back of `docs/pgpool/migration.md` to Pgpool-II 3.3 or 3.4, during which two built-in watchdogs refuse each other.
@RequiresOldPgpool
@RequiresSystemd
@RunsDatabases
class OldNativeReturnIT {
    /// The refusal depends on a race between two threads, so it takes some restarts both to provoke it and to end it.
    private static final int RESTARTS_MAX = 100;

    private final ManualPage guide = new ManualPage("pgpool/migration.md");
    private OperatorHosts hosts;
    private MigratingCluster cluster;

    @BeforeEach
    void boot() throws IOException {
        hosts = OperatorHosts.bootThisSystem();
    }

    @AfterEach
    void shutDown() {
        hosts.close();
    }

    @Test
    void theCheckFindsARefusedNodeAndTheRemedyLetsItJoin() throws Exception {
        migrate();
        String wayBack = guide.blockAfter("Do the host that holds the virtual IP last.");
        try (var watch = new VipWatch(cluster.network());
                var client = new RowWriter(cluster.network(), cluster::await)) {
            cluster.sql(RowWriter.SCHEMA);
            client.start();
            cluster.restore(0, wayBack);
            restartUntil(0, () -> passesOn(0));

            cluster.restore(2, wayBack);
            restartUntil(2, () -> check(2).equals(List.of(1, 3, 2)));
            Await.elapse(MigratingCluster.DEADTIME);
            cluster.awaitAllNodes();
            assertThat(check(2)).as("the refused node").containsExactly(1, 3, 2);
            assertThat(check(0)).as("the refusing node").containsExactly(2, 3, 4);

            restartUntil(2, () -> passesOn(0, 2));
            client.awaitWrite();
            assertThat(client.takeErrors()).isEmpty();
            assertThat(hosts.machine(1).journal("pgwatchdog"))
                    .doesNotContain("no wd_authkey", "compare delegate_IP");

            cluster.restore(1, wayBack);
            restartUntil(1, () -> passesOn(0, 1, 2));
            client.awaitWrite();
            assertThat(watch.longestOverlap())
                    .as("%s: %s", Safety.ONE_HOLDER, watch.history())
                    .isZero();
            List<String> acknowledged = client.acknowledged();
            assertThat(cluster.sql("SELECT n FROM written").lines())
                    .as(Safety.ROWS)
                    .containsAll(acknowledged);
        }
    }

    /// Makes host 1 the leader. Host 2 then sends its first request, which is the one that is usually damaged, to a standby node.
    private void migrate() {
        cluster = new MigratingCluster(hosts, OldPgpool.prefix());
        for (int host : List.of(1, 2, 0)) {
            cluster.migrate(host, guide.blockAfter("They restart the Pgpool-II of that host."));
            cluster.awaitAllNodes();
        }
        assertThat(cluster.leader()).isEqualTo(1);
        cluster.typeOnAll(
                "echo \"%s\" >>/etc/pgwatchdog/pgwatchdog.conf; pgwatchdog reload"
                        .formatted(guide.codeAfter("Therefore, first add")));
    }

    private void restartUntil(int host, BooleanSupplier done) {
        awaitStartOrExit(host);
        for (int restarts = 0; !done.getAsBoolean(); restarts++) {
            assertThat(restarts).as("the restarts on host %d", host).isLessThan(RESTARTS_MAX);
            hosts.shell(
                    host,
                    guide.blockAfter("repeat the restart on the host that you changed last:"));
            awaitStartOrExit(host);
        }
    }

    /// systemd permits five starts in ten seconds.
    private void awaitStartOrExit(int host) {
        hosts.shell(
                host,
                "sleep 2; while systemctl -q is-active pgpool2 && ! pg_isready -q -h 127.0.0.1 -p 9999; do sleep 1; done");
    }

    private boolean passesOn(int... builtIn) {
        List<Integer> expected = new ArrayList<>(List.of(2, 2, 2));
        expected.set(cluster.leader(), 3);
        return IntStream.of(builtIn).allMatch(host -> check(host).equals(expected));
    }

    /// The last number of each line that the check prints, in the order of the hosts.
    private List<Integer> check(int host) {
        String command =
                guide.blockAfter("on every host that has a built-in watchdog")
                        .replace("PCP_USER PCP_PASSWORD", "admin secret");
        Command typed = hosts.machine(host).type(Command.PATIENCE, command);
        System.out.printf("itest: the check on host %d:%n%s", host, typed.output());
        return typed.output()
                .lines()
                .filter(line -> line.matches("\\S+ 9999 9000 \\d"))
                .sorted()
                .map(line -> Integer.valueOf(line.substring(line.length() - 1)))
                .toList();
    }
}
