package org.pgwatchdog.database.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.pgwatchdog.command.files.DurableFiles;
import org.pgwatchdog.database.DataDirectory;

/// A durable note that pgwatchdog itself has shut a server down and means to start it again as a standby. Without it, such a
/// server would look like one that an operator has stopped. `primary-fence.sh` reads it, too.
public record StopNote(Path file) {
    public StopNote(Path stateDirectory, int backend) {
        this(stateDirectory.resolve("backend-" + backend + ".restarting"));
    }

    public void write(DataDirectory data) throws IOException {
        Disk.note(file, data.path().toRealPath() + "\n");
    }

    public boolean exists() {
        return Files.exists(file);
    }

    public void remove() throws IOException {
        DurableFiles.delete(file);
    }
}
