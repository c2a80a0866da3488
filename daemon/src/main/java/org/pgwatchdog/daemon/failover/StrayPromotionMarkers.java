package org.pgwatchdog.daemon.failover;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.pgwatchdog.command.files.DurableFiles;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.daemon.files.OwnFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// An empty file in `state_dir` for each server of this host that was promoted by mistake, so that [UnpermittedPrimaries]
/// still knows it after a restart of the daemon. Not thread-safe.
final class StrayPromotionMarkers {
    private static final Logger LOG = LoggerFactory.getLogger(StrayPromotionMarkers.class);
    private static final Duration DISK_MAX = Duration.ofSeconds(1);

    private final Path directory;
    private final List<Integer> backends;
    private Set<Integer> stored;

    /// Reads the markers of these backends.
    StrayPromotionMarkers(Path directory, List<Integer> backends) {
        this.directory = directory;
        this.backends = List.copyOf(backends);
        this.stored =
                backends.stream()
                        .filter(id -> Files.exists(fileOf(id)))
                        .collect(Collectors.toSet());
    }

    Set<Integer> stored() {
        return stored;
    }

    /// Makes the markers agree with this set. Blocks for a limited time; the next call repeats a write that has failed.
    void store(Set<Integer> mistaken) {
        if (!mistaken.equals(stored)
                && Task.start("mistake-markers", () -> write(mistaken))
                        .await(DISK_MAX)
                        .orElse(false)) {
            stored = mistaken;
        }
    }

    private boolean write(Set<Integer> mistaken) {
        try {
            for (int id : backends) {
                if (mistaken.contains(id)) {
                    OwnFiles.replace(fileOf(id), "");
                } else {
                    DurableFiles.delete(fileOf(id));
                }
            }
            return true;
        } catch (IOException e) {
            LOG.warn("could not record which servers were promoted by mistake: {}", e.toString());
            return false;
        }
    }

    private Path fileOf(int backend) {
        return directory.resolve("backend-" + backend + ".promoted-by-mistake");
    }
}
