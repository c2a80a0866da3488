package org.pgwatchdog.tools.access;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.replication.hba.HbaFile;
import org.pgwatchdog.replication.hba.HbaFile.Dialect;
import org.pgwatchdog.replication.hba.HbaRule;
import org.pgwatchdog.replication.hba.HbaView;

/// Who can log in to a PostgreSQL server of this host.
///
/// @param rules those of its pg_hba.conf
/// @param hasTls whether `ssl` is on
/// @param superusers those that can log in, except the roles of pgwatchdog
/// @param hasContent whether it has databases, tables or ordinary users of its own
/// @param md5Users the users whose password is stored as an MD5 hash
public record ServerAccess(
        List<HbaRule> rules,
        boolean hasTls,
        List<String> superusers,
        boolean hasContent,
        List<String> md5Users) {
    /// Names are sent in hexadecimal, because they can contain any character.
    private static final String FACTS =
            """
            SET search_path = pg_catalog; SET role = none;
            SELECT 'file', current_setting('hba_file')
            UNION ALL SELECT 'tls', current_setting('ssl')
            UNION ALL SELECT 'error', place || ': ' || error FROM %s
            UNION ALL (SELECT 'superuser', encode(convert_to(rolname, getdatabaseencoding()), 'hex') FROM pg_roles
              WHERE rolsuper AND rolcanlogin AND rolname !~ '^pgwatchdog($|_check_)' ORDER BY rolname)
            UNION ALL (SELECT 'md5', encode(convert_to(rolname, getdatabaseencoding()), 'hex') FROM pg_authid
                       WHERE rolcanlogin AND rolpassword LIKE 'md5%%' ORDER BY rolname)
            UNION ALL SELECT 'content', 'on' WHERE EXISTS (SELECT FROM pg_stat_user_tables)
              OR EXISTS (SELECT FROM pg_database WHERE datname NOT IN ('postgres', 'template0', 'template1'))
              OR EXISTS (SELECT FROM pg_roles WHERE rolcanlogin AND NOT rolsuper AND rolname !~ '^pgwatchdog($|_check_)');
            """
                    .formatted(HbaView.FIRST_ERROR);

    /// Asks the server, and reads its files. The process must have the privileges of the server's owner, because the server
    /// names those files.
    ///
    /// @throws IOException also if PostgreSQL would not accept its pg_hba.conf, because other rules are then in effect
    public static ServerAccess of(LocalServer server) throws IOException {
        List<List<String>> rows = server.askAsOwner(FACTS);
        Path file =
                values(rows, "file").stream()
                        .map(Path::of)
                        .findFirst()
                        .orElseThrow(() -> new IOException("PostgreSQL has returned no result"));
        List<HbaRule> rules =
                HbaFile.read(Dialect.ofPostgres(server.data().version()), file).rulesOrThrow();
        List<String> errors = values(rows, "error");
        if (!errors.isEmpty()) {
            throw new IOException(file + " has an error in " + errors.getFirst());
        }
        return new ServerAccess(
                rules,
                values(rows, "tls").contains("on"),
                names(rows, "superuser"),
                values(rows, "content").contains("on"),
                names(rows, "md5"));
    }

    private static List<String> names(List<List<String>> rows, String key) {
        return values(rows, key).stream()
                .map(hex -> new String(HexFormat.of().parseHex(hex), StandardCharsets.ISO_8859_1))
                .toList();
    }

    private static List<String> values(List<List<String>> rows, String key) {
        return rows.stream()
                .filter(row -> row.size() == 2 && row.getFirst().equals(key))
                .map(List::getLast)
                .toList();
    }

    /// Whether the server has something to protect, or an operator has decided which remote clients may log in.
    public boolean isInUse() {
        return hasContent
                || rules.stream()
                        .filter(rule -> !rule.comment().startsWith("pgwatchdog: "))
                        .anyMatch(rule ->
                                !rule.isLocal()
                                        && !rule.address().isLoopback()
                                        && rule.isForSessions());
    }

    /// Whether a rule admits clients of other hosts than those of the cluster.
    public boolean admitsRemoteClients() {
        return clientRules().stream().anyMatch(HbaRule::admitsRemoteClients);
    }

    /// The rules that can match a client. Those for the cluster's hosts are left out.
    List<HbaRule> clientRules() {
        return rules.stream()
                .filter(rule -> rule.isForSessions() && !rule.isForClusterHost())
                .filter(rule -> hasTls || !rule.type().equals("hostssl"))
                .toList();
    }
}
