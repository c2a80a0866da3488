package org.pgwatchdog.daemon.bridge;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.pgwatchdog.command.files.DurableFiles;
import org.pgwatchdog.core.model.BackendState;
import org.pgwatchdog.core.model.BackendStatuses;
import org.pgwatchdog.daemon.files.OwnFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The file `backend_status` in `state_dir`, from which the first leader learns after a power failure which backends were attached.
///
/// It exists only with `manage_replication`, and has the format of Pgpool-II's own status file:
/// one line for each backend, with `up`, `down` or `unused`. Thread-safe.
final class StoredBackendStatus {
    private static final Logger LOG = LoggerFactory.getLogger(StoredBackendStatus.class);
    private static final int BYTES_MAX = BackendStatuses.BACKENDS_MAX * "unused\r\n".length();

    private final Path file;

    /// The disk may hang. Only the latest status waits for its turn.
    private final ThreadPoolExecutor writer =
            new ThreadPoolExecutor(
                    0,
                    1,
                    1,
                    TimeUnit.SECONDS,
                    new ArrayBlockingQueue<>(1),
                    Thread.ofPlatform().daemon().name("backend-status-file").factory(),
                    new ThreadPoolExecutor.DiscardOldestPolicy());

    StoredBackendStatus(Path stateDirectory) {
        file = stateDirectory.resolve("backend_status");
    }

    /// The backends that were detached; none if the file is missing or cannot be read.
    List<Integer> detached() {
        try {
            List<String> lines =
                    new String(OwnFiles.read(file, BYTES_MAX), StandardCharsets.US_ASCII)
                            .lines()
                            .map(String::strip)
                            .toList();
            List<Integer> ids = new ArrayList<>();
            for (int id = 0; id < lines.size(); id++) {
                if (lines.get(id).equals("down")) {
                    ids.add(id);
                }
            }
            return lines.contains("up") ? ids : List.of();
        } catch (NoSuchFileException _) {
            return List.of();
        } catch (IOException e) {
            LOG.warn(
                    "could not read {}, so all backends are assumed to be attached: {}",
                    file,
                    e.toString());
            return List.of();
        }
    }

    /// Returns at once. As in Pgpool-II, a status without any attached backend is not stored.
    void store(BackendStatuses statuses) {
        if (statuses.states().stream().anyMatch(BackendState::isAttached)) {
            String text =
                    statuses.states().stream()
                            .map(state -> word(state) + "\n")
                            .collect(Collectors.joining());
            writer.execute(() -> write(text));
        }
    }

    private static String word(BackendState state) {
        return switch (state) {
            case UP, WAITING -> "up";
            case DOWN -> "down";
            case UNUSED -> "unused";
        };
    }

    private void write(String text) {
        try {
            OwnFiles.replace(file, text);
        } catch (IOException e) {
            LOG.warn("could not store the backend status in {}: {}", file, e.toString());
        }
    }

    /// Removes the file, which would be out of date if `manage_replication` were turned on again.
    void discard() {
        try {
            DurableFiles.delete(file);
        } catch (IOException e) {
            LOG.debug("could not remove {}", file, e);
        }
    }
}
