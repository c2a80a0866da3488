package org.pgwatchdog.replication.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.database.Upstream;
import org.pgwatchdog.session.LoginTarget;
import org.pgwatchdog.session.PoolPassword;
import org.pgwatchdog.session.testing.PostgresServer;

@Tag("slow")
class LoginProblemTest {
    @TempDir Path state;

    @Test
    void failuresAreClassifiedAlthoughTheServerAnswersInRussian() throws Exception {
        try (PostgresServer server = PostgresServer.startHere();
                var silent = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
            server.translateMessages();
            var local = new LocalServer(0, server.dataDirectory(), state);
            int port = server.port();
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> attempt(local, port, "postgres").isEmpty());
            expect(local, port, "stranger", LoginProblem.REJECTED, "ВАЖНО");
            expect(local, port, "trusting", LoginProblem.NOT_REPRODUCED, "ВАЖНО");
            var absent =
                    new LoginTarget(
                            "127.0.0.1", port, "absent", "trusting", PoolPassword.NONE, "test");
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> LoginProblem.byRepeating(absent) == LoginProblem.NO_DATABASE);
            server.execute("REVOKE CONNECT ON DATABASE postgres FROM PUBLIC");
            expect(local, port, "trusting", LoginProblem.NO_CONNECT_PRIVILEGE, "ВАЖНО");
            server.execute("ALTER ROLE trusting CONNECTION LIMIT 0");
            expect(local, port, "trusting", LoginProblem.TOO_MANY_CONNECTIONS, "ВАЖНО");
            local.data().markStandby();
            server.configure("hot_standby = off");
            expect(local, port, "postgres", LoginProblem.NOT_READY, "ВАЖНО");
            server.stop("fast");
            expect(local, port, "postgres", LoginProblem.UNREACHED, "Connection refused");
            expect(
                    local,
                    silent.getLocalPort(),
                    "postgres",
                    LoginProblem.TIMEOUT,
                    "timeout expired");
        }
    }

    /// Repeats the attempt, because it can time out on a busy machine.
    private static void expect(
            LocalServer local, int port, String user, LoginProblem problem, String reason) {
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> {
                    ReplicationLogin.Failure failure = attempt(local, port, user).orElseThrow();
                    assertThat(failure.reason()).contains(reason);
                    assertThat(failure.problem()).isEqualTo(problem);
                });
    }

    private static Optional<ReplicationLogin.Failure> attempt(
            LocalServer local, int port, String user) {
        return new ReplicationLogin(
                        local,
                        new Upstream(
                                "host=127.0.0.1 connect_timeout=2 port=" + port + " user=" + user,
                                "",
                                ""),
                        new LoginTarget(
                                "127.0.0.1", port, "postgres", user, PoolPassword.NONE, "test"))
                .attempt();
    }
}
