package org.pgwatchdog.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.command.progress.LongStep;
import org.pgwatchdog.database.files.FileTrees;
import org.pgwatchdog.database.files.StorageLayout;
import org.pgwatchdog.database.replacement.OldDatabase;

/// What a discarded database leaves, and for how long it counts as discarded.
class OldDatabaseTest {
    private static final List<String> DELETED =
            List.of(
                    "main/base/5/1259",
                    "main/pg_xact/0000",
                    "wal/000000010000000000000001",
                    "space/PG_15_1/5/16385");
    private static final List<String> KEPT =
            List.of(
                    "main/postgresql.auto.conf",
                    "main/log/today",
                    "main/pgwatchdog.copies/old/base",
                    "wal/lost+found/#12",
                    "space/PG_14_1/5/16385",
                    "elsewhere/file");

    @TempDir Path home;
    private LocalServer server;
    private OldDatabase old;

    @BeforeEach
    void createDatabase() throws IOException {
        for (String name : Stream.concat(DELETED.stream(), KEPT.stream()).toList()) {
            write(name, "content");
        }
        write("main/PG_VERSION", "15\n");
        write("main/global/pg_control", "x".repeat(300));
        Files.createDirectory(home.resolve("main/pg_tblspc"));
        Files.createSymbolicLink(home.resolve("main/pg_tblspc/7"), home.resolve("space"));
        Files.createSymbolicLink(home.resolve("main/pg_wal"), home.resolve("wal"));
        Files.createSymbolicLink(home.resolve("main/base/link"), home.resolve("elsewhere"));
        server = new LocalServer(1, home.resolve("main"), home);
        old = new OldDatabase(server.data(), server.stateFile(".discarded"));
    }

    @Test
    void serverIsUnusableBeforeItsFilesAreDeletedAndNothingElseIs() throws IOException {
        StorageLayout layout = StorageLayout.of(server.data().path());
        OldDatabase.Facts facts = old.facts();

        old.discard();
        assertThat(home.resolve("main/global")).isEmptyDirectory();
        assertThat(condition().control()).isEmpty();
        assertThat(condition().copyOrdered()).isFalse();

        new FileTrees(server.data(), LongStep.STALL_LIMIT).delete(old.files(16));
        assertThat(DELETED).noneMatch(name -> Files.exists(home.resolve(name)));
        assertThat(KEPT).allMatch(name -> Files.exists(home.resolve(name)));
        assertThat(StorageLayout.of(server.data().path())).isEqualTo(layout);
        assertThat(old.facts()).isEqualTo(facts);
    }

    @Test
    void databaseThatWasRestoredByHandIsProtectedAgain() throws IOException {
        old.discard();
        write("main/global/pg_control", "x".repeat(300));
        assertThat(condition().control()).isPresent();

        Files.delete(home.resolve("main/global/pg_control"));
        assertThat(server.rebuild().isDiscarded()).isFalse();
    }

    @Test
    void serverStaysUsableIfTheMarkerCannotBeWritten() {
        assertThatIOException()
                .isThrownBy(
                        new OldDatabase(server.data(), home.resolve("missing/marker"))::discard);
        assertThat(home.resolve("main/global/pg_control")).exists();
    }

    @Test
    void deletionFailsWhenItStalls() {
        CompletableFuture<Boolean> disk = new CompletableFuture<>();
        var part = new FileTrees.Part(home.resolve("elsewhere"), _ -> disk.join());

        assertThatIOException()
                .isThrownBy(() ->
                        new FileTrees(server.data(), Duration.ofMillis(50)).delete(List.of(part)))
                .withMessageContaining("the deletion has made no progress");
        disk.complete(false);
    }

    private LocalServer.Condition condition() {
        return Awaitility.await().until(server::condition, Optional::isPresent).orElseThrow();
    }

    private void write(String name, String content) throws IOException {
        Files.createDirectories(home.resolve(name).getParent());
        Files.writeString(home.resolve(name), content);
    }
}
