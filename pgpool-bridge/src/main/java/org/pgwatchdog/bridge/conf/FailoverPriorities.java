package org.pgwatchdog.bridge.conf;

import java.util.List;

/// `backend_failover_priority<N>`: which standby `manage_replication` prefers as the next primary.
final class FailoverPriorities {
    private static final String NAME = "backend_failover_priority";

    static final List<OwnParameter> OWN =
            List.of(
                    Parameter.of(NAME, new Kind.Whole(0, 1000, false), "1")
                            .indexed(Parameter.Index.REQUIRED)
                            .clusterWide());

    private FailoverPriorities() {}

    static int of(ConfigValues values, int backend) {
        return values.whole(NAME + backend);
    }

    /// Warns about priorities that have no effect. A mistyped number would leave a standby eligible for promotion.
    static void judge(ConfigValues values) {
        for (int backend : values.indexes(NAME)) {
            if (!values.flag(ReplicationSettings.MANAGE)) {
                values.warning(
                        NAME + backend, "has no effect, because manage_replication is off", "1");
            } else if (!values.isWritten("backend_hostname" + backend)) {
                values.warning(
                        NAME + backend,
                        "has no effect, because backend_hostname" + backend + " is not set",
                        "the number of a backend");
            }
        }
    }
}
