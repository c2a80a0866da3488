package org.pgwatchdog.database.process;

import java.util.List;
import java.util.regex.Pattern;

/// A fast shutdown that is requested during crash recovery never ends in some releases of PostgreSQL, including 15. The postmaster
/// stops the startup process, and then waits for the checkpointer without having told it to exit.
public final class StuckShutdown {
    private static final Pattern CHECKPOINTER = Pattern.compile("postgres: (.*: )?checkpointer");

    private StuckShutdown() {}

    /// Whether only the checkpointer is left, and it sleeps without waiting for the disk. In a sound shutdown, that lasts for a moment at most.
    public static boolean seemsStuck(Postmaster postmaster) {
        List<ProcessHandle> children =
                ProcessHandle.of(postmaster.pid())
                        .map(RefusedConnections::otherChildren)
                        .orElse(List.of());
        return children.size() == 1
                && CHECKPOINTER.matcher(WalReceivers.titleOf(children.getFirst())).matches()
                && ProcessStat.state(children.getFirst().pid()) == 'S';
    }
}
