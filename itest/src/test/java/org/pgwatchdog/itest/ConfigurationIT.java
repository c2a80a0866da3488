package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pgwatchdog.itest.InstalledCluster.STEP;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.net.Browser;
import org.pgwatchdog.itest.net.FailureLogs;
import org.pgwatchdog.itest.net.LocalHttp;
import org.pgwatchdog.itest.systemd.ManualPage;

/// The procedures of docs/operate/postgresql-configuration.md and configuration.md, and the configuration of a host that joins.
@RunsDatabases
class ConfigurationIT extends ProcedureScenario {
    private static final String PAGE = "operate/postgresql-configuration.md";
    private static final String SERVICES = "operate/configuration.md";
    private static final String DIRECTORY = "/etc/postgresql/15/main";
    private static final String HBA = DIRECTORY + "/pg_hba.conf";
    private static final String APPLY_RULES = "pgwatchdog database apply-rules";
    private static final String REPORTS = "host app reports 198.51.100.0/24 scram-sha-256";

    @Test
    @Order(1)
    void eachDifferenceIsNamedUntilItIsRemovedOrIntended() throws IOException {
        append(
                0,
                "postgresql.conf",
                "timezone = 'Europe/Berlin'",
                "statement_timeout = 600s",
                "shared_buffers = 128MB",
                "work_mem = 5MB");
        append(0, "pg_ident.conf", "staff alice app");
        cluster.sh(0, "systemctl reload postgresql@15-main");

        awaitWarnings(
                "timezone is ",
                "statement_timeout is '0'",
                "work_mem is '4MB'",
                "\"staff alice app\"");
        assertThat(cluster.status()).doesNotContain("shared_buffers");
        assertThat(cluster.doctor(1)).contains("Europe/Berlin");
        assertThat(
                        LocalHttp.get(
                                        cluster.machine(1).host(),
                                        InstalledCluster.HTTP_PORT,
                                        "/metrics",
                                        STEP)
                                .orElseThrow())
                .containsPattern(
                        "pgwatchdog_configuration_difference\\{backend=\"2\".*name=\"timezone\"} 1");
        try (Browser browser = Browser.on(cluster.network().host(1))) {
            browser.open("http://127.0.0.1:9900/");
            browser.awaitText("body", "Europe/Berlin");
            browser.saveScreenshot(FailureLogs.DIRECTORY.resolve("status-page-differences.png"));
        }

        assertThat(cluster.type(2, PAGE, "On any host, set the parameter:"))
                .contains(
                        "- statement_timeout = '0'",
                        "+ statement_timeout = '10min'",
                        "no restart is needed");
        assertThat(cluster.type(1, "pgwatchdog database set statement_timeout 10min --json"))
                .contains("\"changed\":false");
        cluster.type(
                1,
                new ManualPage(PAGE)
                        .blockAfter("### Intended differences")
                        .replace("shared_buffers", "work_mem, timezone"));
        assertThat(cluster.sql(1, "SHOW statement_timeout")).isEqualTo("10min");
    }

    @Test
    @Order(2)
    void invalidAndHarmfulChangesLeaveAllServersAsTheyWere() {
        String files =
                "cat /var/lib/postgresql/15/main/postgresql.auto.conf "
                        + HBA
                        + " | grep -v '^synchronous_'";
        String before = cluster.sh(1, files);

        assertThat(refusal(0, "pgwatchdog database set work_mem lots"))
                .contains("invalid value for parameter");
        assertThat(refusal(0, "pgwatchdog database set shared_preload_libraries absent"))
                .contains("is not installed");
        assertThat(refusal(0, "pgwatchdog database set max_wal_size 16"))
                .contains("PostgreSQL would not start");
        assertThat(refusal(0, "pgwatchdog database reset work_meme"))
                .contains("unrecognized configuration parameter");
        Map.of(
                        "host all all all reject",
                        "would refuse the role pgwatchdog",
                        "host all all 198.51.100.0/99 md5",
                        "has an error in line 1",
                        "local all all reject",
                        "the previous configuration was restored")
                .forEach((rule, reason) -> {
                    cluster.sh(0, "sed -i '1i " + rule + "' " + HBA);
                    String printed = refusal(0, APPLY_RULES);
                    cluster.sh(0, "sed -i 1d " + HBA + "; systemctl reload postgresql@15-main");
                    assertThat(printed).contains(reason);
                });

        assertThat(cluster.sh(1, files)).isEqualTo(before);
    }

