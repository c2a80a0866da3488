package org.pgwatchdog.tools.doctor.host;

import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.control.ControlRequest;
import org.pgwatchdog.daemon.failover.OrderJson;
import org.pgwatchdog.daemon.parameters.ParameterReport;
import org.pgwatchdog.tools.client.LocalDaemon;
import org.pgwatchdog.tools.doctor.check.Check;
import org.pgwatchdog.tools.doctor.check.CheckFinding;

/// `parameters`: the nodes have the same values of the cluster-wide parameters.
final class ParametersCheck {
    private ParametersCheck() {}

    static Check of(WatchdogSettings settings, DaemonView daemon) {
        return new Check(
                "parameters",
                _ ->
                        daemon.status().isPresent()
                                ? ask(LocalDaemon.of(settings))
                                : CheckFinding.skipped(
                                                "needs the running daemon, which knows the values of the other nodes")
                                        .alone());
    }

    private static List<CheckFinding> ask(LocalDaemon daemon) {
        try {
            ControlAnswer answer = daemon.ask(new ControlRequest.Parameters());
            return answer.done()
                    ? findings(OrderJson.read(answer.data(), ParameterReport.class))
                    : CheckFinding.skipped("the running daemon is of an earlier release").alone();
        } catch (IOException | IllegalArgumentException e) {
            return CheckFinding.undecided(
                            "could not get the comparison from the daemon: " + e.getMessage(),
                            "run doctor again")
                    .alone();
        }
    }

    private static List<CheckFinding> findings(ParameterReport report) {
        if (report.nodes().size() < 2) {
            return CheckFinding.skipped("no other node has reported its parameters").alone();
        }
        return CheckFinding.okIfNone(
                report.findings().stream().map(CheckFinding::from).distinct().toList(),
                "the same on nodes "
                        + report.nodes().stream()
                                .map(String::valueOf)
                                .collect(Collectors.joining(", ")));
    }
}
