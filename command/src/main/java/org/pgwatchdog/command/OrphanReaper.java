package org.pgwatchdog.command;

import java.time.Duration;
import java.util.Set;
import org.pgwatchdog.command.time.PeriodicWatch;

/// Does what an init process does for others: in a container this process may be process 1, to which the kernel gives the
/// children of processes that have ended. Those that a `failover_command` has left behind would stay in the process table
/// for ever when they end, up to the container's limit of processes.
public final class OrphanReaper {
    /// The interval between two looks. Java itself waits for its own children within milliseconds, so one that has ended by
    /// two looks in a row is an orphan.
    static final Duration PERIOD = Duration.ofSeconds(10);

    private Set<Long> before = Set.of();

    private OrphanReaper() {}

    /// Starts to reap if this process is process 1; returns at once.
    public static void startIfFirst() {
        if (ProcessHandle.current().pid() == 1) {
            new PeriodicWatch("reaper", new OrphanReaper()::reap, PERIOD).startAfter(PERIOD);
        }
    }

    private void reap() {
        Set<Long> ended = ProcessTree.zombiesOf(ProcessHandle.current().pid());
        ended.stream().filter(before::contains).forEach(PipeCalls::reap);
        before = ended;
    }
}
