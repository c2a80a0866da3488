package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pgwatchdog.itest.InstalledCluster.STEP;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.net.Safety;
import org.pgwatchdog.itest.systemd.ManualPage;

/// The procedure of docs/start/existing-server.md. It begins without a cluster, so it is no [ProcedureScenario].
@RequiresSystemd
@RunsDatabases
@Tag("night")
class ExistingServerIT {
    private static final String PAGE = "start/existing-server.md";
    private static final String SET_UP_STANDBY = "Then make the changes on `pg2` and `pg3`:";
    private static final String STARTED = "SELECT pg_postmaster_start_time()";
    private static final String SERVER_RULES = "/etc/postgresql/15/main/pg_hba.conf";
    private static final List<Integer> NEW_HOSTS = List.of(1, 2);

    private static final String EXISTING_SERVER =
            """
            install -d -o postgres -g postgres -m 700 /srv/fast
            pg_conftool 15 main set listen_addresses '*'
            pg_conftool 15 main set max_connections 200
            pg_conftool 15 main set shared_preload_libraries pg_stat_statements
            echo 'host shop clerk all scram-sha-256' >>/etc/postgresql/15/main/pg_hba.conf
            systemctl restart postgresql@15-main
            cd /; runuser -u postgres -- psql -v ON_ERROR_STOP=1 <<'END'
            ALTER SYSTEM SET work_mem = '8MB';
            ALTER USER postgres PASSWORD 'secret';
            CREATE USER clerk PASSWORD 'secret';
            CREATE TABLESPACE fast LOCATION '/srv/fast';
            CREATE DATABASE shop OWNER clerk TABLESPACE fast;
            \\connect shop
            CREATE EXTENSION pg_stat_statements;
            SET ROLE clerk;
            CREATE TABLE orders (n int PRIMARY KEY);
            END
            """;

    /// A client of the existing server, which knows nothing of the cluster.
    private static final String DIRECT_CLIENT =
            """
            n=0
            while sleep 0.5; do
                n=$((n + 1))
                if /usr/lib/postgresql/15/bin/psql -Xq 'host=pg1 dbname=shop user=clerk password=secret' -c "INSERT INTO orders VALUES ($n)"
                then echo $n >>/srv/acknowledged
                else echo $n >>/srv/failed
                fi
            done
            """;

    @Test
    void differencesAreListedAndCorrectedAndTheClusterForms() throws IOException {
        try (InstalledCluster cluster = new InstalledCluster(3)) {
            cluster.backends().forEach(cluster::createDatabase);
            cluster.sh(0, EXISTING_SERVER);
            cluster.backends()
                    .forEach(
                            id -> cluster.type(id, PAGE, "install pgwatchdog on all three hosts:"));
            cluster.machine(2).write("/srv/client", DIRECT_CLIENT);
            cluster.sh(2, "touch /srv/acknowledged; systemd-run --unit=client sh /srv/client");
            awaitDirectWrite(cluster);

            setUpPrimary(cluster);
            String started = cluster.sql(0, STARTED);
            awaitDirectWrite(cluster);
            cluster.sh(2, ": >/srv/failed");
            assertThatDifferencesStopSetup(cluster);
            for (int id : NEW_HOSTS) {
                cluster.type(id, PAGE, "correct the differences on `pg2` and `pg3` as follows:");
                assertThat(cluster.type(id, PAGE, SET_UP_STANDBY))
                        .contains("this host does not differ from the primary on pg1");
            }
            NEW_HOSTS.forEach(id -> cluster.type(id, PAGE, "First start the services"));
            cluster.type(0, PAGE, "without restarting PostgreSQL:");
            cluster.awaitCluster(0);

            awaitDirectWrite(cluster);
            assertThat(cluster.sh(2, "cat /srv/failed; systemctl stop client")).isEmpty();
            assertThat(cluster.sql(0, STARTED)).isEqualTo(started);
            assertThatRestrictionsRemain(cluster);
            assertThatANewHostCanTakeOver(cluster);
        }
    }

