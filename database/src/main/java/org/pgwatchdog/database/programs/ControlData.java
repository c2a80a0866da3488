package org.pgwatchdog.database.programs;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pgwatchdog.database.DataDirectory;
import org.pgwatchdog.database.WalPosition;

/// The part of `pg_control` whose layout depends on the version of PostgreSQL.
///
/// @param position the latest point that the data files are known to have reached
/// @param limits the values that a hot standby must at least have to replay its WAL, by the names of the parameters
public record ControlData(WalPosition position, Map<String, Long> limits) {
    private static final Map<String, String> PARAMETERS =
            Map.of(
                    "max_connections", "max_connections",
                    "max_worker_processes", "max_worker_processes",
                    "max_wal_senders", "max_wal_senders",
                    "max_prepared_xacts", "max_prepared_transactions",
                    "max_locks_per_xact", "max_locks_per_transaction");

    private static final Pattern SETTING =
            Pattern.compile("^(\\w+) setting: *([0-9]{1,18})$", Pattern.MULTILINE);

    /// The last value of `PG_CONTROL_VERSION` for which the offsets below hold: that of PostgreSQL 18.
    private static final int LAYOUT_MAX = 1800;

    private static final int LAYOUT = 8;
    private static final int MIN_RECOVERY_POINT = 136;
    private static final int MIN_RECOVERY_TIMELINE = 144;
    private static final int MAX_CONNECTIONS = 180;

    /// The parameters in the order in which they follow each other in the file.
    private static final List<String> ORDER =
            List.of(
                    "max_connections",
                    "max_worker_processes",
                    "max_wal_senders",
                    "max_prepared_transactions",
                    "max_locks_per_transaction");

    /// Reads the file itself if its layout is known. That is faster, and a minimal installation has no `pg_controldata`.
    public static ControlData of(DataDirectory data) throws IOException {
        WalPosition checkpoint = data.control().checkpoint();
        ByteBuffer file =
                ByteBuffer.wrap(Files.readAllBytes(data.path().resolve("global/pg_control")))
                        .order(ByteOrder.nativeOrder());
        if (file.limit() < MAX_CONNECTIONS + ORDER.size() * Integer.BYTES
                || file.getInt(LAYOUT) > LAYOUT_MAX) {
            return parse(PostgresPrograms.of(data).printControlData());
        }
        Map<String, Long> limits = new TreeMap<>();
        for (String name : ORDER) {
            limits.put(
                    name,
                    (long) file.getInt(MAX_CONNECTIONS + ORDER.indexOf(name) * Integer.BYTES));
        }
        WalPosition recovery =
                new WalPosition(
                        file.getInt(MIN_RECOVERY_TIMELINE), file.getLong(MIN_RECOVERY_POINT));
        return new ControlData(checkpoint.compareTo(recovery) > 0 ? checkpoint : recovery, limits);
    }

    /// Reads the output of `pg_controldata` in English.
    public static ControlData parse(String text) throws IOException {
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
