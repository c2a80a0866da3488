package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A server that an operator promotes with `pg_promote()` serves clients only after it has entered the cluster record.
@RunsDatabases
class ManualPromotionIT extends ProcedureScenario {
    private static final String STOP = "systemctl stop postgresql@15-main";
    private static final String FILES = "/var/lib/postgresql/15/main/global";
    private static final String PROMOTE = "SELECT pg_promote(false)";

    @Test
    @Order(1)
    void aMistakenPromotionIsUndone() {
        cluster.sql(2, PROMOTE);
        cluster.awaitStatus(status -> status.contains("database copy"));
        assertThat(cluster.sql(2, "SELECT pg_is_in_recovery()")).isEqualTo("t");
        client.awaitWrite();
        assertThat(cluster.primary()).isZero();
        cluster.type(0, "pgwatchdog database copy pg3");
    }

    @Tag("night")
    @Test
    @Order(2)
    void aPromotionInMaintenanceModeRemains() {
        cluster.sh(0, "pgwatchdog maintenance on; " + STOP);
        cluster.sql(1, "SELECT pg_promote()");
        cluster.sh(1, "pgwatchdog maintenance off");
        client.awaitWrite();
        assertThat(cluster.primary()).isOne();
        cluster.sh(1, "pgwatchdog database follow pg1");
    }

    /// The failover waits, because the files of the primary and of the other synchronous standby cannot be read.
    @Test
    @Order(3)
    void aPromotionEndsTheWaitOfAFailover() {
        int old = cluster.primary();
        int chosen = (old + 1) % 3;
        int other = (old + 2) % 3;
        cluster.await(
                "two synchronous standbys",
                () ->
                        Optional.of(cluster.sql(old, "SHOW synchronous_standby_names"))
                                .filter(names -> !names.contains(",")));
        List<Integer> broken = List.of(old, other);
        cluster.sh(old, "pgwatchdog maintenance on");
        broken.forEach(id -> cluster.sh(id, STOP + "; chmod 0 " + FILES));
        cluster.sh(old, "pgwatchdog maintenance off --force");
        cluster.awaitStatus(status -> status.replaceAll("\\s+", " ").contains("may exist only on"));
        cluster.sql(chosen, PROMOTE);
        client.awaitWrite();
        assertThat(cluster.primary()).isEqualTo(chosen);
        assertThat(cluster.sh(chosen, "cat /var/lib/pgwatchdog/pgwatchdog-9000.record"))
                .contains("primary=" + chosen);
        broken.forEach(
                id -> cluster.sh(id, "chmod 700 " + FILES + "; pgwatchdog database follow " + id));
    }

    /// The former primary has WAL that it has not sent, so the promotion looks like a mistake.
    /// Without the second step, the chosen server is the one that the first step has promoted by mistake.
    @Test
    @Order(4)
    void aFailoverByHandWhilePgwatchdogIsStoppedIsNotUndone() {
        int old = cluster.primary();
        int chosen = (old + 1) % 3;
        cluster.backends().forEach(id -> cluster.sh(id, "systemctl stop pgwatchdog"));
        cluster.sh(chosen, STOP);
        cluster.sql(old, "SET synchronous_commit = local; CREATE TABLE unsent ()");
        cluster.sh(old, "systemctl kill -s KILL postgresql@15-main");
        cluster.sh(chosen, "systemctl start postgresql@15-main");
        cluster.sql(chosen, "SELECT pg_promote()");
        cluster.sql(chosen, "SET synchronous_commit = local; CREATE TABLE by_hand AS SELECT 1");

        cluster.backends().forEach(id -> cluster.sh(id, "systemctl start pgwatchdog"));
        cluster.awaitStatus(
                status -> status.replaceAll("\\s+", " ").contains("began without pgwatchdog"));
        cluster.sh(chosen, "pgwatchdog database promote --force --to " + chosen);

        client.awaitWrite();
        assertThat(cluster.primary()).isEqualTo(chosen);
        assertThat(cluster.sql(chosen, "SELECT count(*) FROM by_hand")).isEqualTo("1");
    }
}
