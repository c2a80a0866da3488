package org.pgwatchdog.daemon.doctor.host;

import static org.pgwatchdog.daemon.doctor.check.CheckFinding.ok;
import static org.pgwatchdog.daemon.doctor.check.CheckFinding.skipped;
import static org.pgwatchdog.daemon.doctor.check.CheckFinding.warn;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.daemon.doctor.check.CheckFinding;

/// `delegate-ip`: all nodes that the running daemon knows have the same virtual IP.
record DelegateIpCheck(WatchdogSettings settings, DaemonStatus daemon) {
    List<CheckFinding> look() {
        return finding(
                        settings.vip().delegateIp().orElse(""),
                        daemon.status().map(status -> status.getAsJsonObject("vip")))
                .alone();
    }

    /// @param here `delegate_ip` from the configuration files
    /// @param known the member `vip` of the running daemon's status
    static CheckFinding finding(String here, Optional<JsonObject> known) {
        if (known.isEmpty()) {
            return skipped("needs the running daemon, which knows what the other nodes have");
        }
        JsonObject vip = known.get();
        String running = DaemonStatus.text(vip, "address");
        if (!running.equals(here)) {
            return warn(
                    "the files say delegate_ip = '"
                            + here
                            + "', the running daemon has '"
                            + running
                            + "'",
                    "restart pgwatchdog");
        }
        String disagreement = DaemonStatus.text(vip, "disagreement");

        return disagreement.isEmpty()
                ? ok("the same on all nodes that answer")
                : warn(disagreement, DaemonStatus.text(vip, "disagreementRemedy"));
    }
}
