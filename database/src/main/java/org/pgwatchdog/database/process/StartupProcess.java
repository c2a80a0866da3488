package org.pgwatchdog.database.process;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.pgwatchdog.command.progress.ChildProcesses;
import org.pgwatchdog.command.progress.ProcessStart;

/// What the process that replays WAL on a standby waits for, as far as `/proc` shows it.
public final class StartupProcess {
    private StartupProcess() {}

    /// The command for which it has been waiting for longer than this. It can neither stream nor promote meanwhile, and killing
    /// the command would shut the server down.
    public static Optional<ProcessHandle> commandOlderThan(ProcessHandle startup, Duration limit) {
        Instant threshold = Instant.now().minus(limit);
        return ChildProcesses.of(startup)
                .filter(command -> ProcessStart.of(command).filter(threshold::isAfter).isPresent())
                .findAny();
    }

    /// Whether this command fetches a history file. A promotion does that once more after it has removed `standby.signal`, and then
    /// runs `recovery_end_command`.
    public static boolean restoresHistory(ProcessHandle command) {
        return WalReceivers.titleOf(command).contains("RECOVERYHISTORY");
    }

    /// Whether its title says that it waits for a conflicting query.
    public static boolean waitsForQuery(ProcessHandle startup) {
        return WalReceivers.titleOf(startup).endsWith(" waiting");
    }
}
