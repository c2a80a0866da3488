package org.pgwatchdog.database.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.database.DataDirectory;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.database.timeline.WalContents.Extent;

final class WalSearchCacheTest {
    private static final long LONG = WalSearchCache.SHORT_SEARCH_MAX + 1;
    private static final Instant PAST = Instant.parse("2026-01-01T00:00:00Z");

    private final WalSearchCache cache = new WalSearchCache();

    @TempDir private Path data;

    private final AtomicLong searches = new AtomicLong();

    @BeforeEach
    void writeSegment() throws IOException {
        Files.createDirectory(data.resolve("pg_wal"));
        write("1", PAST);
    }

    @Test
    void aLongSearchIsNotRepeatedUntilTheFilesOrTheQuestionChange() throws Exception {
        assertThat(List.of(ask("a", LONG), ask("a", LONG), ask("a", LONG)))
                .containsExactly(1L, 2L, 2L);

        write("1", PAST.plusMillis(1));
        assertThat(List.of(ask("a", LONG), ask("a", LONG))).as("SAFETY").containsExactly(3L, 3L);
        write("2", PAST);
        assertThat(ask("a", LONG)).as("SAFETY").isEqualTo(4);
        Files.move(data.resolve("pg_wal/2"), data.resolve("pg_wal/3"));
        assertThat(ask("a", LONG)).as("SAFETY").isEqualTo(5);
        assertThat(ask("b", LONG)).as("SAFETY").isEqualTo(6);
    }

    @Test
    void aShortSearchIsAlwaysRepeated() throws Exception {
        assertThat(List.of(ask("a", 1), ask("a", 1), ask("a", 1))).containsExactly(1L, 2L, 3L);
    }

    @Test
    void nothingIsKeptWhileAFileIsRecent() throws Exception {
        assertThat(ask("a", LONG)).isEqualTo(1);
        write("1", Instant.now().plusSeconds(1));

        assertThat(List.of(ask("a", LONG), ask("a", LONG))).as("SAFETY").containsExactly(2L, 3L);
    }

    @Test
    void simultaneousRequestsShareOneLongSearch() throws Exception {
        assertThat(ask("a", LONG)).isEqualTo(1);
        List<WalFiles> callers = Stream.generate(this::files).limit(8).toList();
        // A caller that waits for the lock adopts the progress of the running search.
        Callable<Boolean> allShowProgress =
                () -> callers.stream().allMatch(one -> one.filesRead().get() > 0);
        Runnable awaitOthers = () -> await().atMost(Duration.ofMinutes(1)).until(allShowProgress);
        List<Callable<Long>> requests =
                callers.stream()
                        .<Callable<Long>>map(one -> () -> ask(one, "a", LONG, awaitOthers))
                        .toList();

        try (var threads = Executors.newFixedThreadPool(requests.size())) {
            assertThat(threads.invokeAll(requests)).extracting(Future::get).containsOnly(2L);
        }
    }

    private void write(String name, Instant time) throws IOException {
        Path file = Files.writeString(data.resolve("pg_wal").resolve(name), "");
        Files.setLastModifiedTime(file, FileTime.from(time));
    }

    private WalFiles files() {
        return new WalFiles(new DataDirectory(data));
    }

    private long ask(String question, long pages) throws Exception {
        return ask(files(), question, pages, () -> {});
    }

    /// Returns the number of the search that has produced the result.
    private long ask(WalFiles files, String question, long pages, Runnable duringSearch)
            throws Exception {
        Optional<Extent> result =
                cache.get(
                        files,
                        question,
                        () -> {
                            // Directory entries do not count.
                            files.filesRead().addAndGet(LONG + pages);
                            files.pagesRead().addAndGet(pages);
                            duringSearch.run();
                            var end = new WalPosition(1, searches.incrementAndGet());
                            return Optional.of(new Extent(end, List.of(), false, false));
                        });
        return result.orElseThrow().end().offset();
    }
}
