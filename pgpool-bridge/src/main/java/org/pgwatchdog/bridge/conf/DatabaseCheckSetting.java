package org.pgwatchdog.bridge.conf;

import java.util.List;
import java.util.Optional;

/// The parameter `database_check_listen`: where load balancers ask for the role of this host's PostgreSQL server.
final class DatabaseCheckSetting {
    private static final String NAME = "database_check_listen";

    static final List<OwnParameter> OWN =
            List.of(
                    Parameter.shaped(NAME, Validators::isEndpoint, "host:port, or '' for off")
                            .perHost());

    private DatabaseCheckSetting() {}

    /// Empty without `manage_replication`.
    static Optional<Endpoint> of(ConfigValues values) {
        return values.optional(NAME)
                .flatMap(Validators::endpoint)
                .filter(_ -> values.flag(ReplicationSettings.MANAGE));
    }

    static void judge(ConfigValues values) {
        if (values.optional(NAME).isPresent() && !values.flag(ReplicationSettings.MANAGE)) {
            values.warning(NAME, "has no effect, because manage_replication is off", "''");
        }
    }
}