    private static void setUpPrimary(InstalledCluster cluster) {
        String started = cluster.sql(0, STARTED);
        cluster.sh(0, "echo 'host shop +staff all scram-sha-256' >>" + SERVER_RULES);
        String preview = new ManualPage(PAGE).blockAfter("preview the changes:").strip();
        assertThat(cluster.type(0, preview + " || echo exit code $?"))
                .contains("pool_hba.conf does not support +staff", "exit code 2");
        cluster.sh(0, "sed -i /+staff/d " + SERVER_RULES);
        assertThat(cluster.type(0, PAGE, "preview the changes:"))
                .contains(new ManualPage(PAGE).linesAfter("must be restarted, and why:"))
                .contains("start pgwatchdog on the other hosts before")
                .contains(new ManualPage(PAGE).linesAfter("becomes these rules:"));
        assertThat(cluster.type(0, PAGE, "Then make the changes on `pg1`:"))
                .contains("restarting postgresql@15-main interrupts the clients")
                .contains("pgwatchdog   # not yet: first start pgwatchdog on the other hosts");
        assertThat(cluster.sql(0, STARTED)).isEqualTo(started);
        cluster.type(0, PAGE, "restart the server on `pg1`:");
    }

    private static void assertThatDifferencesStopSetup(InstalledCluster cluster) {
        ManualPage page = new ManualPage(PAGE);
        String files =
                "find /etc/postgresql /etc/pgpool2 /etc/pgwatchdog /var/lib/pgwatchdog -type f -exec md5sum {} + || :";
        String before = cluster.sh(1, files);
        for (String words : List.of("list the differences.", SET_UP_STANDBY)) {
            assertThat(cluster.type(1, page.blockAfter(words).strip() + " || echo exit code $?"))
                    .contains(page.linesAfter("is left out:"))
                    .contains("exit code 2")
                    .doesNotContain("work_mem");
        }
        assertThat(cluster.sh(1, files)).isEqualTo(before);
    }

    private static void assertThatRestrictionsRemain(InstalledCluster cluster) {
        for (int id : cluster.backends()) {
            String pool = cluster.network().host(id).address() + " port=9999";
            cluster.await(
                    "the login of clerk at " + pool,
                    () ->
                            Optional.of(logIn(cluster, pool, "clerk", "shop"))
                                    .filter(said -> !said.equals("clerk")));
            assertThat(logIn(cluster, pool, "clerk", "postgres"))
                    .contains("no pool_hba.conf entry");
            assertThat(logIn(cluster, pool, "postgres", "shop")).contains("no pool_hba.conf entry");
        }
        assertThat(logIn(cluster, "pg1 sslmode=disable", "postgres", "shop"))
                .contains("pg_hba.conf rejects");

        cluster.sh(0, "echo 'hostssl all all all password' >>/etc/pgpool2/pool_hba.conf");
        assertThat(cluster.doctor(0)).containsPattern("\naccess-rules +warn.* admits any user");
        cluster.type(0, "connect/clients.md", "To restrict all hosts in this way");
        // This admits the user of WritingClient.
        cluster.type(
                1,
                new ManualPage("connect/clients.md")
                        .blockAfter("To admit another client,")
                        .replace("198.51.100.0/24", cluster.network().client().address()));
    }

    /// Returns the name of the user, or the error.
    private static String logIn(
            InstalledCluster cluster, String server, String user, String database) {
        String login =
                "sslmode=require host=%s user=%s dbname=%s password=secret"
                        .formatted(server, user, database);
        return cluster.sh(2, "psql -XAt '" + login + "' -c 'SELECT current_user' 2>&1 || :")
                .strip();
    }

    private static void assertThatANewHostCanTakeOver(InstalledCluster cluster) {
        try (WritingClient client = new WritingClient(cluster)) {
            cluster.awaitCleanDoctor();
            assertThat(cluster.type(1, PAGE, "check each host:"))
                    .containsPattern("\nstandby-host +ok");
            cluster.type(0, "pgwatchdog database switchover --to 1");
            client.assertClusterIsSound();
        }
        String orders =
                cluster.sh(
                        1, "cd /; runuser -u postgres -- psql -XAtc 'SELECT n FROM orders' shop");
        assertThat(orders.lines()).as(Safety.ROWS).containsAll(acknowledged(cluster));
    }

    private static void awaitDirectWrite(InstalledCluster cluster) {
        int before = acknowledged(cluster).size();
        Await.untilTrue("a write on pg1", STEP, () -> acknowledged(cluster).size() > before + 1);
    }

    private static List<String> acknowledged(InstalledCluster cluster) {
        return cluster.sh(2, "cat /srv/acknowledged").lines().toList();
    }
}
