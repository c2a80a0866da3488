package org.pgwatchdog.tools.doctor.host;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.daemon.failover.ReplicationWiring;
import org.pgwatchdog.daemon.wiring.UserFiles;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.replication.PrimaryComparison;
import org.pgwatchdog.replication.ReplicationPlan;
import org.pgwatchdog.replication.inspection.HostComparison;
import org.pgwatchdog.replication.login.LoginProblem;
import org.pgwatchdog.replication.rules.HostFinding;
import org.pgwatchdog.tools.doctor.check.CheckFinding;
import org.pgwatchdog.tools.doctor.check.CheckLimits;
import org.pgwatchdog.vip.TimeBudget;

/// `standby-host`: this host has the primary's tablespace directories, software and configuration.
record StandbyHostCheck(WatchdogSettings settings) {
    List<CheckFinding> look(TimeBudget time) {
        Duration limit = CheckLimits.share(time.remaining(), CheckLimits.COMPARISON);
        ReplicationPlan plan = ReplicationWiring.planOf(settings, UserFiles.keyFile());
        Map<Integer, LocalServer> servers = ReplicationWiring.serversOf(settings);
        if (servers.isEmpty()) {
            return CheckFinding.skipped("no backend is on this host").alone();
        }
        List<CheckFinding> findings = new ArrayList<>();
        servers.forEach((backend, server) -> {
            try {
                findings.addAll(
                        findings(
                                backend,
                                PrimaryComparison.inspect(
                                        plan, backend, server, Map.of(), List.of(), limit)));
            } catch (IOException e) {
                // That is normal on the primary's host. Other checks report failed logins.
                findings.add(notCompared(backend, e));
            }
        });
        return findings;
    }

    static List<CheckFinding> findings(int backend, HostComparison comparison) {
        return CheckFinding.okIfNone(
                comparison.findings().stream().map(one -> finding(backend, one)).toList(),
                "backend %d does not differ from the primary on %s"
                        .formatted(backend, comparison.primary().host()));
    }

    private static CheckFinding finding(int backend, HostFinding found) {
        return CheckFinding.from(
                found.withText(
                        "backend " + backend + ": " + found.trouble().cause(),
                        found.trouble().remedy()));
    }

    static CheckFinding notCompared(int backend, IOException failure) {
        String text = "backend " + backend + " was not compared: " + failure.getMessage();
        return LoginProblem.isTimeout(failure)
                ? CheckFinding.warn(text, LoginRemedy.UNREACHED).asTimeout()
                : CheckFinding.skipped(text);
    }
}
