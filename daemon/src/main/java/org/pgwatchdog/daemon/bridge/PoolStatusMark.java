package org.pgwatchdog.daemon.bridge;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.pgwatchdog.command.files.DurableFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tells the unit of Pgpool-II that `pgpool_status` has the cluster's backend status, so that Pgpool-II can start. systemd removes the
/// mark when the daemon stops.
///
/// @param directory an empty directory that is the mark
record PoolStatusMark(Path directory) {
    private static final Logger LOG = LoggerFactory.getLogger(PoolStatusMark.class);

    /// The mark of the service that started this process; empty without systemd.
    static Optional<PoolStatusMark> of(Map<String, String> environment) {
        return Optional.ofNullable(environment.get("RUNTIME_DIRECTORY"))
                .map(paths -> new PoolStatusMark(Path.of(paths.split(":", 2)[0], "pool-status")));
    }

    void set() {
        try {
            DurableFiles.createDirectories(directory);
        } catch (IOException e) {
            LOG.warn("cannot create a directory: directory={} error={}", directory, e.toString());
        }
    }
}
