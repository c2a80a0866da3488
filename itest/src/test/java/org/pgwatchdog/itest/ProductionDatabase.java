package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.net.Command;
import org.pgwatchdog.itest.systemd.SystemdHost;

/// Gives Debian's PostgreSQL on several hosts what production databases have: a shared WAL archive, a tablespace, files of
/// each host in the data directory, long transactions and slow checkpoints.
final class ProductionDatabase implements AutoCloseable {
    static final String UNIT = "postgresql@15-main";
    static final String DATA = "/var/lib/postgresql/15/main";

    /// The directory of the tablespace `fast`.
    static final String TABLESPACE = "/srv/tablespace";

    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final String CONFIGURATION = "/etc/postgresql/15/main/conf.d/";

    /// `archive_command` hangs on a host while this file exists there.
    private static final String OUTAGE = "/srv/archive-outage";

    private static final Pattern SWITCH_POINT = Pattern.compile("(?m)^(\\d+)\\s+0/([0-9A-F]+)");
    private static final int SEGMENT_BYTES = 16 << 20;

    /// All hosts have this directory mounted as `/srv/archive`.
    private final Path archive = Path.of("target", "new-cluster-archive");

    private final List<SystemdHost> machines;
    private final Map<Integer, String> hostFiles = new HashMap<>();

    /// Creates and starts a separate database cluster on each host, as the package does. Only the first has a tablespace.
    ProductionDatabase(List<SystemdHost> machines) throws IOException {
        this.machines = List.copyOf(machines);
        close();
        Files.createDirectories(archive);
        for (int id = 0; id < machines.size(); id++) {
            create(id);
        }
        useArchive(0);
        sql(0, "CREATE TABLESPACE fast LOCATION '" + TABLESPACE + "'");
    }

    /// Creates the table for the transactions. If it existed before `setup`, the server would keep its restrictions of clients.
    void createTable() {
        sql(0, "CREATE TABLE stock TABLESPACE fast AS SELECT generate_series(1, 100000) AS n");
    }

    private void create(int id) {
        sh(
                id,
                """
                pg_dropcluster 15 main || :; pg_createcluster 15 main -- --no-sync
                install -d -o postgres -g postgres -m 700 %s /srv/archive
                mount --bind /checkout/itest/%s /srv/archive; chown postgres /srv/archive
                """
                        .formatted(TABLESPACE, archive));
        machines.get(id)
                .write(
                        CONFIGURATION + "production.conf",
                        "archive_mode = on\ninclude_dir '" + DATA + "/conf.d'\n");
        installHostFiles(id);
        sh(id, "systemctl daemon-reload; systemctl start postgresql");
    }

    /// Puts a new TLS key, its certificate and an included configuration file into the data directory.
    void installHostFiles(int id) {
        sh(
                id,
                """
                cd %s; mkdir -p conf.d; rm -f server.key server.crt conf.d/*
                openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=pg%2$d \\
                    -keyout server.key -out server.crt
                printf '%%s\\n' "syslog_ident = 'pg%2$d'" "ssl = on" \\
                    "ssl_key_file = 'server.key'" "ssl_cert_file = 'server.crt'" >conf.d/pg%2$d.conf
                chown -R postgres: server.key server.crt conf.d; chmod 400 server.key
                """
                        .formatted(DATA, id + 1));
        hostFiles.put(id, describeHostFiles(id));
    }

    private String describeHostFiles(int id) {
        return sh(
                id,
                "cd "
                        + DATA
                        + "; set -- server.* conf.d/*; stat -c '%n %a %U' \"$@\"; sha256sum \"$@\"");
    }

    void assertHostFilesAreUnchanged() {
        hostFiles.forEach((id, before) ->
                assertThat(describeHostFiles(id)).as("files of host %d", id).isEqualTo(before));
    }

    /// Sets `archive_command` and `restore_command`. The host must have the primary's database cluster by now.
    void useArchive(int id) {
        machines.get(id)
                .write(
                        CONFIGURATION + "archive.conf",
                        "archive_command = 'while [ -e "
                                + OUTAGE
                                + " ]; do sleep 1; done; test ! -f /srv/archive/%f"
                                + " && cp %p /srv/archive/part.$$ && mv /srv/archive/part.$$ /srv/archive/%f'\n"
                                + "restore_command = 'cp /srv/archive/%f %p'\n");
        sql(id, "SELECT pg_reload_conf()");
    }

