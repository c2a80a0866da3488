package org.pgwatchdog.replication;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.replication.sql.Sql;
import org.pgwatchdog.session.LoginTarget;
import org.pgwatchdog.session.PoolPassword;
import org.pgwatchdog.session.SessionException;

/// Reads a small file from the data directory of a server on another host, with the privileges that `pg_rewind` needs.
public final class RemoteFile {
    /// A longer file exceeds the limit of a query's result, which is an error.
    private static final int BYTES_MAX = 1 << 20;

    private RemoteFile() {}

    /// The query for the content of the file in hexadecimal. It returns no row if the file does not exist.
    static String query(String name) {
        return "SELECT encode(bytes, 'hex') FROM pg_read_binary_file(%s, 0, %d, true) AS bytes WHERE bytes IS NOT NULL"
                .formatted(Sql.literal(name), BYTES_MAX);
    }

    /// Logs in as `user` and reads the file. Blocks for a few seconds at most.
    ///
    /// @return its bytes as Latin-1 characters; empty if it does not exist
    /// @throws SessionException if the server cannot be reached, or refuses the login or the query
    public static Optional<String> read(
            String host, int port, String user, PoolPassword password, String name)
            throws SessionException {
        LoginTarget login =
                new LoginTarget(
                        host, port, ReplicationPlan.DATABASE, user, password, "pgwatchdog_setup");
        try (Sql sql = new Sql(() -> List.of(login), false)) {
            return sql.ask(query(name)).stream()
                    .findFirst()
                    .map(row -> HexFormat.of().parseHex(row.getFirst()))
                    .map(bytes -> new String(bytes, StandardCharsets.ISO_8859_1));
        }
    }
}
