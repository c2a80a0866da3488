package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Objects;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Base backups and rewinds of real servers whose WAL and tablespaces are outside the data directory. Mount points need
/// root, and are left to `StorageLayoutIT`.
@Tag("slow")
class VolumesTest {
    /// The names and contents of the old files of server 1.
    private static final String OLD_FILES =
            "find volume1.replaced-* wal1/pgwatchdog.copies space1/pgwatchdog.copies -type f | sort | xargs cksum";

    private static final String LINKS = "readlink d1 d1/pg_wal d1/pg_tblspc/*";

    @Test
    void layoutAndOldFilesSurviveABaseBackupAndARewind() throws Exception {
        try (Trio trio = new Trio().form()) {
            trio.paused = true;
            RewindTest.createTablespace(trio);
            trio.sql(0, "CHECKPOINT; CREATE TABLE spaced TABLESPACE space AS SELECT 1 n");
            trio.until("the table", () -> !trio.sql(1, "SELECT to_regclass('spaced')").isEmpty());
            trio.sql(1, "CHECKPOINT"); // A restart must not replay the creation of the tablespace.
            trio.stop(1, "fast");
            trio.sh(
                    """
                    mv d1 volume1; ln -s volume1 d1; mv d1/pg_wal wal1; ln -s $PWD/wal1 d1/pg_wal
                    mkdir d1/lost+found wal1/lost+found space1/lost+found
                    """);
            HostFileSamples.create(trio, 1);
            String hostFiles = HostFileSamples.describe(trio, 1);
            String links = trio.sh(LINKS);
            trio.start(1);
            trio.paused = false;

            assertThat(copy(trio, 1).totalBytes()).isGreaterThan(10 << 20);
            assertThat(trio.sql(1, "TABLE spaced")).isEqualTo("1");
            assertThat(trio.sh(LINKS)).isEqualTo(links);
            assertThat(trio.events)
                    .anyMatch(event -> event.matches(".*volume1.replaced-.*space1/.*wal1/.*"));
            String oldFiles = trio.sh(OLD_FILES);

            // Server 1 is now the source, and its old files must not spread.
            failOver(trio, 1);
            copy(trio, 2);
            assertThat(trio.sh("find d0/ space0 d2/ space2/PG_* -path '*pgsql_tmp.repl*'"))
                    .isEmpty();

            failOver(trio, 2);
            assertThat(trio.events).anyMatch(event -> event.startsWith("backend 1 is rewound"));
            assertThat(trio.sql(1, "TABLE spaced")).isEqualTo("1");
            assertThat(trio.sh(LINKS)).isEqualTo(links);
            assertThat(trio.sh(OLD_FILES)).isEqualTo(oldFiles);
            assertThat(HostFileSamples.describe(trio, 1)).isEqualTo(hostFiles);
            assertThat(trio.sh("ls -d d1/lost+found wal1/lost+found space1/lost+found").lines())
                    .hasSize(3);
            assertThat(trio.sh("find . -name '*pgwatchdog-rewind' -o -name '*pgwatchdog-copy'"))
                    .isEmpty();
            assertThat(readOldFiles(trio)).isEqualTo("1");
        }
    }

    /// @return the first progress that the leader has seen
    private static Reply.Progress copy(Trio trio, int id) {
        Order look = Order.of(Order.Kind.LOOK, id);
        assertThat(trio.leader().carryOut(Order.of(Order.Kind.COPY, id)).succeeded()).isTrue();
        Reply.Progress progress =
                Awaitility.await()
                        .atMost(Trio.PATIENCE)
                        .pollInterval(Duration.ofMillis(5))
                        .until(() -> trio.leader().carryOut(look).progress(), Objects::nonNull);
        trio.until("the end of the base backup", () -> !trio.leader().carryOut(look).busy());
        trio.awaitFollowing(id);
        return progress;
    }

    /// The old primary has a change in the tablespace that no standby has received.
    private static void failOver(Trio trio, int successor) throws Exception {
        int old = trio.primary;
        trio.sql(old, "CHECKPOINT");
        trio.paused = true;
        trio.cutOff((old + 1) % 3);
        trio.cutOff((old + 2) % 3);
        trio.sql(old, "UPDATE spaced SET n = 2; CHECKPOINT");
        trio.stop(old, "immediate");
        assertThat(trio.failOver(successor).report().backend()).isEqualTo(successor);
        trio.paused = false;
        trio.awaitFollowing((successor + 1) % 3, (successor + 2) % 3);
    }

    private static String readOldFiles(Trio trio) throws Exception {
        return trio.sh(
                """
                cp -R d1/conf.d volume1.replaced-*; mv volume1.replaced-* d3
                pg_ctl -D d3 -w -l log3 -o "-h '' -p 5432 -c primary_conninfo=" start >/dev/null
                psql -XAt -h $PWD -p 5432 postgres -c 'TABLE spaced'
                """);
    }
}
