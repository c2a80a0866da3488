package org.pgwatchdog.bridge.conf;

import java.util.List;
import java.util.Optional;

/// The parameter `bridge_primary_only`: whether the local Pgpool-II has only the primary attached.
final class PrimaryOnlySetting {
    private static final String NAME = "bridge_primary_only";

    static final List<OwnParameter> OWN = List.of(Parameter.flag(NAME, false).clusterWide());

    private PrimaryOnlySetting() {}

    /// False if the parameter is on, but has no effect.
    static boolean of(ConfigValues values, BridgeSettings bridge) {
        return values.flag(NAME) && obstacle(values, bridge).isEmpty();
    }

    static void judge(ConfigValues values, BridgeSettings bridge) {
        if (values.flag(NAME)) {
            obstacle(values, bridge)
                    .ifPresent(why -> values.warning(NAME, "has no effect, because " + why, "off"));
        }
    }

    private static Optional<String> obstacle(ConfigValues values, BridgeSettings bridge) {
        if (!values.flag(ReplicationSettings.MANAGE)) {
            return Optional.of("manage_replication is off");
        }
        if (bridge.mode() != BridgeSettings.Mode.MANAGED) {
            return Optional.of("bridge_mode is not 'managed'");
        }
        if (values.flag("load_balance_mode")) {
            return Optional.of("load_balance_mode is on");
        }
        // A Pgpool-II without a backend answers no query, so its node would count as lost.
        return values.text("wd_lifecheck_method").equals("query")
                ? Optional.of("wd_lifecheck_method is 'query'")
                : Optional.empty();
    }
}
