package org.pgwatchdog.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.database.DataDirectory.Role;
import org.pgwatchdog.database.fence.FencedServer;

/// The role of a server whose `standby.signal` appears to be more recent than its start.
@Tag("slow")
final class StartingServerRoleTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    @Test
    void crashedPrimaryStartsAsAStandbyAfterTheClockWasSetBack() throws Exception {
        try (SocketServers servers = new SocketServers()) {
            DataDirectory data = servers.data(0);
            servers.sh("pg_ctl -D d0 -w stop -m immediate");
            markInTheFuture(data);
            // PostgreSQL reads the history file before it updates pg_control.
            servers.configure(
                    0,
                    "restore_command = 'touch ../waits; until [ -e ../go ]; do sleep 0.1; done; false'");
            servers.sh("pg_ctl -D d0 -W -l log0 start");
            await().atMost(LIMIT).until(() -> Files.exists(servers.home().resolve("waits")));
            try {
                assertThat(data.control().isPrimaryAtWork()).isTrue();
                assertThat(data.role()).isEqualTo(Role.STANDBY);
            } finally {
                servers.sh("touch go");
            }

            await().atMost(LIMIT).until(() -> !data.isStarting());
            assertThat(data.role()).isEqualTo(Role.STANDBY);
            assertThat(servers.sql(0, "SELECT pg_is_in_recovery()")).isEqualTo("t");
        }
    }

    @Test
    void primaryThatWasMarkedDuringItsStartIsFencedAfterwards() throws Exception {
        try (SocketServers servers = new SocketServers()) {
            DataDirectory data = servers.data(0);
            Path pidFile = data.path().resolve("postmaster.pid");
            String ready = Files.readString(pidFile);
            Files.writeString(pidFile, ready.replace("ready   ", "starting"));
            markInTheFuture(data);
            FencedServer server = new FencedServer(0, data);
            assertThat(server.look()).isTrue();
            assertThat(server.primary()).isEmpty();

            Files.writeString(pidFile, ready);

            assertThat(server.look()).isTrue();
            assertThat(server.primary()).as("SAFETY").isEqualTo(data.postmaster()).isPresent();
        }
    }

    private static void markInTheFuture(DataDirectory data) throws Exception {
        data.markStandby();
        Files.setLastModifiedTime(
                data.path().resolve("standby.signal"),
                FileTime.from(Instant.now().plusSeconds(120)));
    }
}
