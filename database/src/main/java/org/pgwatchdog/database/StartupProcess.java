package org.pgwatchdog.database;

import java.time.Duration;
import java.time.Instant;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// What the process that replays WAL on a standby waits for, as far as `/proc` shows it.
final class StartupProcess {
    private static final Pattern TITLE = Pattern.compile("postgres: (.*: )?startup( .*)?");

    private StartupProcess() {}

    /// Whether it has been waiting for one `restore_command` for longer than this. It can neither stream nor promote meanwhile,
    /// and killing the command would shut the server down.
    static boolean waitsForCommand(Postmaster standby, Duration limit) {
        Instant threshold = Instant.now().minus(limit);
        return of(standby)
                .flatMap(ProcessHandle::children)
                .flatMap(command -> command.info().startInstant().stream())
                .anyMatch(start -> start.isBefore(threshold));
    }

    /// Whether its title says that it waits for a conflicting query.
    static boolean waitsForQuery(Postmaster standby) {
        return of(standby).anyMatch(process -> WalReceivers.titleOf(process).endsWith(" waiting"));
    }

    static Stream<ProcessHandle> of(Postmaster standby) {
        return ProcessHandle.of(standby.pid()).stream()
                .flatMap(ProcessHandle::children)
                .filter(child -> TITLE.matcher(WalReceivers.titleOf(child)).matches())
                .limit(1);
    }
}
