package org.pgwatchdog.database;

import java.time.Duration;
import java.time.Instant;
import java.util.regex.Pattern;

/// Finds a `restore_command` that does not return. The startup process can neither stream nor promote while it waits for one,
/// and killing the command would shut the server down.
final class RestoreCommands {
    private static final Pattern STARTUP = Pattern.compile("postgres: (.*: )?startup( .*)?");

    private RestoreCommands() {}

    /// Whether the startup process of this standby has been waiting for one command for longer than this.
    static boolean runsLongerThan(Postmaster standby, Duration limit) {
        Instant threshold = Instant.now().minus(limit);
        return ProcessHandle.of(standby.pid()).stream()
                .flatMap(ProcessHandle::children)
                .filter(child -> STARTUP.matcher(WalReceivers.titleOf(child)).matches())
                .flatMap(ProcessHandle::children)
                .flatMap(command -> command.info().startInstant().stream())
                .anyMatch(start -> start.isBefore(threshold));
    }
}