    @Test
    @Order(3)
    void aHostThatWasDownAppliesTheChangesWhenItReturns() {
        cluster.sh(2, "systemctl stop pgwatchdog");
        append(
                1,
                "pg_hba.conf",
                REPORTS,
                "host all all all reject",
                "host replication all all reject");
        String set = "echo 1min | pgwatchdog database set lock_timeout --stdin";

        assertThat(refusal(1, set))
                .contains(
                        "changed and reloaded backends 0, 1",
                        "will be applied automatically to backend 2");
        assertThat(refusal(1, APPLY_RULES))
                .contains("+ pg_hba.conf: " + REPORTS, "automatically to backend 2");
        cluster.sql(0, "CREATE USER legacy");
        assertThat(
                        refusal(
                                0,
                                new ManualPage(SERVICES)
                                        .blockAfter("On any host, set the parameter:")
                                        .strip()))
                .contains("+ client_idle_limit = '10min'", "automatically to node 2");
        assertThat(
                        refusal(
                                1,
                                "echo 'p:w' | pgwatchdog access allow legacy --password --from "
                                        + cluster.network().host(0).address()))
                .contains("automatically to backend 2 (pg3) and node 2");
        cluster.sh(2, "systemctl start pgwatchdog");

        Await.until(
                "backend 2 has the rules",
                STEP,
                () ->
                        Optional.of(cluster.sh(2, "cat " + HBA))
                                .filter(text -> !text.contains(REPORTS)));
        assertThat(cluster.sql(2, "SHOW lock_timeout")).isEqualTo("1min");
        assertThat(cluster.type(1, PAGE, "copy both files to all servers:"))
                .contains("nothing was changed");
        awaitLoginWithoutTls(2);
    }

    /// Leaves pg3 broken, so it is called just before that host is replaced.
    private void assertThatFaultsOfAStandbyAreNamed() {
        append(2, "postgresql.conf", "default_transaction_read_only = on");
        cluster.sh(2, "systemctl reload postgresql@15-main; systemctl disable pgpool2");
        awaitWarnings(
                "backend 2 (pg3): backend 2 would refuse writes",
                "pgpool2.service would not start after a power failure of node 2");
        cluster.awaitStatus(status -> status.contains("Failover: ready"));
        assertThat(
                        cluster.type(
                                0,
                                "PCPPASSFILE=/etc/pgwatchdog/pcppass pcp_promote_node -w -h localhost -p 9897 -U pgwatchdog --switchover -n 2 || :"))
                .contains("is not safe", "default_transaction_read_only");
        assertThat(cluster.primary()).isZero();

        cluster.sh(2, "mount --bind -o ro /var/lib/pgwatchdog /var/lib/pgwatchdog");
        awaitWarnings("NOT POSSIBLE", "node 2 (pg3) cannot write to its state_dir");
        cluster.sh(2, "umount --lazy /var/lib/pgwatchdog");

        // As after a boot, the daemon has never seen the server write to its log.
        cluster.sh(2, "systemctl stop pgwatchdog");
        append(2, "postgresql.conf", "ssl = on", "ssl_cert_file = '/absent.crt'");
        cluster.sh(
                2,
                "pg_ctlcluster --skip-systemctl-redirect 15 main stop -m immediate; systemctl start pgwatchdog");
        awaitWarnings("the server does not start: could not load server certificate");
    }

    /// The new address needs new rules on the existing hosts, whose files now end with `reject`.
    @Tag("night")
    @Test
    @Order(4)
    void aReplacedHostGetsTheConfigurationOfTheCluster() {
        cluster.type(0, "pgwatchdog database reset pgwatchdog.intended_differences");
        append(0, "postgresql.conf", "work_mem = 4MB");
        append(1, "postgresql.conf", "timezone = 'Europe/Berlin'");
        assertThatFaultsOfAStandbyAreNamed();
        for (int id : List.of(0, 1)) {
            cluster.sh(
                    id,
                    "echo 'vip_check_interval = 4' >>/etc/pgwatchdog/pgwatchdog.conf; systemctl reload pgwatchdog");
        }
        awaitWarnings("vip_check_interval is '5s' on node 2");
        cluster.lose(2);
        cluster.expect(List.of(0, 1), 0);
        cluster.install(2, 3);
        String move =
                "sed 's/ pg3$/ old/; s/ pg4$/ pg3/' /etc/hosts >/tmp/hosts; cat /tmp/hosts >/etc/hosts";
        List.of(0, 1, 2).forEach(id -> cluster.sh(id, move));
        List.of(0, 1)
                .forEach(id ->
                        cluster.type(
                                id,
                                "operate/hosts-by-hand.md",
                                "add the new address to `pg_hba.conf`:"));
        cluster.type(2, "apt install ./pgwatchdog_*.deb");

        assertThat(
                        cluster.type(
                                2,
                                "operate/hosts-by-hand.md",
                                "On the new host, join the cluster:"))
                .contains(
                        "copied from the primary into postgresql.conf:",
                        "this host does not differ from the primary",
                        "vip_check_interval = '4s'")
                .doesNotContain("in use");

        String former = cluster.network().host(2).address();
        removeRules(2, List.of(0, 1));
        cluster.expect(List.of(0, 1, 2), 0);
        cluster.awaitCluster(0);
        awaitLoginWithoutTls(2);
        assertThat(cluster.sh(2, "cat " + HBA)).contains(REPORTS).doesNotContain(former + "/32");
        assertThat(
                        cluster.sql(
                                2,
                                "SELECT current_setting('timezone'), current_setting('lock_timeout')"))
                .isEqualTo("Europe/Berlin|1min");
        assertThat(
                        cluster.type(
                                2,
                                "pgwatchdog setup --edit-postgresql --primary-ip "
                                        + cluster.network().client().address()
                                        + " || echo exit code $?"))
                .contains("is in use by the machine", "exit code 2");
    }

