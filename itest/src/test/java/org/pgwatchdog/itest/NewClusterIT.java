package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pgwatchdog.itest.InstalledCluster.STEP;
import static org.pgwatchdog.itest.ProductionDatabase.DATA;
import static org.pgwatchdog.itest.ProductionDatabase.TABLESPACE;
import static org.pgwatchdog.itest.ProductionDatabase.UNIT;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.net.Command;
import org.pgwatchdog.itest.net.Safety;
import org.pgwatchdog.itest.net.TestHosts;
import org.pgwatchdog.itest.systemd.ManualPage;
import org.pgwatchdog.itest.systemd.SystemdHost;

/// The README's new cluster on three Debian hosts with a [ProductionDatabase], and its life with `manage_replication`. Each
/// step continues with the cluster that the previous step has left.
@RequiresSystemd
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@RunsDatabases
class NewClusterIT {
    /// What a command prints to standard error while it waits.
    private static final String PROGRESS =
            "(waiting, because .*\n|backend \\d \\(pg\\d\\): .* running for .*\n)*";

    private static final String PASSWORD_FILE = "/etc/pgwatchdog/role_password";
    private static final List<Integer> ALL = List.of(0, 1, 2);

    private InstalledCluster cluster;
    private List<SystemdHost> machines;
    private TestHosts hosts;
    private ProductionDatabase production;
    private boolean created;
    private int rows;

    @BeforeAll
    void installDebian() throws IOException {
        cluster = new InstalledCluster(ALL.size());
        machines = cluster.machines();
        hosts = cluster.network();
        production = new ProductionDatabase(machines);
    }

    @AfterAll
    void close() {
        try (ProductionDatabase _ = production) {
            if (cluster != null) {
                cluster.close();
            }
        }
    }

    /// The first step that runs creates the cluster, so that any step can be run or repeated alone.
    @BeforeEach
    void createClusterOnce() {
        if (created) {
            return;
        }
        created = true;
        List<String> commands = new ManualPage("../README.md").linesAfter("**A new cluster**");
        assertThat(commands.size() * ALL.size()).isBetween(1, 9);

        // The primary need not be the first.
        cluster.followReadme(List.of(2, 0, 1));
        cluster.awaitCluster(0);
        production.useArchive(1);
        production.useArchive(2);
        production.createTable();
        cluster.sql(
                0,
                "CREATE USER app PASSWORD 'secret'; CREATE TABLE written (n int PRIMARY KEY) TABLESPACE fast; GRANT ALL ON written TO app");
        write();
    }

    @Test
    @Order(1)
    void commandsOfTheReadmeMakeAPrimaryAndTwoStandbys() {
        assertThat(cluster.doctor(1))
                .containsPattern("\nreplication +ok")
                .containsPattern("\nroles +ok");
        production.assertHostFilesAreUnchanged();
        cluster.awaitStatus(status -> status.contains("no acknowledged commit would be lost"));
    }

    @Test
    @Order(2)
    void clientsVerifyTheCertificateAndANewPasswordAppliesAtOnce() {
        machines.get(1)
                .write(
                        "/tmp/roots.crt",
                        ALL.stream()
                                .map(id -> cluster.sh(id, "cat /etc/pgpool2/pgpool-server.crt"))
                                .collect(Collectors.joining()));
        String verified = hosts.vip() + " sslmode=verify-full sslrootcert=/tmp/roots.crt";
        machines.get(0).runAs("postgres", "psql", "-c", "CREATE USER web PASSWORD 'old'").orThrow();
        awaitLogin(verified, "web", "old");
        assertThat(logIn(hosts.vip() + " sslmode=disable", 9999, "web", "old").errors())
                .contains("pool_passwd");

        machines.get(0).runAs("postgres", "psql", "-c", "ALTER USER web PASSWORD 'new'").orThrow();

        assertThat(logIn(verified, 9999, "web", "old").errors()).contains("authentication failed");
        awaitLogin(verified, "web", "new");
    }

    /// Pgpool-II logs in to every server, so the login succeeds only when all of them have the password.
    private void awaitLogin(String host, String user, String password) {
        Await.until(
                "the password '" + password + "' on all servers",
                STEP,
                () ->
                        Optional.of(logIn(host, 9999, user, password))
                                .filter(done -> done.exit() != 0)
                                .map(Command::errors));
    }

