package org.pgwatchdog.tools.setup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.pgwatchdog.command.files.DurableFiles;

/// Enables `pgwatchdog-shutdown.service` with the same link that `systemctl enable` creates.
///
/// @param unit the installed unit file
record ShutdownUnit(SetupRequest request, Path unit) implements SetupPlan.Action {
    private static final String NAME = "pgwatchdog-shutdown.service";
    private static final String WANTS = "etc/systemd/system/pgwatchdog.service.wants";

    /// Empty if the unit is not installed, or is enabled already.
    static Optional<ShutdownUnit> ifDisabled(SetupRequest request) {
        if (Files.exists(request.root().resolve(WANTS).resolve(NAME), LinkOption.NOFOLLOW_LINKS)) {
            return Optional.empty();
        }
        return Stream.of("etc", "lib", "usr/lib")
                .map(prefix -> request.root().resolve(prefix + "/systemd/system/" + NAME))
                .filter(Files::exists)
                .findFirst()
                .map(unit -> new ShutdownUnit(request, unit));
    }

    /// The line for the report of the plan.
    String report() {
        return NAME + ": to be enabled, so that a shutdown of this host begins with a switchover";
    }

    @Override
    public String run() throws IOException {
        Path wants = request.root().resolve(WANTS);
        DurableFiles.createDirectories(wants);
        DurableFiles.createSymbolicLink(wants.resolve(NAME), Path.of(request.inHost(unit)));
        return "enabled: " + NAME;
    }
}