    @Tag("night")
    @Test
    @Order(5)
    void pendingRestartsStopAtAHostThatDoesNotStart() {
        cluster.type(0, "pgwatchdog config set wd_log_format json");
        assertThat(cluster.type(2, SERVICES, "To list the cluster-wide parameters"))
                .contains("wd_log_format = 'json'   # restart pending on pg1, pg2, pg3");
        cluster.awaitOutput(2, "pgwatchdog list", "(?s).*pg2 [^\n]*pgwatchdog.*");
        int first = cluster.network().holders().contains(0) ? 1 : 0;
        cluster.machine(first).expectDaemonExit();
        cluster.sh(
                first,
                """
                mkdir -p /run/systemd/system/pgwatchdog.service.d; cd /run/systemd/system/pgwatchdog.service.d
                printf '%s\\n' [Service] Restart=no "ExecStartPre=/bin/sh -c '! grep -q ^wd_log_format /etc/pgwatchdog/pgwatchdog.conf'" >refuse.conf
                systemctl daemon-reload
                """);

        assertThat(refusal(2, "pgwatchdog config restart"))
                .contains("stopped at node " + first, "runs with the previous ones again")
                .containsOnlyOnce("restarting");

        cluster.type(first, "pgwatchdog config reset wd_log_format");
        assertThat(cluster.type(2, SERVICES, "wherever that is needed, run:"))
                .doesNotContain("restarting")
                .contains("no restart is pending");
    }

    @Test
    @Order(6)
    void oneCommandRaisesTheNumberOfClients() {
        cluster.type(
                1,
                new ManualPage("connect/clients.md")
                        .blockAfter("To allow more,")
                        .replace("200", "50"));

        for (int id : cluster.backends()) {
            assertThat(cluster.sql(id, "SHOW max_connections")).isEqualTo("110");
            assertThat(throughPool(id, "PGPOOL SHOW num_init_children")).isEqualTo("51");
        }
    }

    /// The login needs the encrypted entry of pool_passwd on that host.
    private void awaitLoginWithoutTls(int id) {
        cluster.await(
                "the login without TLS",
                () ->
                        Optional.of(throughPool(id, "PGPOOL SHOW client_idle_limit"))
                                .filter(said -> !said.matches("600|10min")));
        assertThat(cluster.sh(id, "cat /etc/pgpool2/pool_passwd")).contains("legacy:AES");
    }

    private String throughPool(int id, String query) {
        return cluster.sh(
                        0,
                        "psql -XAt 'host=pg%d port=9999 user=legacy password=p:w dbname=postgres sslmode=disable' -c '%s' 2>&1 || :"
                                .formatted(id + 1, query))
                .strip();
    }

    @Override
    int spareAddresses() {
        return 1;
    }

    private void append(int id, String file, String... lines) {
        cluster.sh(
                id,
                "cat >>"
                        + DIRECTORY
                        + "/"
                        + file
                        + " <<'END'\n"
                        + String.join("\n", lines)
                        + "\nEND");
    }

    private void awaitWarnings(String... texts) {
        cluster.awaitStatus(
                status -> Stream.of(texts).allMatch(status.replaceAll("\\s+", " ")::contains));
    }

    /// Types a command that must exit with code 1.
    private String refusal(int id, String command) {
        return cluster.type(id, "code=0; " + command + " || code=$?; test $code = 1");
    }
}
