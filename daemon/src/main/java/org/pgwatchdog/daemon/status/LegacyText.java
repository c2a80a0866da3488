package org.pgwatchdog.daemon.status;

import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.WatchdogState;
import org.pgwatchdog.daemon.json.JsonOut;

/// The JSON of the status members that exist only for clusters of Pgpool-II 3.3 and 3.4.
final class LegacyText {
    private LegacyText() {}

    static JsonOut of(ClusterSnapshot.LegacyStanding standing) {
        return new JsonOut()
                .put("phase", standing.phase())
                .put("why", standing.why())
                .put("lockHolder", standing.lockHolder())
                .put("interlocking", standing.interlocking())
                .put("recovery", standing.recovery());
    }

    /// The status word that `pcp_watchdog_info` of 3.3 and 3.4 uses.
    static String statusOf(WatchdogState state) {
        return switch (state) {
            case LEADER -> "MASTER";
            case STANDBY,
                    STANDING_FOR_LEADER,
                    PARTICIPATING_IN_ELECTION,
                    INITIALIZING,
                    JOINING,
                    LOADING ->
                    "NORMAL";
            case DEAD, ADD_MESSAGE_SENT -> "INIT";
            case LOST, SHUTDOWN, IN_NETWORK_TROUBLE, NETWORK_ISOLATION -> "DOWN";
        };
    }
}
