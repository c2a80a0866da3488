package org.pgwatchdog.database.replacement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pgwatchdog.database.DataDirectory;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.database.Upstream;
import org.pgwatchdog.database.files.Disk;
import org.pgwatchdog.database.files.HostFiles;
import org.pgwatchdog.database.files.StorageLayout;
import org.pgwatchdog.database.rewind.Rewind;

/// A swap that is interrupted at any point leaves nothing that can start, and loses no file.
class SwapJournalTest {
    private static final String TABLE = "pg_tblspc/7/PG_15_1/table";
    private static final String SEGMENT = "pg_wal/000000010000000000000001";
    private static final List<String> FILES =
            List.of("base/1", "global/pg_control", "pg_xact/0", HostFiles.AUTO, TABLE, SEGMENT);

    @TempDir Path home;

    private DataDirectory data;
    private SwapJournal journal;
    private StorageLayout live;
    private StorageLayout staged;
    private StorageLayout kept;

    @BeforeEach
    void createBothClusters() throws IOException {
        data = new DataDirectory(home.resolve("main"));
        journal = new SwapJournal(data);
        link(data.path(), home.resolve("wal volume"), home.resolve("space"));
        fill(data.path(), "old");
        write(data.path().resolve("server.key"), "host");
        write(home.resolve("space/PG_14_1/table"), "another version");
        write(home.resolve("wal volume/lost+found/#12"), "recovered");
        live = StorageLayout.of(data.path());
        staged = live.alongside("new");
        kept = live.alongside("old");
        staged.createFor(data.path());
        kept.createFor(data.path());
        link(staged.data(), staged.directories().get(2), staged.directories().get(1));
        fill(staged.data(), "new");
    }

    /// A file cannot replace a directory, nor a directory one that has entries. Each obstacle stops the swap at its entry.
    @ParameterizedTest
    @ValueSource(strings = {"base", "global", "pg_tblspc", "pg_xact", HostFiles.AUTO})
    void interruptionWhileTheOldFilesLeaveIsCompleted(String name) throws IOException {
        begin();
        interruptAt(kept.data().resolve(name));
        assertThat(kept.data().resolve(Transfer.CONTROL)).doesNotExist();

        assertThat(copyAgain()).contains(kept.data());
        assertSwapped();
    }

    @ParameterizedTest
    @ValueSource(strings = {SEGMENT, "base", "global", "pg_tblspc", "pg_xact", HostFiles.AUTO})
    void interruptionWhileTheNewFilesArriveIsCompleted(String name) throws IOException {
        begin();
        assertThat(journal.moveOut().purpose()).isEqualTo(SwapJournal.Purpose.BASE_BACKUP);
        interruptAt(data.path().resolve(name));
        assertThat(staged.data().resolve(Transfer.CONTROL)).doesNotExist();

        assertThat(copyAgain()).contains(kept.data());
        assertSwapped();
    }

    @Test
    void volumeThatIsNotMountedStopsTheRecovery() throws IOException {
        begin();
        Path volume = home.resolve("wal volume");
        Path away = Files.move(volume, home.resolve("unmounted"));
        Files.createDirectory(volume);

        assertThatIOException().isThrownBy(this::copyAgain).withMessageContaining("is mounted");

        Files.delete(volume);
        Files.move(away, volume);
        assertThat(copyAgain()).isPresent();
        assertSwapped();
    }

    @Test
    void journalIsIgnoredIfTheServerCouldHaveBeenStartedSince() throws IOException {
        begin();
        journal.pending().orElseThrow().out().restoreControlFile();

        assertThat(journal.pending()).isEmpty();
        assertContent(data.path(), "old");
    }

    @Test
    void interruptedRewindAsksForABaseBackupAndReturnsItsFiles() throws IOException {
        Path unfinished = Files.createFile(home.resolve("backend-1.rewinding"));
        journal.begin(
                SwapJournal.Purpose.REWIND,
                new Transfer(live, kept, Transfer.Scope.DATABASE, 15),
                new Transfer(kept, live, Transfer.Scope.DATABASE, 15));
        SwapJournal.Swap _ = journal.moveOut();
        write(kept.data().resolve("server.key"), "the source's");

        assertThat(condition())
                .matches(it -> it.unfinished() && it.control().isPresent() && !it.copyOrdered());
        new Rewind(data, unfinished).returnFiles();

        assertContent(data.path(), "old");
        assertThat(data.path().resolve("server.key")).hasContent("host");
        assertThat(kept.directories()).noneMatch(Files::exists);
    }

    private void begin() throws IOException {
        journal.begin(
                SwapJournal.Purpose.BASE_BACKUP,
                new Transfer(live, kept, Transfer.Scope.DATABASE_AND_SETTINGS, 15),
                new Transfer(staged, live, Transfer.Scope.EVERYTHING, 15));
    }

    private void interruptAt(Path target) throws IOException {
        write(target.resolve("obstacle"), "");
        assertThatIOException().isThrownBy(journal::finish);
        Disk.remove(target);
        assertThat(data.path().resolve(Transfer.CONTROL)).doesNotExist();
        assertThat(condition().copyOrdered()).isTrue();
    }

    private LocalServer.Condition condition() {
        LocalServer server = new LocalServer(1, data.path(), home);
        return await().until(server::condition, Optional::isPresent).orElseThrow();
    }

    /// There is no primary, so this succeeds only by completing the swap.
    private Optional<Path> copyAgain() throws IOException {
        return new LocalServer(1, data.path(), home).copy(Upstream.NONE, 15, 0, () -> true);
    }

    private void assertSwapped() throws IOException {
        assertContent(data.path(), "new");
        assertContent(kept.data(), "old");
        assertThat(StorageLayout.of(data.path())).isEqualTo(live);
        assertThat(StorageLayout.of(kept.data())).isEqualTo(kept);
        assertThat(staged.directories()).noneMatch(Files::exists);
        assertThat(data.path().resolve(SwapJournal.FILE)).doesNotExist();
        assertThat(data.path().resolve("server.key")).hasContent("host");
        assertThat(home.resolve("space/PG_14_1/table")).exists();
        assertThat(home.resolve("wal volume/lost+found/#12")).exists();
    }

    private static void assertContent(Path directory, String content) {
        FILES.forEach(name -> assertThat(directory.resolve(name)).hasContent(content));
    }

    private static void link(Path directory, Path wal, Path space) throws IOException {
        Files.createDirectories(directory.resolve("pg_tblspc"));
        Files.createSymbolicLink(directory.resolve("pg_wal"), Files.createDirectories(wal));
        Files.createSymbolicLink(directory.resolve("pg_tblspc/7"), Files.createDirectories(space));
    }

    private static void fill(Path directory, String content) throws IOException {
        write(directory.resolve("PG_VERSION"), "15\n");
        for (String name : FILES) {
            write(directory.resolve(name), content);
        }
    }

    private static void write(Path file, String content) throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, content);
    }
}
