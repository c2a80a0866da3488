package org.pgwatchdog.bridge.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.pgwatchdog.session.testing.PostgresServer;

/// The health check of a cluster with managed replication, against a real server.
@Timeout(120)
@Tag("slow")
class ManagedHealthCheckTest {
    private static final Duration SOON = Duration.ofSeconds(45);
    private static final Duration LOGIN_MAX = Duration.ofSeconds(12);
    private static PostgresServer server;

    private final News news = new News();
    private volatile boolean replicates = true;
    private volatile boolean progresses = true;

    @BeforeAll
    static void start() throws Exception {
        server = PostgresServer.start();
    }

    @AfterAll
    static void stop() throws Exception {
        server.close();
    }

    @Test
    void checksOfAHealthyServerUseOneSession() throws Exception {
        String session =
                "SELECT max(pid) FROM pg_stat_activity WHERE application_name = '"
                        + BackendWatch.SESSION_NAME
                        + "'";
        try (HealthCheck _ = started("10S")) {
            long first = server.number(session);
            int checks = news.checks().size();

            await().atMost(SOON).until(() -> news.checks().size() >= checks + 3);

            assertThat(server.number(session)).isEqualTo(first);
            assertThat(news.story()).isEqualTo("P");
        }
    }

    @Test
    void aServerThatReplicatesFailsOnlyWhenAPatientLoginHasFailedToo() throws Exception {
        try (HealthCheck check = started("1.5S")) {
            server.freeze();
            try {
                await().atMost(SOON).until(() -> news.slow() >= 2);
                assertThat(news.story()).isEqualTo("P");

                await().atMost(SOON).until(() -> news.story().equals("PF"));
                assertThat(check.doLoginsHang(0)).isTrue();
            } finally {
                server.thaw();
            }
            await().atMost(SOON).until(() -> news.story().equals("PFP") && !check.doLoginsHang(0));
        }
    }

    @Test
    void withoutEvidenceATimeoutIsAFailure() throws Exception {
        try (HealthCheck check = started("1.5S")) {
            replicates = false;
            int slow = news.slow();
            server.freeze();
            try {
                await().atMost(SOON).until(() -> news.story().equals("PF"));
                assertThat(check.doLoginsHang(0)).isFalse();
                assertThat(news.slow()).isEqualTo(slow);
            } finally {
                server.thaw();
            }
        }
    }

    @Test
    void aRecoveringServerFailsOnlyWhenItsProgressEnds() throws Exception {
        try (PostgresServer recovering = server.standby("recovering")) {
            recovering.configure("hot_standby = off");
            var watch =
                    new BackendWatch(
                            target(recovering, "10S"),
                            _ -> true,
                            news,
                            Optional.of(new Evidence()),
                            LOGIN_MAX,
                            Duration.ZERO);
            watch.start();
            try {
                await().atMost(SOON).until(() -> news.undecided().size() >= 3);
                assertThat(news.story()).isEmpty();
                assertThat(watch.isStartingOrStopping()).isTrue();

                progresses = false;
                await().atMost(SOON).until(() -> news.story().equals("F"));
            } finally {
                watch.close();
            }
        }
    }

    private HealthCheck started(String timeout) {
        var check =
                new HealthCheck(
                        List.of(target(server, timeout)),
                        _ -> true,
                        news,
                        Optional.of(new Evidence()),
                        LOGIN_MAX);
        check.start();
        await().atMost(SOON).until(() -> news.story().equals("P"));
        return check;
    }

    private static BackendTarget target(PostgresServer checked, String timeout) {
        return Targets.target(
                checked,
                Targets.login("trusting", "", "postgres"),
                Targets.times("0.2S", timeout, 1, "0.1S"));
    }

    private final class Evidence implements SlownessEvidence {
        @Override
        public void expectQuestion(int backend) {
            // The answer is known already.
        }

        @Override
        public boolean isOnlySlow(int backend) {
            return replicates;
        }

        @Override
        public boolean isMakingProgress(int backend) {
            return progresses;
        }
    }
}
