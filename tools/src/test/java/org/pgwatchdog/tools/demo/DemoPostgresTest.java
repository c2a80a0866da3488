package org.pgwatchdog.tools.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class DemoPostgresTest {
    /// What a machine without an installed PostgreSQL runs, after an installed one that is broken.
    @Test
    void startsWhatCameAlongIfNoInstalledOneWorks() throws Exception {
        List<String> progress = new ArrayList<>();
        List<ProcessHandle> started;
        OrdinaryUser user = OrdinaryUser.find();
        try (DemoDirectory directory = DemoDirectory.create(user)) {
            Path broken = Files.createDirectory(directory.path().resolve("broken"));
            Path initdb = Files.writeString(broken.resolve("initdb"), "#!/bin/sh\nexit 1\n");
            Files.setPosixFilePermissions(initdb, PosixFilePermissions.fromString("rwxr-xr-x"));

            try (DemoPostgres postgres =
                    DemoPostgres.start(user, directory.path(), List.of(broken), progress::add)) {
                DemoServer primary = postgres.server(DemoPostgres.FIRST_PRIMARY);
                assertThat(ask(primary, "SELECT version()")).startsWith("PostgreSQL 17.");
                await().atMost(Duration.ofMinutes(1))
                        .until(() ->
                                ask(
                                                primary,
                                                "SELECT count(*) FROM pg_stat_replication WHERE sync_state = 'quorum'")
                                        .equals("2"));
                started = List.of(primary.postmaster(), postgres.server(0).postmaster());
                // As a daemon leaves a primary that has no permit.
                assertThat(
                                new ProcessBuilder(
                                                "sh",
                                                "-c",
                                                "kill -STOP " + started.getFirst().pid())
                                        .start()
                                        .waitFor())
                        .isZero();
            }
        }
        await().atMost(Duration.ofMinutes(1))
                .until(() ->
                        started.stream()
                                .allMatch(process -> process.info().commandLine().isEmpty()));
        assertThat(progress)
                .satisfiesExactly(
                        first -> assertThat(first).contains("broken/initdb"),
                        second -> assertThat(second).startsWith("unpacking PostgreSQL"),
                        third -> assertThat(third).contains("postgresql/bin/initdb"),
                        fourth -> assertThat(fourth).startsWith("starting it as the primary"));
    }

    private static String ask(DemoServer server, String query) throws Exception {
        try (Connection connection =
                        DriverManager.getConnection(
                                "jdbc:postgresql://127.0.0.1:" + server.port() + "/postgres",
                                "postgres",
                                "");
                ResultSet result = connection.createStatement().executeQuery(query)) {
            result.next();
            return result.getString(1);
        }
    }
}
