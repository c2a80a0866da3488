package org.pgwatchdog.replication;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.replication.Prerequisites.Lack;
import org.pgwatchdog.replication.Prerequisites.Place;
import org.pgwatchdog.replication.sql.Sql;
import org.pgwatchdog.session.SessionSettings;

/// The statements that make a role independent of the privileges of `PUBLIC` and of the defaults for applications, which an
/// operator may change at any time. The role need not exist yet. Blocks.
record RolePrivileges(LocalServer server, String role) {
    // PUBLIC has all of these privileges by default. Each object must be the same in all supported
    // versions, because pg_upgrade carries the grants over.
    private static final List<String> CHECK_FUNCTIONS =
            List.of(
                    "pg_is_in_recovery()",
                    "pg_current_wal_lsn()",
                    "pg_last_wal_receive_lsn()",
                    "pg_last_wal_replay_lsn()",
                    "pg_walfile_name(pg_lsn)",
                    "pg_control_checkpoint()",
                    "current_setting(text)",
                    "version()");
    private static final List<String> CHECK_VIEWS =
            List.of("pg_stat_replication", "pg_stat_wal_receiver");
    private static final List<String> REPLICATION_FUNCTIONS =
            List.of(
                    "pg_current_wal_flush_lsn()",
                    "pg_current_wal_insert_lsn()",
                    "pg_control_system()",
                    "pg_control_recovery()",
                    "pg_tablespace_location(oid)",
                    "set_config(text, text, boolean)");
    private static final List<String> REPLICATION_VIEWS =
            List.of(
                    "pg_settings",
                    "pg_stat_activity",
                    "pg_replication_slots",
                    "pg_tablespace",
                    "pg_database",
                    "pg_roles",
                    "pg_db_role_setting");

    /// What `replication_user` lacks.
    List<Lack> ofReplication() throws IOException {
        List<Lack> lacks = new ArrayList<>(connect(List.of(ReplicationPlan.DATABASE)));
        lacks.addAll(read(CHECK_FUNCTIONS, CHECK_VIEWS));
        lacks.addAll(read(REPLICATION_FUNCTIONS, REPLICATION_VIEWS));
        return lacks;
    }

    /// What a role lacks with which Pgpool-II checks the servers. Pgpool-II overrides no parameter in these sessions.
    ///
    /// @param version as in `server_version_num`
    List<Lack> ofChecks(List<String> databases, int version) throws IOException {
        List<Lack> lacks = new ArrayList<>(connect(databases));
        lacks.addAll(read(CHECK_FUNCTIONS, CHECK_VIEWS));
        List<String> present =
                column(
                        "SELECT split_part(unnest(rolconfig), '=', 1) FROM pg_roles WHERE rolname = "
                                + Sql.literal(role));
        SessionSettings.CHECK
                .parameters(version)
                .forEach((name, value) -> {
                    if (!present.contains(name)) {
                        lacks.add(
                                new Lack(
                                        Place.ROLE,
                                        "ALTER ROLE %s SET %s = '%s';"
                                                .formatted(
                                                        Prerequisites.identifier(role),
                                                        name,
                                                        value),
                                        "for the checks of Pgpool-II"));
                    }
                });
        return lacks;
    }

    private List<Lack> connect(List<String> databases) throws IOException {
        return grant(
                "CONNECT",
                "DATABASE",
                databases,
                "SELECT quote_ident(name), datacl FROM pg_database WHERE datname = name");
    }

    private List<Lack> read(List<String> functions, List<String> views) throws IOException {
        List<Lack> lacks =
                new ArrayList<>(
                        grant(
                                "EXECUTE",
                                "FUNCTION",
                                functions,
                                "SELECT name, proacl FROM pg_proc WHERE oid = to_regprocedure(name)"));
        lacks.addAll(
                grant(
                        "SELECT",
                        "TABLE",
                        views,
                        "SELECT name, relacl FROM pg_class WHERE oid = to_regclass(name)"));
        return lacks;
    }

    /// One statement for the objects on which the role itself has not been granted the privilege.
    ///
    /// @param lookup a query for the SQL name and the access control list of the object `name`
    private List<Lack> grant(String privilege, String kind, List<String> names, String lookup)
            throws IOException {
        List<String> missing =
                column(
                        """
                        SELECT DISTINCT label FROM unnest(ARRAY[%s]::text[]) name, LATERAL (%s) found (label, acl) WHERE NOT EXISTS
                          (SELECT FROM aclexplode(acl) JOIN pg_roles r ON r.oid = grantee WHERE rolname = %s AND privilege_type = '%s') ORDER BY 1\
                        """
                                .formatted(
                                        names.stream()
                                                .map(Sql::literal)
                                                .collect(Collectors.joining(", ")),
                                        lookup,
                                        Sql.literal(role),
                                        privilege));
        String statement =
                "GRANT %s ON %s %s TO %s;"
                        .formatted(
                                privilege,
                                kind,
                                String.join(", ", missing),
                                Prerequisites.identifier(role));
        return missing.isEmpty()
                ? List.of()
                : List.of(new Lack(Place.ROLE, statement, "in case it is revoked from PUBLIC"));
    }

    /// The rows are marked, because the output of `psql` can also contain warnings from the login.
    private List<String> column(String query) throws IOException {
        return Sql.askAsOwner(server, "SELECT 'row', * FROM (" + query + ") result").stream()
                .filter(row -> row.size() == 2 && row.getFirst().equals("row"))
                .map(List::getLast)
                .toList();
    }
}
