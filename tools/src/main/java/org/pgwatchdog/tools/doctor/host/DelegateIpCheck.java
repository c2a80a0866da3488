package org.pgwatchdog.tools.doctor.host;

import static org.pgwatchdog.tools.doctor.check.CheckFinding.ok;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.skipped;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.warn;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.tools.client.Status;
import org.pgwatchdog.tools.doctor.check.CheckFinding;
import org.pgwatchdog.tools.doctor.check.Result;

/// `delegate-ip`: all nodes that the running daemon knows have the same virtual IP, and the daemon has found no other
/// machine that uses it.
record DelegateIpCheck(WatchdogSettings settings, DaemonView daemon) {
    List<CheckFinding> look() {
        String here = settings.vip().delegateIp().orElse("");
        CheckFinding finding = finding(here, daemon.status().map(Status::vip));
        return finding.result() == Result.OK
                        && daemon.status().filter(Status::isIsolated).isPresent()
                ? skipped("no other node has joined this one").alone()
                : finding.alone();
    }

    /// @param here `delegate_ip` from the configuration files
    /// @param known the member `vip` of the running daemon's status
    static CheckFinding finding(String here, Optional<Status.Vip> known) {
        if (known.isEmpty()) {
            return skipped("needs the running daemon, which knows the values of the other nodes");
        }
        String running = Objects.requireNonNullElse(known.get().address(), "");
        if (!running.equals(here)) {
            return warn(
                    "the configuration files have delegate_ip = '"
                            + here
                            + "', but the running daemon uses '"
                            + running
                            + "'",
                    "restart pgwatchdog");
        }
        return known.get()
                .disagreementProblem()
                .or(known.get()::duplicateProblem)
                .map(problem -> warn(problem.cause(), problem.remedy()))
                .orElse(ok("the same on all nodes that answer"));
    }
}
