package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.replication.hba.HbaFile;
import org.pgwatchdog.replication.hba.HbaFile.Dialect;
import org.pgwatchdog.replication.hba.HbaRule;
import org.pgwatchdog.replication.hba.Login;
import org.pgwatchdog.replication.hba.Match;
import org.pgwatchdog.replication.parameters.ServerProfile;
import org.pgwatchdog.replication.parameters.ServerProfile.Source;
import org.pgwatchdog.replication.sql.Sql;
import org.pgwatchdog.session.PoolPassword;
import org.pgwatchdog.session.testing.FreePorts;
import org.pgwatchdog.session.testing.PostgresServer;

/// Compares the model of access rules with PostgreSQL and Pgpool-II, for generated files.
///
/// `-Dhba.seeds=N` sets the number of files for each program, and `-Dhba.seed=N` the first seed.
@Tag("slow")
final class RealLoginsTest {
    private static final long FIRST_SEED = Long.getLong("hba.seed", 0);
    private static final int SEEDS = Integer.getInteger("hba.seeds", 6);
    private static final int LOGINS = 25;
    private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");
    private static final String OWNER = "host all postgres 127.0.0.1/32 trust\n";
    private static final Path PGPOOL = Path.of("/usr/sbin/pgpool");
    private static final ReplicationPlan PLAN =
            new ReplicationPlan(List.of(), "postgres", PoolPassword.NONE, "", 0, false);
    private static final ClusterLogins USERS = new ClusterLogins(PLAN, RandomRules.USERS);

    /// How another host learns the rules of a file with this text.
    private interface RemoteRules {
        List<HbaRule> of(String text) throws IOException;
    }

    @Test
    void installedPostgres() throws Exception {
        try (PostgresServer server = PostgresServer.startHere();
                Sql sql = session(server)) {
            Source owner = PrimaryComparison.source(sql);
            Files.writeString(
                    USERS.server(owner).file(), OWNER + "hostssl all all all md5\nhost all\n");
            assertThatThrownBy(() -> RulesEdit.ofOwnFiles(owner, USERS))
                    .as("hostssl is valid although TLS is off")
                    .hasMessageStartingWith("pg_hba.conf has an error in line 3: ");
            compareWithPostgres(server, owner);
        }
    }

    @Test
    void postgresWithIncludesAndRegularExpressions() throws Exception {
        try (PostgresServer server = PostgresServer.startEmbedded();
                Sql sql = session(server)) {
            Source owner = PrimaryComparison.source(sql);
            ClusterLogins.Server facts = USERS.server(owner);
            assertThat(facts.version()).isGreaterThanOrEqualTo(16);
            compareWithPostgres(server, owner);

            Path included = facts.file().resolveSibling("first");
            for (List<String> methods :
                    List.of(List.of("md5", "reject"), List.of("reject", "md5"))) {
                Files.writeString(included, "\n\n\nhost replication all all " + methods.getFirst());
                Files.writeString(
                        facts.file(),
                        "include first\nhost replication all all " + methods.getLast());
                assertThat(USERS.hasRule(facts, facts.rules(), Login.REPLICATION, "a", LOOPBACK))
                        .as("the included rule applies despite its higher line number")
                        .isEqualTo(methods.getFirst().equals("md5"));
            }
            Files.writeString(facts.file().resolveSibling("pg_ident.conf"), "map");
            assertThatThrownBy(() -> RulesEdit.ofOwnFiles(owner, USERS))
                    .hasMessageStartingWith("pg_ident.conf has an error in line 1: ");
            Files.writeString(included, "\n\n\nhost all");
            assertThatThrownBy(() -> RulesEdit.ofOwnFiles(owner, USERS))
                    .hasMessageContaining("error in line 4 of " + included);
        }
    }

    @Test
    void pgpool(@TempDir Path directory) throws Exception {
        assumeTrue(
                Files.isExecutable(PGPOOL) || Boolean.getBoolean("itest.required"),
                "needs an installed Pgpool-II");
        LoginProbe probe = new LoginProbe(directory);
        int port = FreePorts.next();
        Path file =
                Files.writeString(directory.resolve("pool_hba.conf"), "host all all all reject");
        Process pool = startPgpool(file, port);
        try {
            awaitTrue(() -> !probe.isAdmitted(port, Login.of("ann", List.of(), "ann", LOOPBACK)));
            compare(
                    new ClusterLogins.Server(0, file, true, List.of()),
                    probe,
                    port,
                    () ->
                            new ProcessBuilder("kill", "-HUP", Long.toString(pool.pid()))
                                    .start()
                                    .waitFor(),
                    text ->
                            HbaFile.rulesIn(
                                    Dialect.PGPOOL,
                                    HbaRule.bytes(String.join("\n", Lockouts.rulesIn(text)))));
        } finally {
            pool.destroy();
            if (!pool.waitFor(20, TimeUnit.SECONDS)) {
                List<ProcessHandle> children = pool.descendants().toList();
                pool.destroyForcibly();
                children.forEach(ProcessHandle::destroyForcibly);
            }
        }
    }

