package org.pgwatchdog.daemon.readiness;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.session.LoginTarget;
import org.pgwatchdog.session.PoolPassword;
import org.pgwatchdog.session.testing.PostgresServer;

@Tag("slow")
class PrimaryLoginTest {
    @Test
    void onlyRulesThatAlsoRejectTheApplicationsCount() throws Exception {
        try (PostgresServer server = PostgresServer.startHere()) {
            assertThat(rejection(server)).isEmpty();
            try (var _ = server.crowd()) {
                assertThat(rejection(server)).as("at the connection limit").isEmpty();
            }
            admitOnly(server, "host app app all scram-sha-256");
            assertThat(rejection(server)).as("if only the check is rejected").isEmpty();
            admitOnly(server, "host all all 192.0.2.12/32 scram-sha-256");
            assertThat(rejection(server)).get().asString().contains("pg_hba.conf", "127.0.0.1");
            server.stop("fast");
            assertThat(rejection(server)).as("without a server").isEmpty();
        }
    }

    private static void admitOnly(PostgresServer server, String rule) throws Exception {
        Files.write(
                server.dataDirectory().resolve("pg_hba.conf"),
                List.of("local all all trust", "host all postgres all trust", rule));
        server.stop("fast");
        server.restart();
    }

    private static Optional<String> rejection(PostgresServer server) {
        return PrimaryLogin.rejection(
                new LoginTarget(
                        "127.0.0.1",
                        server.port(),
                        "postgres",
                        "trusting",
                        PoolPassword.NONE,
                        "test"),
                () -> List.of("app"));
    }
}
