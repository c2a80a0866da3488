package org.pgwatchdog.tools.doctor.host;

import static org.pgwatchdog.tools.doctor.check.CheckFinding.ok;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.skipped;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.warn;

import java.util.Optional;
import org.pgwatchdog.tools.client.Status;
import org.pgwatchdog.tools.doctor.check.CheckFinding;

/// `pause`: nobody has forgotten to end a pause of the cluster.
final class PauseCheck {
    private PauseCheck() {}

    /// @param status the running daemon's status
    static CheckFinding finding(Optional<Status> status) {
        if (status.isEmpty()) {
            return skipped("needs the running daemon, which knows whether the cluster is paused");
        }
        return status.get().paused()
                ? warn(
                        "the cluster is paused: if the leader fails, no other node takes over",
                        "run pgwatchdog resume when the maintenance is complete")
                : ok("the cluster is not paused");
    }
}
