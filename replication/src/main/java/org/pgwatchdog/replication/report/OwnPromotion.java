package org.pgwatchdog.replication.report;

import java.util.Objects;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.replication.epoch.Epoch;
import org.pgwatchdog.replication.rules.Details;
import org.pgwatchdog.replication.rules.Report;

/// The last promotion that a server's node was told to carry out. The names of the components are sent to other nodes, and must not
/// change.
///
/// @param epoch the number of its epoch; zero in a cluster without epochs
/// @param required the WAL that the server had to have
/// @param timeline the timeline that it has begun; zero until its switch point is verified
public record OwnPromotion(long epoch, WalPosition required, long timeline) {
    public OwnPromotion {
        Objects.requireNonNull(required);
    }

    /// Whether this standby has had no upstream server since it was a primary or was told to become one. A former primary is isolated,
    /// unless an interrupted promotion has ended that. Its node forgets the promotion when it gives it an upstream server.
    public static boolean hasHadNoSource(Report server) {
        OwnPromotion begun = server.details().measurements().promotion();
        boolean isInterrupted =
                begun != null
                        && begun.timeline == 0
                        && !server.is(Report.State.PRIMARY)
                        && !server.is(Report.State.UNKNOWN);
        return isInterrupted || server.has(Details.Flag.ISOLATED);
    }

    /// Whether the server has begun a timeline before the required position.
    public boolean hasFailedOn(Report server) {
        return timeline == 0
                && server.timeline() > required.timeline()
                && !Epoch.reaches(server, required);
    }
}