    /// Debian's pool_hba.conf trusts local users, and with the method `password` Pgpool-II can pass a password on.
    @Test
    @Order(3)
    void privilegedRoleCannotLogInThroughPgpool() {
        String password = cluster.sh(1, "cat " + PASSWORD_FILE).strip();
        assertThat(logIn("pg1", 5432, "pgwatchdog", password).exit()).isZero();
        cluster.sh(
                1,
                "cd /etc/pgpool2; cp -p pool_passwd pool_hba.conf /tmp; echo app:TEXTsecret >>pool_passwd");
        for (String method : List.of("trust", "password")) {
            cluster.sh(
                    1,
                    "echo host all all 0.0.0.0/0 "
                            + method
                            + " >/etc/pgpool2/pool_hba.conf; systemctl reload pgpool2");
            Await.until(
                    "the method " + method,
                    STEP,
                    () ->
                            (logIn("pg2", 9999, "app", "wrong").exit() == 0)
                                            == method.equals("trust")
                                    ? Optional.empty()
                                    : Optional.of("not in force yet"));
            assertThat(logIn("pg2", 9999, "pgwatchdog", password).errors())
                    .as(method)
                    .containsPattern("failed to authenticate|authentication failed");
        }
        cluster.sh(
                1,
                "cd /tmp; cp -p pool_passwd pool_hba.conf /etc/pgpool2; systemctl reload pgpool2");
    }

    /// The later steps fail over, rewind, copy and restart with the new key and password.
    @Test
    @Order(4)
    void keyAndPasswordChangeWhileAClientWrites() {
        String old = cluster.sh(0, "cat " + PASSWORD_FILE).strip();
        Command split = machines.get(1).run(STEP, "pgwatchdog", "setup", "--authkey", "another");
        assertThat(split.errors()).contains("run pgwatchdog change-key");

        String output =
                cluster.sh(
                        2,
                        """
                        insert() { psql -Xq 'host=%s port=9999 user=app password=secret dbname=postgres' \\
                            -c 'INSERT INTO written VALUES (0); DELETE FROM written WHERE n = 0'; }
                        (until [ -e /tmp/changed ]; do insert; sleep 0.1; done; insert) & client=$!
                        pgwatchdog change-key || failed=1
                        touch /tmp/changed; wait $client; [ -z "$failed" ]
                        """
                                .formatted(hosts.vip()));

        String key = output.lines().toList().getLast().strip();
        ALL.forEach(id ->
                assertThat(cluster.sh(id, "cat /etc/pgwatchdog/authkey")).isEqualTo(key + "\n"));
        // As on a host that is added later.
        String derived =
                cluster.sh(
                                0,
                                "printf 'password of pgwatchdog' | openssl dgst -r -sha256 -hmac "
                                        + key)
                        .split(" ", -1)[0];
        assertThat(logIn("pg1", 5432, "pgwatchdog", derived).exit()).isZero();
        assertThat(logIn("pg1", 5432, "pgwatchdog", old).errors())
                .contains("password authentication failed");
        assertThat(cluster.sh(2, "cat " + DATA + "/pgwatchdog.pgpass")).contains(derived);
        assertThat(cluster.primary()).isZero();

        assertThat(cluster.doctor(2))
                .containsPattern("\nauthkey +ok")
                .contains("pgwatchdog setup --update-roles");
        String next =
                cluster.sh(2, "pgwatchdog setup --update-roles").replaceFirst("(?s).*\nnext: ", "");
        cluster.sh(2, next);
        cluster.awaitCluster(0);
        assertThat(cluster.doctor(2))
                .containsPattern("\nbackend-logins +ok")
                .contains("DROP ROLE pgwatchdog_check_");
    }

    private Command logIn(String host, int port, String user, String password) {
        String login = "host=%s port=%d user=%s password=%s dbname=postgres connect_timeout=20";
        return machines.get(1)
                .run("psql", "-Xw", login.formatted(host, port, user, password), "-c", "SELECT 1");
    }

    /// The failover also shows that maintenance mode has ended on all nodes.
    @Test
    @Order(5)
    void killedPrimaryIsReplacedAndComesBackInItsUnit() {
        cluster.sh(2, "pgwatchdog maintenance on");
        cluster.sh(0, "systemctl restart " + UNIT);
        assertThat(cluster.sql(0, "SELECT pg_is_in_recovery()")).isEqualTo("f");
        cluster.awaitCluster(0);
        cluster.sh(1, "pgwatchdog maintenance off");
        write();
        awaitRows();

        cluster.sh(0, "systemctl kill -s KILL " + UNIT);

        cluster.awaitSuccessorOf(0);
        write();
        cluster.awaitCluster(cluster.primary());
        assertThat(machines.get(0).property(UNIT, "ActiveState")).isIn("active", "activating");
        awaitRows();
    }

