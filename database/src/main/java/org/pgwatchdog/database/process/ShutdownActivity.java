package org.pgwatchdog.database.process;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.pgwatchdog.command.progress.ChildProcesses;
import org.pgwatchdog.command.progress.ProcessActivity;

/// Measures the work of a server that is shutting down. Later children of the postmaster do not count, because it starts one for
/// each connection that it refuses. One thread.
final class ShutdownActivity {
    private static final Pattern WRITER =
            Pattern.compile("postgres: (.*: )?(checkpointer|startup)( .*)?");

    private final List<ProcessHandle> children;
    private final List<ProcessHandle> writers;
    private final long writtenBefore;
    private long written;

    ShutdownActivity(Postmaster postmaster) {
        children =
                new ArrayList<>(
                        ProcessHandle.of(postmaster.pid()).stream()
                                .flatMap(ChildProcesses::of)
                                .toList());
        writers =
                children.stream()
                        .filter(child -> WRITER.matcher(WalReceivers.titleOf(child)).matches())
                        .toList();
        writtenBefore = writtenSinceStart();
    }

    /// A number that changes while sessions exit, or while the checkpointer or the startup process works.
    ///
    /// @param mayPoll whether the checkpointer may be polling the WAL senders, so that its CPU time is no sign of progress
    long counter(boolean mayPoll) {
        children.removeIf(child -> !child.isAlive());
        return writers.stream()
                        .mapToLong(ProcessHandle::pid)
                        .map(mayPoll ? ProcessActivity::ofInputAndOutput : ProcessActivity::of)
                        .sum()
                - children.size();
    }

    /// The bytes that these two processes have written during the shutdown.
    long writtenBytes() {
        written = Math.max(written, writtenSinceStart() - writtenBefore);
        return written;
    }

    private long writtenSinceStart() {
        return writers.stream()
                .mapToLong(ProcessHandle::pid)
                .map(ProcessActivity::writtenBytes)
                .sum();
    }
}
