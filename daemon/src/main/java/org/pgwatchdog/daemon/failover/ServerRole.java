package org.pgwatchdog.daemon.failover;

import java.util.Optional;
import org.pgwatchdog.replication.rules.ClusterRecord;
import org.pgwatchdog.replication.rules.ClusterView;
import org.pgwatchdog.replication.rules.Details;
import org.pgwatchdog.replication.rules.Report;

/// Decides which direct connections the PostgreSQL server of this host should receive.
///
/// The role does not depend on there being a leader at the moment. Otherwise every change of the leader would make load balancers
/// end the sessions on a healthy server.
///
/// @param report what the server says of itself
/// @param record this node's copy of the cluster record
/// @param permitted whether fencing lets the server write as a primary; empty without fencing, and in maintenance mode
public record ServerRole(
        Report report,
        ClusterView view,
        ClusterRecord record,
        Optional<Boolean> permitted,
        boolean maintenance) {
    /// Whether it is the one server that is out of recovery and may accept writes.
    public boolean isPrimary() {
        if (!report.is(Report.State.PRIMARY)) {
            return false;
        }
        int known = view.inTouch() ? view.primary() : record.primary();
        if (permitted.isPresent()) {
            return permitted.get() && (known < 0 || known == report.backend());
        }
        return known == report.backend() && (view.inTouch() || maintenance);
    }

    /// Whether it is a standby that should serve queries. A detached one should not.
    public boolean isReplica() {
        return report.is(Report.State.STANDBY)
                && !report.isDelayedStandby()
                && !report.has(Details.Flag.REMOTE)
                && !record.detached().contains(report.backend())
                && (!view.inTouch() || view.isAttached(report.backend()));
    }

    /// Whether it is a standby at a site that is not active. It is not a replica for the active site, whose reads must not depend on the link.
    public boolean isRemoteReplica() {
        return report.is(Report.State.STANDBY)
                && report.has(Details.Flag.REMOTE)
                && !report.isDelayedStandby()
                && !report.has(Details.Flag.ISOLATED);
    }

    /// Whether it accepts connections in any role. A primary without a permit is suspended, whatever it has last reported.
    public boolean isRunning() {
        return report.is(Report.State.STANDBY)
                || (report.is(Report.State.PRIMARY) && permitted.orElse(true));
    }

    /// Whether it is one of the standbys that may confirm commits.
    public boolean isSynchronous() {
        return record.standbys().contains(report.backend());
    }
}
