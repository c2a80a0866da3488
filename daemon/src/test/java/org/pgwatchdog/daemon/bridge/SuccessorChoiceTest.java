package org.pgwatchdog.daemon.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.bridge.conf.SettingsResult;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.MembershipStatus;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.NodeSnapshot;
import org.pgwatchdog.core.model.NodeSnapshot.Kind;
import org.pgwatchdog.core.model.QuorumStatus;
import org.pgwatchdog.core.model.WatchdogState;
import org.pgwatchdog.daemon.Samples;
import org.pgwatchdog.daemon.status.EventHistory;
import org.pgwatchdog.daemon.status.NoticeLog;
import org.pgwatchdog.session.testing.PostgresServer;

/// Which standby the leader names to `failover_command`, depending on what the other node runs.
@Tag("slow")
class SuccessorChoiceTest {
    private static final String CONF =
            """
            backend_clustering_mode = 'streaming_replication'
            hostname0 = '127.0.0.1'
            wd_port0 = 9000
            pgpool_port0 = 9100
            hostname1 = '127.0.0.1'
            wd_port1 = 9001
            pgpool_port1 = 9101
            wd_lifecheck_method = 'external'
            sr_check_user = 'postgres'
            state_dir = '%s'
            """;

    @TempDir Path directory;

    private volatile Kind peer = Kind.PGWATCHDOG;

    @Test
    void laggingFirstStandbyIsPassedOverOnlyIfNoBuiltInWatchdogWouldPromoteIt() throws Exception {
        try (PostgresServer primary = PostgresServer.start();
                PostgresServer behind = primary.standby("server1");
                PostgresServer ahead = primary.standby("server2")) {
            behind.execute("ALTER SYSTEM SET primary_conninfo = ''", "SELECT pg_reload_conf()");
            await().until(() -> behind.number("SELECT count(*) FROM pg_stat_wal_receiver") == 0);
            primary.execute("CREATE TABLE heap ()");
            WatchdogSettings settings = settings(List.of(primary, behind, ahead));
            await().atMost(Duration.ofSeconds(30)).until(() -> choice(settings) == 2);

            peer = Kind.NATIVE;
            assertThat(choice(settings)).as("SAFETY: beside a built-in watchdog").isEqualTo(1);
            peer = Kind.UNKNOWN;
            assertThat(choice(settings)).as("SAFETY: beside an unknown node").isEqualTo(1);

            Files.writeString(
                    directory.resolve("pgwatchdog-9000.peers"),
                    "pgwatchdog peers 1\n127.0.0.1:9001 tls\n");
            assertThat(choice(settings)).as("beside a node that was migrated").isEqualTo(2);

            peer = Kind.NATIVE;
            ahead.promote();
            assertThat(choice(settings)).as("SAFETY: after a promotion").isEqualTo(2);
        }
    }

    private int choice(WatchdogSettings settings) {
        try (var driver =
                new DatabaseDriver(
                        settings,
                        new DatabaseDriver.Secrets(Optional.empty(), directory.resolve("none")),
                        new BackendStatusCache(InstantSource.system()),
                        new BackendWarnings(
                                new NoticeLog(new EventHistory(InstantSource.system()))),
                        BuiltInPeers.of(
                                settings, () -> CompletableFuture.completedFuture(cluster())))) {
            return driver.furthest(List.of(1, 2));
        }
    }

    private WatchdogSettings settings(List<PostgresServer> servers) throws IOException {
        var text = new StringBuilder(CONF.formatted(directory));
        for (int id = 0; id < servers.size(); id++) {
            text.append(
                    "backend_hostname%1$d = '%2$s'\nbackend_port%1$d = %3$d\n"
                            .formatted(id, servers.get(id).host(), servers.get(id).port()));
        }
        Path file = Files.writeString(directory.resolve("pgpool.conf"), text);
        return switch (WatchdogSettings.load(List.of(file), OptionalInt.of(0))) {
            case SettingsResult.Loaded loaded -> loaded.settings();
            case SettingsResult.Invalid invalid -> throw new AssertionError(invalid);
        };
    }

    private ClusterSnapshot cluster() {
        return new ClusterSnapshot(
                NodeId.of(0),
                Optional.of(NodeId.of(0)),
                1,
                QuorumStatus.NO_LEADER,
                0,
                1,
                1,
                true,
                ClusterSnapshot.VipPhase.ESCALATED,
                List.of(
                        node(0, WatchdogState.LEADER, Kind.PGWATCHDOG),
                        node(1, WatchdogState.LOST, peer)),
                Optional.empty(),
                false);
    }

    private static NodeSnapshot node(int id, WatchdogState state, Kind kind) {
        return new NodeSnapshot(
                Samples.address(id, 9000 + id),
                state,
                Duration.ZERO,
                MembershipStatus.MEMBER,
                "",
                "",
                1,
                Optional.empty(),
                Optional.empty(),
                kind,
                "",
                true,
                false,
                false);
    }
}
