package org.pgwatchdog.replication.report;

import org.pgwatchdog.replication.rules.Details;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Trouble;

/// Decides from its report whether a server that is out of service can return by itself, and whether it still receives WAL.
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
        return server.is(Report.State.STANDBY)
                || (startsWithoutSource(server) && staysStarting(server));
    }

    /// Whether it has replayed the WAL that it has, and still accepts no connections.
    public static boolean staysStarting(Report server) {
        Replay replay = server.details().measurements().replay();
        return server.is(Report.State.STARTING)
                && replay.pending()
                && replay.idleMillis() >= IDLE_MILLIS;
    }

    /// Whether this starting server receives no WAL.
    public static boolean startsWithoutSource(Report server) {
        return server.is(Report.State.STARTING)
                && (OwnPromotion.hasHadNoSource(server) || server.has(Details.Flag.DISCONNECTED));
    }

    /// Whether this server may be a standby that confirms commits although it accepts no connections, and its node can read its WAL.
    public static boolean mayStreamWithoutSql(Report server) {
        boolean refuses =
                server.is(Report.State.STARTING)
                        || (server.is(Report.State.UNKNOWN)
                                && server.trouble().code() == Trouble.Code.NO_ANSWER);
        return refuses
                && WalEnd.isVerified(server)
                && !server.has(Details.Flag.DISCONNECTED)
                && !OwnPromotion.hasHadNoSource(server);
    }

    /// Whether this standby has no source and no WAL receiver, according to SQL or to its node.
    public static boolean isCutOffStandby(Report server) {
        return (server.is(Report.State.STANDBY) && server.receiver().isCutOff())
                || server.has(Details.Flag.DISCONNECTED);
    }
}
