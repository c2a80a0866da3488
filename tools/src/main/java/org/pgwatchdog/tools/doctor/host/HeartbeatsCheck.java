package org.pgwatchdog.tools.doctor.host;

import static org.pgwatchdog.tools.doctor.check.CheckFinding.fail;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.okIfNone;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.skipped;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.core.model.LostReason;
import org.pgwatchdog.tools.client.Status;
import org.pgwatchdog.tools.doctor.check.Check;
import org.pgwatchdog.tools.doctor.check.CheckFinding;

/// `heartbeats`: the running daemon hears those of all nodes that it is connected to. Firewalls often let TCP through alone.
final class HeartbeatsCheck {
    /// A node that has just joined may not have sent any.
    private static final Duration FIRST_MAX = Duration.ofSeconds(15);

    private HeartbeatsCheck() {}

    static Check of(WatchdogSettings settings, DaemonView daemon) {
        return Check.when(
                settings.lifecheck().method() == WatchdogSettings.LifecheckMethod.HEARTBEAT
                        && !settings.heartbeat().destinations().isEmpty(),
                "no heartbeats are exchanged",
                "heartbeats",
                _ -> findings(settings.heartbeat().port(), daemon.status()));
    }

    /// @param known the status of the running daemon
    static List<CheckFinding> findings(int port, Optional<Status> known) {
        if (known.isEmpty()) {
            return skipped("needs the running daemon, which receives the heartbeats").alone();
        }
        List<CheckFinding> found = new ArrayList<>();
        for (Status.Node node : known.get().nodes()) {
            if (!known.get().isLocal(node) && isSilent(node)) {
                found.add(
                        fail(
                                "node "
                                        + node.id()
                                        + " is connected, but no heartbeat is received from it",
                                "compare wd_authkey on both nodes; if it is the same, open UDP "
                                        + port
                                        + " in this host's firewall (firewall-cmd --permanent --add-port="
                                        + port
                                        + "/udp, then --reload), and in any firewall between the nodes"));
            }
        }
        if (found.isEmpty() && known.get().isIsolated()) {
            return skipped("no other node has joined this one").alone();
        }
        return okIfNone(
                found, "UDP " + port + ": heartbeats are received from all connected nodes");
    }

    private static boolean isSilent(Status.Node node) {
        if (LostReason.LIFECHECK.label().equals(node.lostReason())) {
            return node.reachable();
        }
        boolean joined = node.state().equals("STANDBY") || node.isActive();
        boolean everHeard = node.suspicion() != null;
        return joined && (everHeard ? node.isSuspected() : node.inStateMs() > FIRST_MAX.toMillis());
    }
}
