package org.pgwatchdog.itest.workload;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.net.Command;
import org.pgwatchdog.itest.systemd.SystemdHost;

/// Checks that the servers of a cluster have equal and intact copies of a database.
public final class Copies {
    private static final Duration REPLAY = Duration.ofMinutes(2);

    /// The name, the number of rows and a checksum of each table in some schemas.
    private static final String CONTENTS =
            """
            SELECT tablename, xpath('//sum/text()', query_to_xml(format(
                'SELECT count(*) || '' rows '' || coalesce(md5(string_agg(md5(t::text), '''' ORDER BY md5(t::text))), '''') AS sum FROM %%I.%%I t',
                schemaname, tablename), false, true, ''))
            FROM pg_tables WHERE schemaname = ANY ('{%s}') ORDER BY schemaname, 1
            """;

    /// The commit makes the primary send all WAL before it.
    private static final String PREPARE =
            "CREATE EXTENSION IF NOT EXISTS amcheck; SELECT pg_logical_emit_message(true, '', '')";

    private Copies() {}

    /// Waits until the standbys have replayed the primary's WAL. It then compares the tables of the schemas, which no client may change meanwhile,
    /// and runs `pg_amcheck` on the whole database of each server.
    ///
    /// @return one description for each server that differs from the primary or is damaged
    public static List<String> defects(
            SystemdHost primary, List<SystemdHost> standbys, String database, String... schemas) {
        Server original = new Server(primary, database);
        original.query(PREPARE);
        String end = original.query("SELECT pg_current_wal_flush_lsn()");
        String query = CONTENTS.formatted(String.join(",", schemas));
        String expected = original.query(query);
        if (expected.isEmpty()) {
            throw new IllegalArgumentException("no tables in " + List.of(schemas));
        }
        List<String> defects = new ArrayList<>();
        // This option needs locks that a standby cannot take.
        damage(original, "--parent-check").ifPresent(found -> defects.add(primary + ": " + found));
        for (SystemdHost host : standbys) {
            Server standby = new Server(host, database);
            awaitReplay(standby, end);
            Command contents = standby.run("psql", "-XAtq", "-c", query);
            Optional<String> difference =
                    Optional.of(contents.output().strip() + contents.errors())
                            .filter(found -> !found.equals(expected))
                            .map(found -> "it has\n" + found + "\ninstead of\n" + expected);
            String found =
                    Stream.of(difference, damage(standby))
                            .flatMap(Optional::stream)
                            .collect(Collectors.joining("\n"));
            if (!found.isEmpty()) {
                defects.add(host + ": " + found);
            }
        }
        return defects;
    }

    private static void awaitReplay(Server standby, String lsn) {
        String query = "SELECT pg_last_wal_replay_lsn() >= '" + lsn + "'";
        Await.until(
                "the replay up to " + lsn + " by " + standby.host(),
                REPLAY,
                () ->
                        Optional.of(standby.run("psql", "-XAtq", "-c", query))
                                .filter(answer -> !answer.output().equals("t\n"))
                                .map(answer -> answer.output() + answer.errors()));
    }

    private static Optional<String> damage(Server server, String... options) {
        String[] all =
                Stream.concat(Stream.of("--heapallindexed"), Stream.of(options))
                        .toArray(String[]::new);
        Command check = server.run("pg_amcheck", all);
        return check.succeeded()
                ? Optional.empty()
                : Optional.of(
                        "pg_amcheck has exited with "
                                + check.exit()
                                + "\n"
                                + check.output()
                                + check.errors());
    }
}