    @Test
    @Order(6)
    void switchoverOfABusyPrimaryWithAHangingArchiveLeavesNoGap() {
        if (cluster.primary() == 0) {
            cluster.sh(2, "pgwatchdog database switchover --to 1");
            cluster.awaitCluster(1);
        }
        int old = cluster.primary();
        production.setArchiveHangs(old, true);
        production.makeBusy(old);

        assertThat(cluster.sh(2, "pgwatchdog database switchover --to 0"))
                .containsPattern("^" + PROGRESS + "backend 0 \\(pg1\\) is the primary now");

        write();
        cluster.awaitCluster(0);
        awaitRows();
        assertThat(machines.get(1).run("pgwatchdog", "database", "switchover", "--to", "7").exit())
                .isEqualTo(1);
        assertThat(machines.get(old).property(UNIT, "ActiveState")).isEqualTo("active");
        production.setArchiveHangs(old, false);
        production.awaitArchiveWithoutGap(0);
    }

    @Tag("night")
    @Test
    @Order(7)
    void standbyWithAFullDiskIsNamedAndComesBackWhenThereIsRoom() {
        cluster.machine(2).host().expectPanic("No space left on device");
        cluster.sh(
                2,
                """
                systemctl stop %1$s; mv %2$s/pg_wal /tmp/log; mkdir %2$s/pg_wal
                mount -t tmpfs -o size=400m,mode=700,uid=postgres tmpfs %2$s/pg_wal; cp -a /tmp/log/. %2$s/pg_wal
                systemctl start %1$s; cat /dev/zero >%2$s/pg_wal/filler || :\
                """
                        .formatted(UNIT, DATA));
        machines.get(0)
                .runAs(
                        "postgres",
                        "psql",
                        "-c",
                        "SELECT pg_logical_emit_message(false, '', ''), pg_switch_wal();".repeat(6))
                .orThrow();

        cluster.awaitStatus(status ->
                status.contains("pg_wal is full")
                        && status.matches("(?s).*\n2 +pg3:5432 +down .*"));

        write();
        cluster.sh(
                2, "rm " + DATA + "/pg_wal/filler; mount -o remount,size=1g " + DATA + "/pg_wal");
        cluster.sh(1, "pgwatchdog database follow 2");
        cluster.awaitCluster(0);
        awaitRows();
    }

    @Tag("night")
    @Test
    @Order(8)
    void emptyHostGetsACopy() {
        cluster.sh(1, "systemctl stop " + UNIT + "; rm -r " + DATA + "/* " + TABLESPACE + "/*");
        cluster.awaitStatus(status -> status.contains("pgwatchdog database copy pg2"));

        assertThat(cluster.sh(0, "pgwatchdog database copy pg2"))
                .matches(PROGRESS + "backend 1 \\(pg2\\) streams from backend 0 \\(pg1\\)\n");

        production.installHostFiles(1);
        cluster.awaitCluster(0);
        awaitRows();
    }

    /// The services stop and start as in a reboot, which does not wait for the result. The start of a former primary's unit
    /// fails if pgwatchdog stops that server for a rewind just then.
    @Tag("night")
    @Test
    @Order(9)
    void primarysHostGoesDownUnannouncedAndThenAllDo() {
        String services = " pgwatchdog pgpool2 " + UNIT;
        cluster.sh(0, "systemctl stop" + services);
        cluster.awaitSuccessorOf(0);
        write();
        cluster.sh(0, "systemctl start --no-block" + services);
        cluster.awaitCluster(cluster.primary());
        assertThat(machines.get(0).property(UNIT, "ActiveState")).isIn("active", "activating");

        ALL.forEach(id -> cluster.sh(id, "systemctl stop" + services));
        ALL.forEach(id -> cluster.sh(id, "systemctl start --no-block" + services));

        write();
        cluster.awaitCluster(cluster.primary());
        awaitRows();
    }

    /// systemd stops all services as it does for a reboot, but then keeps running, so that the host keeps its files.
    @Test
    @Order(10)
    void shutdownOfThePrimarysHostBeginsWithASwitchover() {
        int old = cluster.primary();
        cluster.sh(old, "systemctl restart pgwatchdog-shutdown");
        cluster.awaitCluster(old);
        machines.get(old)
                .write(
                        "/run/systemd/system/stop-all.target",
                        "[Unit]\nDefaultDependencies=no\nRequires=shutdown.target\nAfter=shutdown.target\n");

        cluster.sh(old, "systemctl start stop-all.target");

        assertThat(machines.get(old).journal("pgwatchdog"))
                .containsPattern("backend " + old + " is leaving: backend . is the primary now");
        cluster.sh(old, "systemctl start --no-block postgresql pgpool2 pgwatchdog " + UNIT);
        cluster.awaitSuccessorOf(old);
        write();
        cluster.awaitCluster(cluster.primary());
        awaitRows();
    }

