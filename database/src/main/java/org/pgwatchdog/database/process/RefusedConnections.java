package org.pgwatchdog.database.process;

import java.util.List;
import java.util.regex.Pattern;

/// The dead-end children of a postmaster that is shutting down, which exist only to refuse a connection. Before PostgreSQL 18, the
/// postmaster does not signal them, even in an immediate shutdown. A silent client therefore delays its exit by `authentication_timeout`.
final class RefusedConnections {
    /// The logging collector outlives the postmaster.
    private static final Pattern LOGGER = Pattern.compile("postgres: (.*: )?logger( process)?");

    private RefusedConnections() {}

    /// Terminates them if the postmaster waits for nothing else. Such a child keeps the postmaster's title until its client has sent a
    /// startup packet.
    static void terminateIfLast(Postmaster postmaster) {
        ProcessHandle.of(postmaster.pid())
                .filter(_ -> ProcessStat.isAlive(postmaster))
                .ifPresent(RefusedConnections::terminateIfLast);
    }

    /// The children besides these and the logging collector.
    static List<ProcessHandle> otherChildren(ProcessHandle postmaster) {
        String own = WalReceivers.titleOf(postmaster);
        return postmaster
                .children()
                .filter(child -> {
                    String title = WalReceivers.titleOf(child);
                    return !title.equals(own) && !LOGGER.matcher(title).matches();
                })
                .toList();
    }

    private static void terminateIfLast(ProcessHandle postmaster) {
        String title = WalReceivers.titleOf(postmaster);
        List<ProcessHandle> children =
                postmaster
                        .children()
                        .filter(child -> !LOGGER.matcher(WalReceivers.titleOf(child)).matches())
                        .toList();
        if (children.stream().map(WalReceivers::titleOf).allMatch(title::equals)) {
            children.forEach(ProcessHandle::destroy);
        }
    }
}