    private static Sql session(PostgresServer server) {
        return PrimaryComparison.session(
                PLAN, new ReplicationPlan.Member(0, server.host(), server.port(), "a"), "postgres");
    }

    private static void compareWithPostgres(PostgresServer server, Source owner) throws Exception {
        LoginProbe probe = new LoginProbe(server.dataDirectory());
        server.execute(RandomRules.ROLES, "ALTER SYSTEM SET ssl = on");
        compare(
                USERS.server(owner),
                probe,
                server.port(),
                () -> owner.ask("SELECT pg_reload_conf()"),
                text ->
                        ServerProfile.read(owner)
                                .withQuotesOf(HbaRule.bytes(text))
                                .accessRules()
                                .orElseThrow());
    }

    /// @param server has the version zero for Pgpool-II
    private static void compare(
            ClusterLogins.Server server,
            LoginProbe probe,
            int port,
            Callable<?> reload,
            RemoteRules remote)
            throws Exception {
        Dialect dialect =
                server.version() == 0 ? Dialect.PGPOOL : Dialect.ofPostgres(server.version());
        Set<Match> seen = EnumSet.noneOf(Match.class);
        for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
            RandomRules random = new RandomRules(seed, server.version());
            // Only this file admits the marker, which shows when the reload has taken effect.
            Login marker = Login.of("seed" + seed, List.of(), "marker", LOOPBACK);
            String text =
                    OWNER
                            + "host marker %s all password\nhost marker all all reject\n"
                                    .formatted(marker.user())
                            + random.write(server.file().resolveSibling("."));
            Files.writeString(server.file(), text);
            reload.call();
            awaitTrue(() -> probe.isAdmitted(port, marker));
            List<HbaRule> rules = HbaFile.read(dialect, server.file()).rulesOrThrow();
            List<HbaRule> withoutFiles = HbaFile.rulesIn(dialect, HbaRule.bytes(text));
            List<HbaRule> elsewhere = random.isOneFile() ? remote.of(text) : rules;
            for (int i = 0; i < LOGINS; i++) {
                Login login = random.login(server);
                Match real = probe.isAdmitted(port, login) ? Match.YES : Match.NO;
                Match verdict = login.verdict(rules, HbaRule::asksForPassword);
                String context = "-Dhba.seed=" + seed + ": " + login + "\n" + text;
                assertThat(verdict)
                        .as(context)
                        .isIn(real, random.isDecidable() ? real : Match.PERHAPS);
                assertThat(login.verdict(elsewhere, HbaRule::asksForPassword))
                        .as(context)
                        .isEqualTo(verdict);
                assertThat(login.verdict(withoutFiles, HbaRule::asksForPassword))
                        .as(context)
                        .isIn(real, Match.PERHAPS);
                seen.add(real);
            }
        }
        assertThat(seen).contains(Match.YES, Match.NO);
    }

    private static void awaitTrue(Callable<Boolean> condition) {
        await().atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofMillis(10))
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(condition);
    }

    /// Pgpool-II applies its rules before it connects to the backend, so none has to run.
    private static Process startPgpool(Path rules, int port) throws IOException {
        Path conf =
                Files.writeString(
                        rules.resolveSibling("pgpool.conf"),
                        """
                        backend_clustering_mode = 'raw'
                        backend_hostname0 = '%1$s'
                        backend_port0 = 5432
                        listen_addresses = '127.0.0.1'
                        port = %2$d
                        pcp_listen_addresses = ''
                        socket_dir = '%1$s'
                        unix_socket_directories = '%1$s'
                        pcp_socket_dir = '%1$s'
                        logdir = '%1$s'
                        pid_file_name = '%1$s/pgpool.pid'
                        num_init_children = 1
                        sr_check_period = 0
                        enable_shared_relcache = off
                        enable_pool_hba = on
                        pool_passwd = ''
                        ssl = on
                        ssl_cert = '%1$s/server.crt'
                        ssl_key = '%1$s/server.key'
                        """
                                .formatted(rules.getParent(), port));
        Path users = Files.createFile(rules.resolveSibling("pcp.conf"));
        return new ProcessBuilder(
                        PGPOOL.toString(),
                        "-n",
                        "-f",
                        conf.toString(),
                        "-F",
                        users.toString(),
                        "-a",
                        rules.toString())
                .redirectErrorStream(true)
                .redirectOutput(rules.resolveSibling("log").toFile())
                .start();
    }
}
