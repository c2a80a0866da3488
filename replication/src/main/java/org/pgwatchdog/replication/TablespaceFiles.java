package org.pgwatchdog.replication;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.replication.fitness.FindingKind;
import org.pgwatchdog.replication.parameters.ServerProfile.Source;
import org.pgwatchdog.replication.rules.HostFinding;
import org.pgwatchdog.replication.sql.Sql;
import org.pgwatchdog.session.SessionException;

/// Finds a standby that runs without the volume of a tablespace. PostgreSQL does not notice that, and its replay creates the directories
/// and the changed files anew, so the check looks for the files that the standby's own catalogs name. Blocks, with a limit.
///
/// @param data the data directory of `own`, which is on this host
/// @param primary what it lacks too does not count, because no base backup would bring it
record TablespaceFiles(
        ReplicationPlan plan, ReplicationPlan.Member own, Path data, Source primary) {
    /// After this time, no further database is examined.
    private static final Duration LIMIT = Duration.ofSeconds(3);

    /// The oldest files of each tablespace other than `pg_default` and `pg_global`. Unlogged relations have none on a standby.
    private static final String FILES =
            """
            SELECT pg_relation_filepath(oid) FROM (
              SELECT oid, row_number() OVER (PARTITION BY reltablespace ORDER BY relfilenode) AS place FROM pg_class
              WHERE relpersistence = 'p' AND relfilenode <> 0 AND coalesce(nullif(reltablespace, 0),
                (SELECT dattablespace FROM pg_database WHERE datname = current_database())) NOT IN (1663, 1664)) AS stored
            WHERE place <= 100 AND pg_relation_filepath(oid) IS NOT NULL\
            """;

    /// A database whose default tablespace is missing accepts no connections, so its directory is examined instead.
    private static final String DATABASES =
            "SELECT dattablespace, oid FROM pg_database WHERE dattablespace <> 1663 AND datconnlimit <> -2";

    Optional<HostFinding> check(List<String> databases) throws IOException {
        var mark = new MissingFilesMark(data);
        Optional<String> missing = mark.read();
        if (missing.isEmpty()) {
            missing = find(databases);
            missing.ifPresent(mark::set);
        }
        int backend = own.backend();
        return missing.map(file ->
                FindingKind.SERVER_CANNOT_SERVE.onBackend(
                        backend,
                        "backend "
                                + backend
                                + " lacks "
                                + file
                                + " in a tablespace or has missed changes to it, so it may have started without that volume",
                        "stop that server and mount the volume; its files are out of date, so then run: pgwatchdog database copy "
                                + backend));
    }

    private Optional<String> find(List<String> databases) throws IOException {
        try (Stream<Path> links = Files.list(data.resolve("pg_tblspc"))) {
            if (links.findAny().isEmpty()) {
                return Optional.empty();
            }
        }
        var time = new TimeLimit(LIMIT);
        return firstMissing(
                        ReplicationPlan.DATABASE,
                        DATABASES,
                        row ->
                                !hasDirectory(row.getFirst(), row.getLast())
                                        && primaryHasDirectory(row.getFirst(), row.getLast()))
                .map(row -> "the database with OID " + row.getLast())
                .or(() ->
                        databases.stream()
                                .takeWhile(_ -> !time.spent())
                                .flatMap(name -> missingIn(name).stream())
                                .findFirst());
    }

    private boolean primaryHasDirectory(String tablespace, String database) {
        return primaryHas(
                "SELECT 1, 1 FROM pg_ls_dir(%1$s, true, false) version WHERE (pg_stat_file(concat_ws('/', %1$s, version, %2$s, 'PG_VERSION'), true)).size IS NOT NULL"
                        .formatted(Sql.literal("pg_tblspc/" + tablespace), Sql.literal(database)));
    }

    private boolean primaryHas(String query) {
        try {
            return !primary.ask(query).isEmpty();
        } catch (IOException _) {
            return true;
        }
    }

    private boolean hasDirectory(String tablespace, String database) {
        try (Stream<Path> versions = Files.list(data.resolve("pg_tblspc").resolve(tablespace))) {
            return versions.anyMatch(
                    version -> Files.exists(version.resolve(database).resolve("PG_VERSION")));
        } catch (IOException e) {
            return !(e instanceof NoSuchFileException);
        }
    }

    private Optional<String> missingIn(String database) {
        return firstMissing(
                        database,
                        FILES,
                        row ->
                                Files.notExists(data.resolve(row.getFirst()))
                                        && primaryHas(
                                                "SELECT 1, 1 WHERE (pg_stat_file(%s, true)).size IS NOT NULL"
                                                        .formatted(Sql.literal(row.getFirst()))))
                .map(row -> "the file " + row.getFirst() + " of the database " + database);
    }

    /// The catalog is read again, because the replay may have dropped the object meanwhile.
    private Optional<List<String>> firstMissing(
            String database, String query, Predicate<List<String>> isMissing) {
        try (Sql session = PrimaryComparison.session(plan, own, database)) {
            List<List<String>> missing = session.ask(query).stream().filter(isMissing).toList();
            return missing.isEmpty()
                    ? Optional.empty()
                    : session.ask(query).stream().filter(missing::contains).findFirst();
        } catch (SessionException _) {
            return Optional.empty(); // Other checks report failed logins.
        }
    }
}
