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

    private InstalledCluster cluster;

    @BeforeAll
    void createCluster() throws IOException {
        cluster = new InstalledCluster(3);
        cluster.restoreAsInTheReadme();
        for (int host : HOSTS) {
            cluster.sh(
                    host,
                    """
                    printf '%%s\\n' 'memory_cache_enabled = on' 'clear_memqcache_on_escalation = on' \\
                        "memqcache_oiddir = '/var/log/postgresql/oiddir'" >>/etc/pgpool2/pgpool.conf
                    printf '%%s\\n' "trusted_servers = 'pg1'" 'wd_interval = 1' "trusted_server_command = 'true %%h'" >>%s
                    systemctl restart pgpool2 pgwatchdog
                    """
                            .formatted(OWN_FILE));
        }
        cluster.awaitCluster(0);
        cluster.sql(0, RowWriter.SCHEMA);
        cluster.sql(
                0, "CREATE TABLE account AS SELECT 100 AS balance; GRANT ALL ON account TO app");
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
        lead(1);
        awaitOutput(1, query(1, BALANCE), "100\n");
        cluster.sql(0, "UPDATE account SET balance = 0");
        assertThat(cluster.sh(1, query(1, BALANCE))).as("from the cache").isEqualTo("100\n");

        lead(2);

        awaitOutput(1, query(1, BALANCE), "0\n");
        awaitOutput(1, "pgwatchdog events", "(?s).*QUERY_CACHE.*");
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

        assertThat(
                        cluster.sh(
                                0,
                                """
                                echo "admin:$(pg_md5 secret)" >>/etc/pgpool2/pcp.conf
                                (umask 077; echo '*:*:admin:secret' >/root/pcppass)
                                PCPPASSFILE=/root/pcppass pcp_reload_config --scope=cluster -h localhost -p 9897 -U admin -w
                                """))
                .contains("Command Successful");

        for (int host : HOSTS) {
            awaitOutput(
                    host,
                    query(host, "SELECT 1"),
                    "(?s).*(pool_hba.conf|reject|authentication failed).*");
            awaitOutput(host, "ls /var/lib/pgwatchdog", "(?s).*pinged-pg1.*");
            awaitOutput(
                    host,
                    "journalctl -u pgwatchdog -o cat | grep -m 1 -o ' DEBUG ' || :",
                    " DEBUG \n");
        }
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

    private void awaitOutput(int host, String script, String pattern) {
        cluster.await(
                script,
                () -> Optional.of(cluster.sh(host, script)).filter(text -> !text.matches(pattern)));
    }
}
