package org.pgwatchdog.daemon.doctor.host;

import static org.pgwatchdog.daemon.doctor.check.CheckFinding.fail;
import static org.pgwatchdog.daemon.doctor.check.CheckFinding.ok;
import static org.pgwatchdog.daemon.doctor.check.CheckFinding.skipped;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.core.model.LostReason;
import org.pgwatchdog.daemon.doctor.check.Check;
import org.pgwatchdog.daemon.doctor.check.CheckFinding;

/// `heartbeats`: the running daemon hears those of all nodes that it is connected to. Firewalls often let TCP through alone.
final class HeartbeatsCheck {
    /// A node that has just joined may not have sent any.
    private static final Duration FIRST_MAX = Duration.ofSeconds(15);

    private HeartbeatsCheck() {}

    static Check of(WatchdogSettings settings, DaemonStatus daemon) {
        return Check.when(
                settings.lifecheck().method() == WatchdogSettings.LifecheckMethod.HEARTBEAT
                        && !settings.heartbeat().destinations().isEmpty(),
                "no heartbeats are exchanged",
                "heartbeats",
                _ -> findings(settings.heartbeat().port(), daemon.status()));
    }

    /// @param known the status of the running daemon
    static List<CheckFinding> findings(int port, Optional<JsonObject> known) {
        if (known.isEmpty()) {
            return skipped("needs the running daemon, which hears them").alone();
        }
        int local = known.get().getAsJsonObject("local").get("id").getAsInt();
        List<CheckFinding> found = new ArrayList<>();
        for (JsonElement element : known.get().getAsJsonArray("nodes")) {
            JsonObject node = element.getAsJsonObject();
            int id = node.get("id").getAsInt();
            if (id != local && isSilent(node)) {
                found.add(
                        fail(
                                "node " + id + " is connected, but no heartbeat comes from it",
                                "compare wd_authkey on both; if it is the same, open UDP "
                                        + port
                                        + " in this host's firewall (firewall-cmd --permanent --add-port="
                                        + port
                                        + "/udp, then --reload), and on the way from there"));
            }
        }
        return found.isEmpty()
                ? ok("UDP " + port + ": they come from all nodes that are connected").alone()
                : found;
    }

    private static boolean isSilent(JsonObject node) {
        if (DaemonStatus.text(node, "lostReason").equals(LostReason.LIFECHECK.label())) {
            return DaemonStatus.text(node, "reachable").equals("true");
        }
        boolean joined =
                DaemonStatus.text(node, "state").equals("STANDBY")
                        || DaemonStatus.text(node, "role").equals("active");
        JsonElement suspicion = node.get("suspicion");
        boolean everHeard = suspicion != null && suspicion.isJsonObject();
        String inState = DaemonStatus.text(node, "inStateMs");
        return joined
                && (everHeard
                        ? suspicion.getAsJsonObject().get("suspected").getAsBoolean()
                        : !inState.isEmpty() && Long.parseLong(inState) > FIRST_MAX.toMillis());
    }
}