    /// In CI, `RewindTest` rewinds such a server.
    @Tag("night")
    @Test
    @Order(11)
    void busyPrimaryThatCrashesWithUnsentWalIsRewound() {
        int old = cluster.primary();
        production.makeBusy(old);
        write();
        awaitRows();

        cluster.sh(
                old,
                """
                cd /; sql() { runuser -u postgres -- psql -XAtc "$1"; }
                kill -STOP $(sql 'SELECT pid FROM pg_stat_replication')
                sql 'SET synchronous_commit = local; INSERT INTO written SELECT generate_series(-1000, -1)'
                systemctl kill -s KILL %s
                """
                        .formatted(UNIT));

        cluster.awaitSuccessorOf(old);
        write();
        cluster.awaitCluster(cluster.primary());
        awaitRows();
        assertThat(cluster.sh(old, "ls " + DATA + "/..")).contains("main.diverged-");
        production.assertHostFilesAreUnchanged();
        production.awaitArchiveWithoutGap(cluster.primary());
    }

    /// As the `failover_command` of a native watchdog, and a script after it.
    @Tag("night")
    @Test
    @Order(12)
    void commandsDoTheSameWithoutDaemons() {
        ALL.forEach(id ->
                cluster.sh(
                        id,
                        "sed -i /^replication_synchronous/d /etc/pgwatchdog/pgwatchdog.conf; systemctl restart pgwatchdog"));
        Await.until(
                "asynchronous replication",
                STEP,
                () ->
                        ALL.stream()
                                .map(id -> cluster.sh(id, "cat " + DATA + "/postgresql.auto.conf"))
                                .filter(text -> text.contains("synchronous_standby_names"))
                                .findFirst());
        cluster.awaitCluster(cluster.primary());
        int old = cluster.primary();
        int next = (old + 1) % ALL.size();
        int third = (old + 2) % ALL.size();
        machines.get(old)
                .runAs("postgres", "psql", "-c", "ALTER USER pgwatchdog SUPERUSER")
                .orThrow();
        write();
        awaitRows();
        String pgpass =
                """
                sed 's/^/*:*:*:pgwatchdog:/' /etc/pgwatchdog/role_password |
                    install -o postgres -m 600 /dev/stdin ~postgres/.pgpass
                """;
        ALL.forEach(id -> cluster.sh(id, pgpass + "systemctl stop pgpool2 pgwatchdog"));
        cluster.sh(old, "systemctl kill -s KILL " + UNIT);

        String promote = "promote --detached %d --old-primary %d --to %d";
        assertThat(database(third, promote.formatted(next, old, third))).contains("nothing to do");
        assertThat(database(third, promote.formatted(old, old, next)))
                .contains("backend " + InstalledCluster.label(next) + " is promoted");
        assertThat(database(old, "follow " + old))
                .contains(
                        "backend "
                                + InstalledCluster.label(old)
                                + " streams from backend "
                                + InstalledCluster.label(next));

        machines.get(next)
                .runAs("postgres", "psql", "-c", "INSERT INTO written VALUES (" + ++rows + ")")
                .orThrow();
        awaitRows();
    }

    private String database(int id, String words) {
        return cluster.sh(id, "cd /; runuser -u postgres -- pgwatchdog database  " + words);
    }

    /// Adds one row through the virtual IP.
    private void write() {
        String insert = "INSERT INTO written VALUES (" + ++rows + ") ON CONFLICT DO NOTHING";
        String login =
                "host="
                        + hosts.vip()
                        + " port=9999 user=app password=secret dbname=postgres connect_timeout=5";
        Await.until(
                "a write",
                STEP,
                () ->
                        Optional.of(machines.get(2).run("psql", login, "-c", insert))
                                .filter(done -> done.exit() != 0)
                                .map(Command::errors));
    }

    /// Waits until each server has exactly the rows that were committed on the surviving history.
    private void awaitRows() {
        String query =
                "SELECT (SELECT string_agg(n::text, ',' ORDER BY n) FROM written), count(*), sum(n) FROM stock";
        String expected =
                IntStream.rangeClosed(1, rows)
                                .mapToObj(Integer::toString)
                                .collect(Collectors.joining(","))
                        + "|100000|5000050000";
        for (SystemdHost machine : machines) {
            // A standby that lacks rows may only be behind.
            boolean isPrimary =
                    machine.runAs("postgres", "psql", "-Atc", "SELECT pg_is_in_recovery()")
                            .output()
                            .equals("f\n");
            Await.until(
                    (isPrimary ? Safety.ROWS : "the rows") + ": " + expected + " on " + machine,
                    STEP,
                    () ->
                            Optional.of(machine.runAs("postgres", "psql", "-Atc", query))
                                    .filter(answer -> !answer.output().strip().equals(expected))
                                    .map(answer -> answer.output() + answer.errors()));
        }
    }
}
