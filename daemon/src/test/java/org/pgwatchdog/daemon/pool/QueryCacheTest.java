package org.pgwatchdog.daemon.pool;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.bridge.conf.SettingsResult;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.daemon.status.EventHistory;
import org.pgwatchdog.daemon.status.HistoryEntry;
import org.pgwatchdog.daemon.status.NoticeLog;
import org.pgwatchdog.daemon.wiring.RunOptions;

/// A reload does not turn the cache of Pgpool-II off. This node has no login for PCP, so each attempt to empty a used cache causes a warning.
class QueryCacheTest {
    private final EventHistory history = new EventHistory(InstantSource.system());

    @TempDir private Path directory;
    private WatchdogSettings settings;
    private QueryCache cache;

    @BeforeEach
    void leadWithCache() throws IOException {
        runPoolAs(ProcessHandle.current());
        load("memory_cache_enabled = on");
        cache =
                new QueryCache(
                        () -> settings,
                        new RunOptions(
                                List.of(directory.resolve("pgpool.conf")),
                                OptionalInt.of(0),
                                Optional.empty(),
                                directory.resolve("pcppass"),
                                Optional.empty()),
                        new NoticeLog(history));
        cache.beforeTakeover();
        assertThat(history.entries()).isEmpty();
    }

    private void runPoolAs(ProcessHandle process) throws IOException {
        Files.writeString(directory.resolve("pid"), process.pid() + "\n");
    }

    private void load(String line) throws IOException {
        String text =
                """
                hostname0 = '127.0.0.1'
                wd_port0 = 9000
                pgpool_port0 = 9999
                hostname1 = '127.0.0.2'
                wd_port1 = 9000
                pgpool_port1 = 9999
                heartbeat_hostname1 = '127.0.0.2'
                backend_hostname0 = '127.0.0.1'
                backend_port0 = 5432
                state_dir = '%1$s'
                pid_file_name = '%1$s/pid'
                %2$s
                """
                        .formatted(directory, line);
        Path file = Files.writeString(directory.resolve("pgpool.conf"), text);
        SettingsResult result = WatchdogSettings.load(List.of(file), OptionalInt.of(0));
        assertThat(result).isInstanceOf(SettingsResult.Loaded.class);
        settings = ((SettingsResult.Loaded) result).settings();
    }

    @Test
    void cacheThatIsTurnedOffOnlyInTheFileIsStillEmptied() throws IOException {
        load("memory_cache_enabled = off");

        cache.beforeTakeover();

        assertThat(history.entries()).extracting(HistoryEntry::code).containsExactly("QUERY_CACHE");
    }

    @Test
    void poolThatHasStartedWithoutCacheIsLeftAlone() throws IOException {
        load("memory_cache_enabled = off");
        runPoolAs(ProcessHandle.current().parent().orElseThrow());

        cache.beforeTakeover();
        cache.beforeTakeover();

        assertThat(history.entries()).isEmpty();
    }

    @Test
    void emptyingIsTurnedOffAtOnce() throws IOException {
        load("memory_cache_enabled = on\nclear_memqcache_on_escalation = off");

        cache.beforeTakeover();

        assertThat(history.entries()).isEmpty();
    }
}
