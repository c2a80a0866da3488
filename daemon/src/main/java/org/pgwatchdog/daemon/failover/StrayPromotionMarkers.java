package org.pgwatchdog.daemon.failover;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.pgwatchdog.command.files.DurableFiles;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.daemon.files.OwnFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A file in `state_dir` for each server of this host that was promoted by mistake, so that [UnpermittedPrimaries]
/// still knows it after a restart of the daemon. It contains the timeline that the promotion began. Release 0.3.0 leaves it empty,
/// and ignores its contents. Not thread-safe.
final class StrayPromotionMarkers {
    private static final Logger LOG = LoggerFactory.getLogger(StrayPromotionMarkers.class);
    private static final Duration DISK_MAX = Duration.ofSeconds(1);
    private static final int BYTES_MAX = 64;

    private final Path directory;
    private final List<Integer> backends;
    private Map<Integer, Integer> stored;

    /// Reads the markers of these backends.
    StrayPromotionMarkers(Path directory, List<Integer> backends) {
        this.directory = directory;
        this.backends = List.copyOf(backends);
        this.stored =
                backends.stream()
                        .filter(id -> Files.exists(fileOf(id)))
                        .collect(Collectors.toMap(id -> id, this::timelineOf));
    }

    /// Returns zero if the marker names no timeline.
    private int timelineOf(int backend) {
        try {
            byte[] text = OwnFiles.read(fileOf(backend), BYTES_MAX);
            return Integer.parseUnsignedInt(new String(text, StandardCharsets.US_ASCII).strip());
        } catch (IOException | NumberFormatException _) {
            return 0;
        }
    }

    Map<Integer, Integer> stored() {
        return stored;
    }

    /// Makes the markers agree with these timelines. Blocks for a limited time; the next call repeats a write that has failed.
    void store(Map<Integer, Integer> mistaken) {
        if (!mistaken.equals(stored)
                && Task.start("mistake-markers", () -> write(mistaken))
                        .await(DISK_MAX)
                        .orElse(false)) {
            stored = mistaken;
        }
    }

    private boolean write(Map<Integer, Integer> mistaken) {
        try {
            for (int id : backends) {
                if (mistaken.containsKey(id)) {
                    OwnFiles.replace(fileOf(id), mistaken.get(id) + "\n");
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
