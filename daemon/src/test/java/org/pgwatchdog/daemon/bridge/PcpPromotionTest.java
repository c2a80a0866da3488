package org.pgwatchdog.daemon.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pgwatchdog.bridge.conf.SettingsResult;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.replication.rules.Trouble;

class PcpPromotionTest {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anUnfitTargetIsRefusedBeforeTheBridgeIsAsked(boolean switchover, @TempDir Path directory)
            throws Exception {
        Path file =
                Files.writeString(
                        directory.resolve("pgpool.conf"),
"""
hostname0 = '127.0.0.1'
wd_port0 = 9000
pgpool_port0 = 9999
wd_lifecheck_method = 'external'
backend_hostname0 = '127.0.0.1'
backend_port0 = 5432
""");
        var loaded =
                (SettingsResult.Loaded) WatchdogSettings.load(List.of(file), OptionalInt.of(0));
        var full = new Trouble(Trouble.Code.DISK_FULL, "its disk is full", "free some space");
        var service =
                new PcpService(
                        loaded.settings()::bridge,
                        null,
                        null,
                        null,
                        null,
                        null,
                        _ -> Optional.of(full),
                        null);

        assertThat(service.promote(0, switchover, false).toCompletableFuture().get())
                .asString()
                .contains("Declined", "is not safe", "its disk is full; free some space");
        assertThat(service.promote(7, switchover, false).toCompletableFuture().get())
                .asString()
                .contains("invalid node id");
    }
}
