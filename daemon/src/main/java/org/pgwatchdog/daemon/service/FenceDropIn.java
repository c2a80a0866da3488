package org.pgwatchdog.daemon.service;

import java.nio.file.Files;
import java.nio.file.Path;

/// What `primary_fencing` adds to PostgreSQL's unit: before each start a small script looks whether the server may start as a
/// primary. Without the package the script is missing, and PostgreSQL starts as ever.
///
/// @param unit the unit's name with `.service`
/// @param state pgwatchdog's `state_dir`
/// @param data the data directory of the server
public record FenceDropIn(String unit, Path state, Path data) {
    /// The script's name, by which the unit's settings are recognised.
    public static final String SCRIPT = "primary-fence.sh";

    private static final Path PACKAGED = Path.of("/usr/lib/pgwatchdog/lib");

    /// The file below the root directory of the host.
    public String file() {
        return fileOf(unit);
    }

    /// The same for a unit.
    public static String fileOf(String unit) {
        return "etc/systemd/system/" + unit + ".d/pgwatchdog.conf";
    }

    public String text() {
        Path script = script();
        return """
        # For primary_fencing: a former primary starts read-only, until pgwatchdog knows that none has replaced it.
        [Service]
        ExecStartPre=/bin/sh -c '[ ! -e %1$s ] || exec /bin/sh %1$s start %2$s %3$s'
        """
                .formatted(script, state, data);
    }

    /// The script's path: beside the program, where packages and the archive have it. A program from a checkout has none.
    public static Path script() {
        Path program = Path.of(System.getProperty("java.class.path", "")).toAbsolutePath();
        Path directory = program.getParent();
        return directory != null && Files.exists(directory.resolve(SCRIPT))
                ? directory.resolve(SCRIPT)
                : PACKAGED.resolve(SCRIPT);
    }
}
