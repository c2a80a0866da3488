package org.pgwatchdog.database;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.database.programs.ServerLog;
import org.pgwatchdog.database.startup.ScratchDirectory;
import org.pgwatchdog.session.testing.PostgresServer;

@Tag("slow")
class StartupErrorTest {
    @Test
    void theReasonIsFoundWithoutALogFile() throws Exception {
        try (PostgresServer server = PostgresServer.startHere()) {
            var data = new DataDirectory(server.dataDirectory());
            assertThat(ScratchDirectory.startupErrorOf(data)).isEmpty();

            server.execute("ALTER SYSTEM SET superuser_reserved_connections = 9999");

            assertThat(ScratchDirectory.startupErrorOf(data).orElseThrow())
                    .contains("must be less than");
        }
    }

    @Test
    void debiansLogIsReadAlthoughTheServerWasNeverSeen(@TempDir Path root) throws Exception {
        Path data = root.resolve("data");
        Files.writeString(
                Files.createDirectories(root.resolve("etc/postgresql/15/main"))
                        .resolve("postgresql.conf"),
                "data_directory = '" + data + "'\n");
        Path file =
                Files.createDirectories(root.resolve("var/log/postgresql"))
                        .resolve("postgresql-15-main.log");
        Files.writeString(file, "FATAL:  an earlier error\n");
        var log = new ServerLog(new DataDirectory(data), root.resolve("unused.log"));
        var before = log.lengths(root);
        assertThat(log.lastError(before)).isEmpty();

        Files.writeString(
                file, "FATAL:  could not create any TCP/IP sockets\n", StandardOpenOption.APPEND);

        assertThat(log.lastError(before)).contains("could not create any TCP/IP sockets");
    }
}
