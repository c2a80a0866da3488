package org.pgwatchdog.database.programs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.command.Account;
import org.pgwatchdog.database.DataDirectory;

/// As whom root runs the programs that a data directory names.
class PostgresProgramsTest {
    @TempDir Path data;

    @BeforeEach
    void nameThePrograms() throws IOException {
        assumeTrue(Account.isProcessRoot(), "only root can become another user");
        Files.writeString(data.resolve("postmaster.opts"), "/usr/bin/postgres\n");
    }

    @Test
    void neverAsRoot() {
        assertThatThrownBy(this::ids).hasMessageContaining("must belong to the user of PostgreSQL");
    }

    @Test
    void asTheOwnerWithItsOwnGroupAlsoIfTheDirectoryHasRootsGroup() throws IOException {
        Account owner = Account.named("nobody").orElseThrow();
        Files.setAttribute(data, "unix:uid", owner.uid());

        assertThat(ids()).startsWith("uid=" + owner.uid() + "(").doesNotContain("root");
    }

    private String ids() throws IOException {
        return PostgresPrograms.of(new DataDirectory(data), 15)
                .run("id", List.of(), "", Duration.ofSeconds(60));
    }
}
