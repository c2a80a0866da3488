package org.pgwatchdog.replication.report;

import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Trouble;

/// What a server's own report shows about a promotion that no failover has ordered.
public final class Strays {
    private Strays() {}

    /// The backend that this server follows, or has followed before its promotion. A failover clears `primary_conninfo`, but a
    /// promotion by hand does not.
    public static int upstreamOf(Report server) {
        return server.is(Report.State.STANDBY)
                ? server.receiver().source()
                : server.details().upstream();
    }

    /// Whether the server's node has found that it has left the history of the primary.
    public static boolean isKnownStray(Report server) {
        Trouble.Code code = server.trouble().code();
        return code == Trouble.Code.SECOND_PRIMARY || code == Trouble.Code.AHEAD_OF_PRIMARY;
    }
}
