package org.pgwatchdog.tools.doctor.host;

import static org.pgwatchdog.tools.doctor.check.CheckFinding.fail;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.ok;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.skipped;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.undecided;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.warn;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.bridge.conf.FailoverLimitSettings;
import org.pgwatchdog.bridge.conf.SynchronousSetting;
import org.pgwatchdog.tools.client.Status;
import org.pgwatchdog.tools.doctor.check.CheckFinding;

/// `failover`: reports the running daemon's forecast of a failover. The check `replication` reports the troubles of the
/// backends, so they are not repeated here.
final class FailoverCheck {
    private FailoverCheck() {}

    /// @param status the running daemon's status
    static List<CheckFinding> findings(
            Optional<Status> status, FailoverLimitSettings limits, SynchronousSetting synchronous) {
        if (status.isEmpty()) {
            return skipped("needs the running daemon, which predicts the failover").alone();
        }
        Status.Failover forecast = status.get().failover();
        if (forecast == null) {
            return skipped(
                            "the running daemon is of an older version, or was started without manage_replication")
                    .alone();
        }
        List<CheckFinding> findings = new ArrayList<>();
        findings.add(verdict(forecast));
        Status.Clients clients = status.get().clients();
        if (clients != null && clients.state().equals("not-served") && !clients.pending()) {
            findings.add(
                    fail(
                            "clients are not served: " + clients.detail(),
                            "see pgwatchdog status, and the log of Pgpool-II on the leader"));
        }
        for (Status.Warning warning : status.get().additionalWarnings()) {
            findings.add(
                    warn(
                            "backend " + warning.backend() + ": " + warning.cause(),
                            warning.remedy()));
        }
        // A forecast that is not ready may know nothing about the primary's settings.
        boolean mayLoseCommits = forecast.ready() && !forecast.synchronous();
        boolean isExplained =
                forecast.warnings().stream().anyMatch(one -> one.code().equals("commits-locally"));
        if (mayLoseCommits && synchronous != SynchronousSetting.OFF && !isExplained) {
            findings.add(
                    warn(
                            "replication_synchronous is set, but commits do not wait for a standby",
                            "start all nodes, set the parameter on each one with manage_replication, and check synchronous_commit in PostgreSQL"));
        } else if (mayLoseCommits && limits.maxLossBytes() < 0) {
            findings.add(
                    warn(
                            "replication is asynchronous, and an automatic failover may lose any amount of WAL",
                            "set replication_max_loss on each node, for example to 1MB"
                                    + (isExplained
                                            ? ""
                                            : ", or set replication_synchronous = on")));
        }
        return findings;
    }

    private static CheckFinding verdict(Status.Failover forecast) {
        if (forecast.ready()) {
            return ok("backend " + forecast.successor() + " would be promoted");
        }
        String status = "pgwatchdog status shows the state of each node and backend";
        return forecast.isUnknown()
                ? undecided(
                        "it is unknown whether a failover would succeed: " + forecast.obstacle(),
                        status)
                : fail(
                        "a failover is not possible: " + forecast.obstacle(),
                        "remove this obstacle; " + status);
    }
}
