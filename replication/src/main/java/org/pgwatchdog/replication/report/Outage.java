package org.pgwatchdog.replication.report;

import org.pgwatchdog.replication.rules.Report;

/// Decides from its report whether the cluster's primary can return to service by itself.
public final class Outage {
    /// A server whose recovery has been idle for this long has probably reached the end of its WAL. If not, its promotion waits for the rest.
    private static final long IDLE_MILLIS = 5000;

    private Outage() {}

    /// Whether the server does not respond, or is down for a reason that needs an operator.
    public static boolean isLasting(Report server) {
        return switch (server.state()) {
            case UNKNOWN -> true;
            case STOPPED, CRASHED_PRIMARY, CRASHED_STANDBY, EMPTY, DAMAGED ->
                    !server.trouble().isNone();
            case PRIMARY, STANDBY, PROMOTING, STARTING, REPAIRING, AWAITS_COPY -> false;
        };
    }

    /// Whether it has been started as a standby, and has finished its recovery. After a crash with many open subtransactions, such a
    /// server never accepts connections.
    public static boolean needsPromotion(Report server) {
        Replay replay = server.details().measurements().replay();
        return server.is(Report.State.STANDBY)
                || (startsWithoutSource(server)
                        && replay.pending()
                        && replay.idleMillis() >= IDLE_MILLIS);
    }

    /// Whether this starting server receives no WAL.
    public static boolean startsWithoutSource(Report server) {
        return server.is(Report.State.STARTING) && OwnPromotion.hasHadNoSource(server);
    }
}
