package org.pgwatchdog.daemon.restart;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Whether this process is stopped for a restart. Signals do not tell; the service manager does, by creating a file or an empty directory
/// before it sends SIGTERM (`ExecStop` of the shipped unit).
///
/// @param file from [#VARIABLE]; empty if there is no such service manager
public record RestartMark(Optional<Path> file) {
    private static final Logger LOG = LoggerFactory.getLogger(RestartMark.class);

    /// Names the file.
    public static final String VARIABLE = "PGWATCHDOG_RESTART";

    /// The mark of the service that started this process.
    public static RestartMark of(Map<String, String> environment) {
        return new RestartMark(
                Optional.ofNullable(environment.get(VARIABLE))
                        .filter(name -> !name.isEmpty())
                        .map(Path::of));
    }

    public boolean isSet() {
        return file.filter(Files::exists).isPresent();
    }

    /// Removes the mark: the restart that it announced is over.
    public void clear() {
        file.ifPresent(mark -> {
            try {
                Files.deleteIfExists(mark);
            } catch (IOException e) {
                LOG.warn("cannot delete a file: file={} error={}", mark, e.toString());
            }
        });
    }
}
