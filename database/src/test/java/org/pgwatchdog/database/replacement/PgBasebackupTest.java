package org.pgwatchdog.database.replacement;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.database.files.StorageLayout;

/// What counts as progress while the main process of `pg_basebackup` is idle.
class PgBasebackupTest {
    private static final String BEGUN =
            "pg_basebackup: initiating base backup, waiting for checkpoint to complete\n";
    private static final String COPYING = BEGUN + "pg_basebackup: checkpoint completed\n";
    private static final String ENDING =
            COPYING + "pg_basebackup: waiting for background process to finish streaming ...\n";

    @TempDir Path data;
    private final CompletableFuture<Boolean> checkpoint = new CompletableFuture<>();
    private PgBasebackup backup;

    @BeforeEach
    void begin() throws IOException {
        backup = new PgBasebackup(StorageLayout.of(data), () -> checkpoint, Duration.ZERO);
    }

    @Test
    void initialCheckpointCountsWhileTheSourceWorksOnIt() {
        long idle = backup.activity(-1, COPYING);
        assertThat(backup.activity(-1, BEGUN)).isNotIn(idle, backup.activity(-1, BEGUN));

        checkpoint.complete(true);
        assertThat(backup.activity(-1, BEGUN)).isEqualTo(idle);
    }

    @Test
    void walCountsOnlyAfterTheLastFile() throws IOException {
        long idle = backup.activity(-1, ENDING);
        Files.createDirectory(data.resolve("pg_wal"));

        assertThat(backup.activity(-1, COPYING)).isEqualTo(idle);
        assertThat(backup.activity(-1, ENDING)).isNotEqualTo(idle);
    }
}
