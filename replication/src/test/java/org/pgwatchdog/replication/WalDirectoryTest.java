package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.replication.sql.ServerTimelines;
import org.pgwatchdog.replication.sql.Sql;
import org.pgwatchdog.replication.sql.WalDirectory;
import org.pgwatchdog.session.SessionException;

@Tag("slow")
class WalDirectoryTest {
    /// Each answer is requested once without the privilege to list the directory, and once with only that privilege.
    @Test
    void singleNamesGiveTheSameAnswersAsAListing() throws Exception {
        try (Trio trio = new Trio("archive_mode = on");
                Sql sql = trio.session(0)) {
            trio.stop(0, "fast");
            trio.sh("pg_resetwal -l 000000010000000300000FFD d0");
            trio.start(0);
            trio.useUpLog(5);
            trio.stop(0, "fast");
            trio.sh("touch d0/standby.signal");
            trio.start(0);
            trio.sh("pg_ctl -D d0 -w promote");
            trio.useUpLog(5);
            trio.sql(
                    0,
                    "CREATE ROLE lists IN ROLE pg_monitor; CREATE ROLE tries; GRANT EXECUTE ON FUNCTION pg_stat_file(text, boolean) TO tries");
            await().atMost(Trio.PATIENCE)
                    .ignoreException(SessionException.class)
                    .until(() -> !sql.ask("SELECT 1").isEmpty());
            List<WalPosition> ancestors = new ServerTimelines(sql).history(2);
            long switchPoint = ancestors.getFirst().offset();
            WalDirectory directory = new WalDirectory(sql);

            for (String role : List.of("lists", "tries")) {
                sql.ask("SET ROLE " + role);
                assertThat(directory.oldest(2, ancestors)).as(role).isEqualTo(0x3_FFD0_0000L);
                assertThat(directory.timelinesAfter(1, switchPoint)).containsExactly(2L);
                assertThat(directory.timelinesAfter(1, switchPoint - (1 << 20))).isEmpty();
            }
            String old =
                    "SELECT count(*) > 0 FROM "
                            + WalDirectory.READY_FILES
                            + " WHERE modification < now() - interval '1 h'";
            assertThat(sql.ask(old).getFirst()).containsExactly("f");
            trio.sh(
                    "cd d0/pg_wal/archive_status; touch -d yesterday $(ls 000000020*.ready | head -n 3)");
            assertThat(sql.ask(old).getFirst()).containsExactly("t");
        }
    }
}
