package org.pgwatchdog.bridge.conf;

import java.util.List;

/// The parameters for rebuilding a standby.
final class RebuildSettings {
    static final String COMMAND = "replication_rebuild_command";
    private static final String MAX_RATE = "replication_copy_max_rate";

    /// The range of `pg_basebackup --max-rate`.
    private static final long RATE_MIN = 32L << 10;

    private static final long RATE_MAX = 1L << 30;

    static final List<OwnParameter> OWN =
            List.of(Parameter.bytes(MAX_RATE, 0).perHost(), Parameter.text(COMMAND, "").perHost());

    private RebuildSettings() {}

    static long maxRate(ConfigValues values) {
        return Long.parseLong(values.text(MAX_RATE));
    }

    static void judge(ConfigValues values) {
        long rate = maxRate(values);
        if (rate != 0 && (rate < RATE_MIN || rate > RATE_MAX)) {
            values.problem(
                    MAX_RATE,
                    "is outside the range that pg_basebackup accepts",
                    "32kB to 1GB, or 0 for no limit");
        }
    }
}
