package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.pgwatchdog.database.Upstream;
import org.pgwatchdog.replication.rules.Trouble;

/// New base backups of a real primary with synchronous replication.
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class BaseBackupTest {
    private static final String WAITING =
            "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep'";

    @Test
    void backupConfirmsNoCommitLosesNoneAndKeepsTheHostsFiles() throws Exception {
        try (Trio trio = new Trio().form()) {
            trio.paused = true;
            trio.sh("echo local replication all trust >>d0/pg_hba.conf");
            trio.sql(0, "ALTER SYSTEM SET synchronous_standby_names = 'ANY 1 (*)'");
            trio.sql(0, "SELECT pg_reload_conf()");
            for (int id = 0; id < 3; id++) {
                HostFileSamples.create(trio, id);
                HostFileSamples.isolate(trio, id);
            }
            String first = HostFileSamples.describe(trio, 1);
            String second = HostFileSamples.describe(trio, 2);
            trio.stop(2, "fast");

            // Only the old files of standby 1 have this commit.
            copy(trio, 1, () -> commit(trio, 1));
            startWithoutPrimary(trio, 1);
            trio.until(Trio.ROWS + ": the confirmed row", () -> trio.rows(1).equals("1"));
            assertThat(HostFileSamples.describe(trio, 1)).isEqualTo(first);

            trio.sh(
                    "psql -d '%s' -c 'INSERT INTO written VALUES (2)' >/dev/null 2>&1 &"
                            .formatted(trio.asOwner(0)));
            trio.until("a waiting commit", () -> trio.sql(0, WAITING).equals("1"));
            leaveAsAfterACrashDuringRewind(trio);
            copy(trio, 2, () -> true);
            assertThat(trio.sql(0, WAITING)).isEqualTo("1");
            startWithoutPrimary(trio, 2);
            assertThat(trio.rows(2)).as("consistent with its own WAL alone").startsWith("1");
            assertThat(HostFileSamples.describe(trio, 2)).isEqualTo(second);
            assertThat(trio.sh("ls -d d2.host-files 2>/dev/null || :")).isEmpty();
        }
    }

    @Test
    void serversAreRebuiltAfterTheirFilesWereDeletedWhileTheyRan() throws Exception {
        try (Trio trio = new Trio().form()) {
            trio.sql(0, "INSERT INTO written VALUES (1)");
            trio.sh(
                    """
                    rm -r d1/global d1/postmaster.pid d1/pg_hba.conf; touch d1/base/old-file
                    mv d2/postgresql.conf d2/postmaster.opts .
                    until rm -rf d2/*; do :; done; touch d2/standby.signal d2/postgresql.auto.conf
                    """);
            trio.awaitTrouble(1, Trouble.Code.DISK_BROKEN);
            trio.awaitTrouble(2, Trouble.Code.NO_DATABASE);
            // The primary's configuration has another port.
            trio.sh("mv postgresql.conf postmaster.opts d2");

            trio.password("wrong");
            orderCopy(trio, 1);
            trio.until(
                    "the cause", () -> trio.report(1).trouble().cause().contains("cannot log in"));
            trio.password("it's: a \\secret");
            orderCopy(trio, 1);
            orderCopy(trio, 2);

            trio.awaitFollowing(1, 2);
            trio.awaitRows("1");
            assertThat(trio.sh("find d1* -name old-file")).startsWith("d1.replaced-");
        }
    }

    @Test
    void newStandbyGetsTheGroupAccessOfThePrimary() throws Exception {
        try (Trio trio = new Trio().form()) {
            trio.paused = true;
            trio.stop(1, "fast");
            trio.stop(0, "fast");
            trio.sh("echo local replication all trust >>d0/pg_hba.conf; chmod -R g+rX d0");
            trio.sh("find d1 -mindepth 1 ! -name postmaster.opts -delete; chmod g+r d1/*");
            trio.start(0);

            int version = trio.server(0).data().version();
            assertThat(trio.server(1).copy(trio.asOwner(0), version, 0, () -> true)).isEmpty();

            assertThat(trio.data(1).resolve("standby.signal")).exists();
            assertThat(trio.sh("find d1 ! -perm -g+r ! -name pgwatchdog.pgpass")).isEmpty();
        }
    }

    private static void orderCopy(Trio trio, int id) {
        assertThat(trio.leader().carryOut(Order.of(Order.Kind.COPY, id)).failure())
                .isEqualTo(Trouble.NONE);
    }

    private static void leaveAsAfterACrashDuringRewind(Trio trio) throws Exception {
        trio.sh(
                """
                mkdir d2.host-files; cd d2
                mv *.conf conf.d log tls server.* only-on-2 postmaster.opts pgwatchdog.* ../d2.host-files
                touch ../d2.host-files/pgwatchdog.complete
                cp ../d0/postgresql.conf ../d0/only-on-0 .
                """);
    }

    private static void copy(Trio trio, int id, BooleanSupplier whenFetched) throws Exception {
        int version = trio.server(0).data().version();
        Optional<?> old = trio.server(id).copy(trio.asOwner(0), version, 0, whenFetched);
        assertThat(old).isPresent();
        assertThat(trio.data(id).resolve("pgwatchdog.overrides")).doesNotExist();
        assertThat(trio.data(id).resolve("postgresql.auto.conf"))
                .content()
                .doesNotContain("restore_command");
    }

    private static void startWithoutPrimary(Trio trio, int id) throws Exception {
        trio.server(id).receiveFrom(Upstream.NONE);
        trio.start(id);
    }

    private static boolean commit(Trio trio, int row) {
        try {
            trio.sql(0, "INSERT INTO written VALUES (" + row + ")");
            return true;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
