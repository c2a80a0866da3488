package org.pgwatchdog.daemon.service;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import org.pgwatchdog.bridge.conf.StandardFiles;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The last good configuration of the packaged service, with which a mistake in its files does not stop the database. Blocks on the disk.
public record FallbackConfiguration(List<Path> files, OptionalInt nodeId) {

    private static final Logger LOG = LoggerFactory.getLogger(FallbackConfiguration.class);
    private static final Path COPY =
            Path.of(StandardFiles.STATE_DIRECTORY, "last-good-configuration");

    /// Empty unless the unit has started this process and asks for the fallback. A daemon that is started by hand has none.
    public static Optional<FallbackConfiguration> ofService(List<Path> files, OptionalInt nodeId) {
        return Optional.of(new FallbackConfiguration(files, nodeId))
                .filter(_ -> "on".equals(System.getenv("PGWATCHDOG_LAST_GOOD")));
    }

    /// Stores the files if they are valid. A failure is only logged.
    public void store() {
        try {
            WatchdogSettings.storeLastGood(COPY, files, nodeId);
        } catch (IOException e) {
            LOG.warn("could not store the configuration in {}: {}", COPY, e.getMessage());
        }
    }

    /// Returns the stored settings.
    ///
    /// @param refusal gets the message that says why they cannot be used
    public Optional<WatchdogSettings> load(Consumer<String> refusal) {
        try {
            return Optional.of(WatchdogSettings.loadLastGood(COPY, files, nodeId));
        } catch (IOException e) {
            refusal.accept(
                    "pgwatchdog: the last good configuration is not used, because "
                            + e.getMessage());
            return Optional.empty();
        }
    }
}
