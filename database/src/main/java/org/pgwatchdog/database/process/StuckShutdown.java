package org.pgwatchdog.database.process;

import java.util.List;
import java.util.regex.Pattern;

/// A fast shutdown that is requested during crash recovery never ends in some releases of PostgreSQL, including 15 and 18. The postmaster
/// stops the startup process, and then waits for the checkpointer without having told it to exit.
public final class StuckShutdown {
    private static final Pattern CHECKPOINTER = Pattern.compile("postgres: (.*: )?checkpointer");

    /// Since PostgreSQL 18, these processes exit only after the checkpointer has.
    private static final Pattern IO_WORKER =
            Pattern.compile("postgres: (.*: )?io worker( [0-9]+)?");

    private StuckShutdown() {}

    /// Whether only the checkpointer and any I/O workers are left, and it sleeps without waiting for the disk. In a sound shutdown, that lasts for a moment at most.
    public static boolean seemsStuck(Postmaster postmaster) {
        List<ProcessHandle> children =
                ProcessHandle.of(postmaster.pid())
                        .map(RefusedConnections::otherChildren)
                        .orElse(List.of())
                        .stream()
                        .filter(child -> !IO_WORKER.matcher(WalReceivers.titleOf(child)).matches())
                        .toList();
        return children.size() == 1
                && CHECKPOINTER.matcher(WalReceivers.titleOf(children.getFirst())).matches()
                && ProcessStat.state(children.getFirst().pid()) == 'S';
    }
}