    void setArchiveHangs(int id, boolean hangs) {
        sh(id, (hangs ? "touch " : "rm ") + OUTAGE);
    }

    /// Leaves the primary with an open transaction of 100 subtransactions, and in the middle of a spread checkpoint.
    void makeBusy(int primary) {
        inBackground(
                primary,
                """
                DO $$ BEGIN
                    FOR i IN 1..100 LOOP
                        BEGIN INSERT INTO stock VALUES (-i); EXCEPTION WHEN unique_violation THEN NULL; END;
                    END LOOP;
                    PERFORM pg_sleep(600);
                END $$\
                """);
        awaitWaitEvent(primary, "PgSleep");
        // The next recovery starts at a checkpoint that has the open transaction.
        sql(primary, "CHECKPOINT");
        // Any immediate checkpoint ends a spread one, which then has to be started again.
        Await.untilTrue(
                "a spread checkpoint",
                LIMIT,
                () -> {
                    if (!hasSession(primary, "query LIKE 'SELECT pg_backup_start%'")) {
                        sql(primary, "UPDATE stock SET n = n WHERE n % 100 = 0");
                        inBackground(primary, "SELECT pg_backup_start('spread', fast => false)");
                    }
                    return hasSession(primary, "wait_event = 'CheckpointWriteDelay'");
                });
    }

    private void inBackground(int id, String statement) {
        machines.get(id).write("/srv/background.sql", statement);
        sh(id, "setsid -f runuser -u postgres -- psql -X </srv/background.sql >/dev/null 2>&1");
    }

    private void awaitWaitEvent(int id, String event) {
        Await.untilTrue(event, LIMIT, () -> hasSession(id, "wait_event = '" + event + "'"));
    }

    private boolean hasSession(int id, String condition) {
        return !sql(id, "SELECT count(*) FROM pg_stat_activity WHERE " + condition).equals("0");
    }

    /// Waits until the archive has every file that a recovery from the first segment to the present would need.
    void awaitArchiveWithoutGap(int primary) {
        sql(primary, "SELECT pg_logical_emit_message(false, '', '')");
        String last = sql(primary, "SELECT pg_walfile_name(pg_switch_wal())");
        Await.until(
                "a WAL archive without a gap",
                LIMIT,
                () ->
                        Optional.of(
                                        filesUpTo(last).stream()
                                                .filter(name ->
                                                        !Files.exists(archive.resolve(name)))
                                                .toList())
                                .filter(missing -> !missing.isEmpty())
                                .map(missing -> "it lacks " + missing));
    }

    /// Recovery reads the segment in which a timeline begins from that timeline. The test writes less than 4 GB of WAL.
    private List<String> filesUpTo(String last) {
        long newest = Long.parseLong(last.substring(0, 8), 16);
        List<String> names = new ArrayList<>();
        long segment = 1;
        for (MatchResult ancestor : SWITCH_POINT.matcher(history(newest)).results().toList()) {
            long timeline = Long.parseLong(ancestor.group(1));
            long end = Long.parseLong(ancestor.group(2), 16) / SEGMENT_BYTES;
            names.addAll(files(timeline, segment, end));
            segment = end;
        }
        names.addAll(files(newest, segment, Long.parseLong(last.substring(16), 16) + 1));
        return names;
    }

    private static List<String> files(long timeline, long first, long end) {
        List<String> names = new ArrayList<>();
        if (timeline > 1) {
            names.add("%08X.history".formatted(timeline));
        }
        for (long segment = first; segment < end; segment++) {
            names.add("%08X%016X".formatted(timeline, segment));
        }
        return names;
    }

    private String history(long timeline) {
        Path file = archive.resolve("%08X.history".formatted(timeline));
        try {
            return Files.exists(file) ? Files.readString(file) : "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String sql(int id, String statement) {
        return machines.get(id)
                .runAs("postgres", "psql", "-XAtc", statement)
                .orThrow()
                .output()
                .strip();
    }

    private String sh(int id, String script) {
        return machines.get(id).run(LIMIT, "sh", "-ec", script).orThrow().output();
    }

    /// Removes the archive.
    @Override
    public void close() {
        Command.run(LIMIT, List.of("rm", "-rf", archive.toString())).orThrow();
    }
}
