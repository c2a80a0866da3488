package org.pgwatchdog.bridge.pool;

import java.util.List;
import java.util.Optional;
import org.pgwatchdog.bridge.engine.PoolChange;
import org.pgwatchdog.bridge.engine.PoolView;
import org.pgwatchdog.core.model.BackendStatuses;

/// Reads and changes the backend status of the local pgpool. Each call blocks for a bounded time, on a worker thread.
public interface PoolAccess {
    /// Reads the backend status.
    Look look();

    /// A text that is cheap to read and changes whenever the pool's status does (from its status file and its process);
    /// empty if none can be read here.
    Optional<String> sign();

    /// Whether the running pool is known to update the files from which [#sign] is read.
    default boolean signShowsAllChanges() {
        return false;
    }

    /// Whether [#sign] also changes when the last backend is detached, which Pgpool-II does not write to its status file.
    default boolean signShowsLastDetachment() {
        return false;
    }

    /// Logs in as a client does. True if pgpool answers that it has mixed up its backends, false after any other outcome.
    default boolean isMixedUp() {
        return false;
    }

    /// Requests one change; an accepted one takes effect later.
    Verdict change(PoolChange change);

    /// Has a pool that does not run start with this backend status. Does not wait for anything.
    default void leaveStatus(BackendStatuses statuses) {}

    /// Ends the pool's connections to these backends, which are detached, so that it does not wait for their answers.
    ///
    /// @param byForce whether a process of the pool may be ended instead
    /// @return what was done, for operators; empty if there were none
    default String release(List<Integer> backends, boolean byForce) {
        return "";
    }

    /// Ends the pool's attempts to connect to these backends, and the connections of its worker process to them, where the host
    /// allows it. Sessions of clients stay.
    default void stopWaiting(List<Integer> backends) {}

    /// Ends the sessions of clients that have a connection to this backend.
    default void endSessions(int backend) {}

    /// Has the pool's worker process end its sleep and restart, where this process may signal it.
    default void wakeWorker() {}

    /// The result of a status query.
    sealed interface Look {
        record Seen(PoolView view) implements Look {}

        record Failed(String reason) implements Look {}
    }

    /// The pool's answer to a request for a change.
    ///
    /// @param detail why it was refused, empty if accepted
    record Verdict(boolean accepted, String detail) {}
}
