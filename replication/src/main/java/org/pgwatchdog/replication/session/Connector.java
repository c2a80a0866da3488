package org.pgwatchdog.replication.session;

import java.time.Duration;
import java.util.function.IntFunction;
import org.pgwatchdog.replication.ReplicationPlan.Member;

/// Connects one node to the servers of the cluster. Thread-safe.
public interface Connector {
    /// Returns a new session, which logs in when it is first used.
    ///
    /// @param managedConninfo the `primary_conninfo` that pgwatchdog would give the server, by the number of its source
    ServerSession open(Member server, IntFunction<String> managedConninfo);

    /// Connects to the server's port, and sends nothing. PostgreSQL does not log such a connection.
    ///
    /// @return the reason for the failure; empty after a success, and if the name does not resolve, which causes no failover
    String tryPort(Member server, Duration limit);
}
