package org.pgwatchdog.daemon.reach;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.daemon.status.ClientService;
import org.pgwatchdog.daemon.status.ClientService.State;
import org.pgwatchdog.session.LoginTarget;
import org.pgwatchdog.session.PoolPassword;
import org.pgwatchdog.session.testing.Forwarder;
import org.pgwatchdog.session.testing.PostgresServer;

@Tag("slow")
class ClientLoginTest {
    @Test
    void onlyAPrimaryThatCanCommitCountsAsService() throws Exception {
        try (PostgresServer primary = PostgresServer.startHere();
                PostgresServer standby = primary.standby("second")) {
            expect(primary, "trusting", State.SERVED, "writable primary");
            expect(standby, "trusting", State.NOT_SERVED, "reach a standby");
            expect(primary, "stranger", State.UNKNOWN, "the check as stranger failed");

            try (var closing = new Forwarder(0, primary.port())) {
                closing.cutAt(2);
                assertThat(ClientLogin.attempt(target(closing.port(), "trusting")).state())
                        .as("a connection that is closed during the login")
                        .isEqualTo(State.UNKNOWN);
            }

            primary.execute("ALTER ROLE trusting SET default_transaction_read_only = on");
            expect(primary, "trusting", State.SERVED, "writable primary");

            set(primary, "synchronous_standby_names = 'second'");
            expect(primary, "trusting", State.UNKNOWN, "needs pg_monitor");
            expect(primary, "postgres", State.SERVED, "writable primary");

            standby.execute("SELECT pg_wal_replay_pause()");
            var commit =
                    new FutureTask<>(() -> {
                        primary.execute(
                                "SET synchronous_commit = remote_apply", "CREATE TABLE t ()");
                        return true;
                    });
            Thread.ofPlatform().start(commit);
            expect(primary, "postgres", State.NOT_SERVED, "commits wait");
            standby.execute("SELECT pg_wal_replay_resume()");
            commit.get();

            standby.stop("fast");
            expect(primary, "postgres", State.NOT_SERVED, "commits wait");
            expect(standby, "postgres", State.NOT_SERVED, "refused");

            set(primary, "default_transaction_read_only = on");
            expect(primary, "postgres", State.NOT_SERVED, "default_transaction_read_only");
        }
    }

    @Test
    void onlyTheServersConnectionLimitIsAnOutageInAnyLanguage() throws Exception {
        try (PostgresServer server = PostgresServer.startHere()) {
            server.execute("ALTER SYSTEM SET max_connections = 6");
            server.translateMessages();
            server.execute("ALTER ROLE trusting CONNECTION LIMIT 0");
            expect(server, "trusting", State.UNKNOWN, "для роли");
            server.execute(
                    "ALTER ROLE trusting CONNECTION LIMIT -1",
                    "ALTER DATABASE postgres CONNECTION LIMIT 0");
            expect(server, "trusting", State.UNKNOWN, "ВАЖНО");
            server.execute("ALTER DATABASE postgres CONNECTION LIMIT -1");
            server.configure("superuser_reserved_connections = 5");
            try (AutoCloseable _ = server.crowd()) {
                expect(server, "trusting", State.NOT_SERVED, "ВАЖНО");
            }
        }
    }

    private static LoginTarget target(int port, String user) {
        return new LoginTarget("127.0.0.1", port, "postgres", user, PoolPassword.NONE, "test");
    }

    private static void set(PostgresServer server, String setting) throws Exception {
        server.execute("ALTER SYSTEM SET " + setting, "SELECT pg_reload_conf()");
    }

    private static void expect(PostgresServer server, String user, State state, String detail) {

        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> {
                    ClientService service = ClientLogin.attempt(target(server.port(), user));
                    assertThat(service.detail()).contains(detail);
                    assertThat(service.state()).isEqualTo(state);
                });
    }
}
