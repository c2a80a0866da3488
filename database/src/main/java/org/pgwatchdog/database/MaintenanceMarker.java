package org.pgwatchdog.database;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The file in the state directory that keeps a host in maintenance mode across restarts. While it exists,
/// `primary-fence.sh` does not change how PostgreSQL starts.
public record MaintenanceMarker(Path stateDirectory) {
    public boolean exists() {
        return Files.exists(file());
    }

    /// Creates or removes the file durably.
    public void set(boolean present) throws IOException {
        if (present) {
            Disk.note(file(), "");
        } else if (Files.deleteIfExists(file())) {
            Disk.sync(stateDirectory);
        }
    }

    private Path file() {
        return stateDirectory.resolve("maintenance");
    }
}
