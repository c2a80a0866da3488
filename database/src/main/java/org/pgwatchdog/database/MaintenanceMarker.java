package org.pgwatchdog.database;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;

/// The file `maintenance` in the state directory, which records planned work on this host's servers across restarts.
/// `primary-fence.sh` reads it, too. Thread-safe.
///
/// The line `restart BACKEND` means that pgwatchdog is restarting this primary, which stays fenced. With any other content the
/// host is in maintenance mode.
public record MaintenanceMarker(Path stateDirectory) {
    private static final String RESTART = "restart ";
    private static final Object LOCK = new Object();

    /// Whether the host is in maintenance mode.
    public boolean exists() {
        return content().filter(text -> !text.startsWith(RESTART)).isPresent();
    }

    /// Turns maintenance mode on or off durably.
    public void set(boolean present) throws IOException {
        synchronized (LOCK) {
            if (present) {
                Disk.note(file(), "");
            } else if (exists()) {
                remove();
            }
        }
    }

    /// Records a restart, so that an interrupted one is not mistaken for a shutdown by an operator. Maintenance mode takes precedence.
    void beginRestart(String server) throws IOException {
        synchronized (LOCK) {
            if (!exists()) {
                Disk.note(file(), RESTART + server + "\n");
            }
        }
    }

    boolean hasRestart(String server) {
        return content().equals(Optional.of(RESTART + server));
    }

    void endRestart(String server) throws IOException {
        synchronized (LOCK) {
            if (hasRestart(server)) {
                remove();
            }
        }
    }

    private void remove() throws IOException {
        Files.deleteIfExists(file());
        Disk.sync(stateDirectory);
    }

    private Optional<String> content() {
        try {
            return Files.exists(file())
                    ? Optional.of(Files.readString(file()).strip())
                    : Optional.empty();
        } catch (NoSuchFileException _) {
            return Optional.empty();
        } catch (IOException _) {
            return Optional.of(""); // The script also treats an unreadable file as an empty one.
        }
    }

    private Path file() {
        return stateDirectory.resolve("maintenance");
    }
}
