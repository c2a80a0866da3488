package org.pgwatchdog.replication.sql;

import java.io.IOException;
import java.util.Optional;
import org.pgwatchdog.database.control.ServerControl;
import org.pgwatchdog.replication.session.ServerSession;
import org.pgwatchdog.session.SessionException;

/// Terminates the WAL receiver of a standby when a change of `primary_conninfo` is not sufficient. This is possible only on the
/// standby's own host, because `pg_terminate_backend` refuses auxiliary processes.
///
/// @param local empty if the standby is on another host
public record WalReceiverProcess(ServerSession session, Optional<ServerControl> local) {
    /// The condition on `pg_stat_wal_receiver` under which the receiver waits for an upstream server that has less WAL than the standby. Its
    /// status is then `streaming`, although it receives nothing.
    static final String AWAITS_UPSTREAM =
            "EXISTS (SELECT FROM pg_stat_get_activity(pid) WHERE wait_event = 'WalReceiverUpstreamCatchup')";

    public void terminate() throws IOException {
        if (local.isPresent()) {
            local.get().terminateWalReceiver();
        }
    }

    /// Terminates a receiver that waits for its upstream server, because it would ignore the new `primary_conninfo`.
    public void terminateIfAwaitingUpstream() throws IOException {
        try {
            if (local.isPresent() && session.awaitsUpstream()) {
                terminate();
            }
        } catch (SessionException _) {
            // The server is starting or stopping. The step is repeated until the standby streams.
        }
    }
}
