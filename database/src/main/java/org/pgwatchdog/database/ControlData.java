package org.pgwatchdog.database;

import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The part of `pg_control` whose layout depends on the version of PostgreSQL, as `pg_controldata` prints it.
///
/// @param position the latest point that the data files are known to have reached
/// @param limits the values that a hot standby must at least have to replay its WAL, by the names of the parameters
record ControlData(WalPosition position, Map<String, Long> limits) {
    private static final Map<String, String> PARAMETERS =
            Map.of(
                    "max_connections", "max_connections",
                    "max_worker_processes", "max_worker_processes",
                    "max_wal_senders", "max_wal_senders",
                    "max_prepared_xacts", "max_prepared_transactions",
                    "max_locks_per_xact", "max_locks_per_transaction");

    private static final Pattern SETTING =
            Pattern.compile("^(\\w+) setting: *([0-9]{1,18})$", Pattern.MULTILINE);

    /// Reads the output of `pg_controldata` in English.
    static ControlData parse(String text) throws IOException {
        Map<String, Long> limits = new TreeMap<>();
        Matcher line = SETTING.matcher(text);
        while (line.find()) {
            String name = PARAMETERS.get(line.group(1));
            if (name != null) {
                limits.put(name, Long.parseLong(line.group(2)));
            }
        }
        return new ControlData(WalPosition.ofControlData(text), limits);
    }
}
