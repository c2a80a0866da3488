package org.pgwatchdog.tools.setup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.command.files.DurableFiles;
import org.pgwatchdog.database.MaintenanceMarker;

/// What `state_dir` remembers of an earlier membership. A new node number has made no promise, and the terms and versions of another
/// history would mislead the cluster.
record FormerState(WatchdogSettings settings) {
    /// The action that removes it, or none if there is nothing to remove. It must precede [Admission#files], which replaces the votes of a member.
    List<SetupPlan.Action> removal() throws IOException {
        Path state = settings.control().stateDirectory();
        int port = settings.cluster().localAddress().wdPort();
        List<Path> files =
                Stream.of(
                                "pgwatchdog-" + port + ".votes",
                                "pgwatchdog-" + port + ".record",
                                "pgwatchdog-" + port + ".configuration",
                                "pgwatchdog-" + port + ".services",
                                "pgwatchdog-primary-address-" + port,
                                "site-confirmed",
                                "backend_status")
                        .map(state::resolve)
                        .filter(file -> Files.exists(file, LinkOption.NOFOLLOW_LINKS))
                        .toList();
        if (files.isEmpty()) {
            return List.of();
        }
        SetupPlan.Action removal =
                () -> {
                    for (Path file : files) {
                        DurableFiles.delete(file);
                    }
                    new MaintenanceMarker(state).set(false);
                    return "removed: the state of an earlier membership in " + state;
                };
        return List.of(removal.by(Delegates.ofThisHost().forLocation(files.getFirst())));
    }
}
