package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;

/// What the built-in watchdog does for its Pgpool-II besides elections and failovers, pgwatchdog does too.
@RequiresSystemd
@RunsDatabases
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(Steps.class)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class PoolDutiesIT {
    private static final List<Integer> HOSTS = List.of(0, 1, 2);
    private static final String OWN_FILE = "/etc/pgwatchdog/pgwatchdog.conf";
    private static final String BALANCE = "SELECT balance FROM account";

    InstalledCluster cluster;

    @BeforeAll
    void createCluster() throws IOException {
        install();
        for (int host : HOSTS) {
            cluster.sh(
                    host,
                    """
                    printf '%%s\\n' 'memory_cache_enabled = on' \\
                        "memqcache_oiddir = '/var/log/postgresql/oiddir'" >>/etc/pgpool2/pgpool.conf
                    printf '%%s\\n' "trusted_servers = 'pg1'" 'wd_interval = 1' "trusted_server_command = 'true %%h'" \\
                        'memory_cache_enabled = off' 'memqcache_method = memcached' 'clear_memqcache_on_escalation = off' >>%s
                    systemctl restart pgpool2 pgwatchdog
                    """
                            .formatted(OWN_FILE));
        }
        cluster.awaitCluster(0);
        cluster.sql(0, RowWriter.SCHEMA);
        cluster.sql(
                0, "CREATE TABLE account AS SELECT 100 AS balance; GRANT ALL ON account TO app");
    }

    void install() throws IOException {
        cluster = new InstalledCluster(3);
        cluster.restoreAsInTheReadme();
    }

    /// The event that says how the query cache was emptied. Debian 12 has Pgpool-II 4.3, whose PCP cannot do it.
    String emptying() {
        return "Pgpool-II has been restarted to empty its query cache";
    }

    @AfterAll
    void removeCluster() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    @Order(1)
    void theQueryCacheOfAFormerLeaderIsEmptied() {
        for (int host : HOSTS) {
            assertThat(
                            cluster.sh(
                                    host,
                                    """
                                    sed -i -E '/memory_cache|memqcache/d' %1$s
                                    echo 'clear_memqcache_on_escalation = on' >>%1$s
                                    pgwatchdog reload
                                    """
                                            .formatted(OWN_FILE)))
                    .contains(
                            "applied: clear_memqcache_on_escalation, memory_cache_enabled, memqcache_method");
        }
        lead(1);
        cluster.awaitOutput(1, query(1, BALANCE), "100\n");
        cluster.sql(0, "UPDATE account SET balance = 0");
        assertThat(cluster.sh(1, query(1, BALANCE))).as("from the cache").isEqualTo("100\n");

        lead(2);
        lead(1);

        assertThat(cluster.sh(1, query(1, BALANCE)))
                .as("after the immediate return")
                .isEqualTo("0\n");
        cluster.awaitOutput(1, "pgwatchdog events", "(?s).*QUERY_CACHE.*" + emptying() + ".*");
    }

    @Test
    @Order(2)
    void aReloadForTheClusterReachesEveryPoolAndEveryDaemon() {
        for (int host : HOSTS) {
            cluster.sh(
                    host,
                    """
                    sed -i '1i host all app all reject' /etc/pgpool2/pool_hba.conf
                    printf '%%s\\n' "wd_log_level = 'debug'" "trusted_server_command = 'touch /var/lib/pgwatchdog/pinged-%%h'" >>%s
                    """
                            .formatted(OWN_FILE));
        }

        assertThat(pcp(0, "pcp_reload_config --scope=cluster")).contains("Command Successful");

        for (int host : HOSTS) {
            cluster.awaitOutput(
                    host,
                    query(host, "SELECT 1"),
                    "(?s).*(pool_hba.conf|reject|authentication failed).*");
            cluster.awaitOutput(host, "ls /var/lib/pgwatchdog", "(?s).*pinged-pg1.*");
            cluster.awaitOutput(
                    host,
                    "journalctl -u pgwatchdog -o cat | grep -m 1 -o ' DEBUG ' || :",
                    " DEBUG \n");
        }
    }

    @Test
    @Order(3)
    void aReloadMakesTheLeaderFollowThePrimary() {
        lead(2);
        // A restart for the query cache must not coincide with the later steps.
        for (int host : HOSTS) {
            cluster.sh(
                    host,
                    "sed -i 1d /etc/pgpool2/pool_hba.conf; printf '%s\\n' 'wd_log_level = info' 'leader_follows_primary = on' 'clear_memqcache_on_escalation = off' >>"
                            + OWN_FILE);
        }

        pcp(0, "pcp_reload_config --scope=cluster");

        cluster.await(
                "the leader on the primary's host",
                () ->
                        Optional.of(cluster.network().holders())
                                .filter(holders -> !Set.copyOf(holders).equals(Set.of(0)))
                                .map(Object::toString));
    }

    @Test
    @Order(4)
    void aLoginToPcpThatBreaksWhileThePoolIsIdleIsReported() {
        cluster.sh(1, "sed -i.good '/^pgwatchdog/d' /etc/pgpool2/pcp.conf");
        cluster.awaitOutput(1, "pgwatchdog status || :", "(?s).*PCP.*");

        cluster.sh(1, "mv /etc/pgpool2/pcp.conf.good /etc/pgpool2/pcp.conf");
        cluster.awaitOutput(1, "pgwatchdog status | grep -c PCP || :", "0\n");
    }

    @Test
    @Order(6)
    void aStopForTheClusterEndsEveryPool() {
        HOSTS.forEach(host -> cluster.awaitOutput(host, query(host, "SELECT 1"), "1\n"));
        HOSTS.forEach(host -> cluster.machine(host).expectDaemonExit());

        pcp(0, "pcp_stop_pgpool -m fast --scope=cluster");

        HOSTS.forEach(host ->
                cluster.awaitOutput(host, "systemctl is-active pgpool2 || :", "inactive\n"));
    }

    /// Without fencing, nothing else keeps a returning Pgpool-II from a former primary.
    @Test
    @Order(7)
    void aPoolThatHasMissedADetachmentStartsWithTheStatusOfTheCluster() {
        for (int host : HOSTS) {
            cluster.sh(
                    host,
                    """
                    systemctl stop pgwatchdog
                    sed -i -E '/^(manage_replication|replication_|bridge_mode|bridge_primary_only|leader_follows_primary|watchdog_stored)/d' %1$s
                    echo 'primary_fencing = off' >>%1$s
                    echo 'memory_cache_enabled = off' >>/etc/pgpool2/pgpool.conf
                    rm -rf /var/lib/pgwatchdog/* /var/log/postgresql/pgpool_status
                    pgwatchdog setup --edit-pgpool
                    """
                            .formatted(OWN_FILE));
        }
        cluster.sh(0, "systemctl start pgpool2 pgwatchdog");
        assertThat(cluster.machine(0).journal("pgpool2"))
                .as("without a leader")
                .contains("starts with its own");
        List.of(1, 2).forEach(host -> cluster.sh(host, "systemctl start pgpool2 pgwatchdog"));
        cluster.awaitOutput(2, "pgwatchdog status | grep -cE ':5432 +up' || :", "3\n");
        cluster.sh(2, "systemctl stop pgpool2 pgwatchdog");
        cluster.awaitOutput(0, "pgwatchdog status || :", "(?s).*LEADER.*");
        pcp(0, "pcp_detach_node -n 1");
        cluster.awaitOutput(0, "sed -n 2p /var/log/postgresql/pgpool_status", "down\n");

        cluster.sh(2, "systemctl start pgpool2 pgwatchdog");

        cluster.awaitOutput(
                2,
                "journalctl -u pgpool2 -o cat _SYSTEMD_INVOCATION_ID=$(systemctl show -P InvocationID pgpool2)",
                "(?s).*reading status file: 1 th backend is set to down status.*");
    }

    @Test
    @Order(8)
    void setupBesideAStoppedPoolKeepsTheUserOfTheService() {
        cluster.sh(
                2,
                """
                systemctl stop pgwatchdog pgpool2
                useradd --system --groups postgres watcher
                mkdir -p /etc/systemd/system/pgwatchdog.service.d
                printf '[Service]\\nUser=watcher\\n' >/etc/systemd/system/pgwatchdog.service.d/override.conf
                systemctl daemon-reload
                chown -R watcher /etc/pgwatchdog
                pgwatchdog setup --edit-pgpool
                """);

        assertThat(cluster.sh(2, "cat /etc/systemd/system/pgwatchdog-guard.socket.d/user.conf"))
                .contains("SocketUser=watcher");
    }

    private void lead(int host) {
        cluster.await(
                "the leadership of node " + host,
                () ->
                        Set.copyOf(cluster.network().holders()).equals(Set.of(host))
                                ? Optional.empty()
                                : Optional.of(
                                        cluster.network().holders().stream()
                                                .map(holder ->
                                                        cluster.sh(
                                                                holder,
                                                                "pgwatchdog switchover --to "
                                                                        + host
                                                                        + " 2>&1 || :"))
                                                .toList()
                                                .toString()));
    }

    private static String query(int host, String statement) {
        return "psql -XAt 'host=pg%d port=9999 user=app password=secret dbname=postgres connect_timeout=10' -c '%s' 2>&1 || :"
                .formatted(host + 1, statement);
    }

    String pcp(int host, String command) {
        return cluster.sh(
                host,
                """
                grep -q ^admin: /etc/pgpool2/pcp.conf || echo "admin:$(pg_md5 secret)" >>/etc/pgpool2/pcp.conf
                export PCPPASSFILE=$(mktemp)
                echo '*:*:admin:secret' >"$PCPPASSFILE"
                %s -h localhost -p 9897 -U admin -w
                """
                        .formatted(command));
    }
}
