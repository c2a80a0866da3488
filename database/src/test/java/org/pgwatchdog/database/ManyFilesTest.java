package org.pgwatchdog.database;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.command.CommandLine;
import org.pgwatchdog.command.CommandOutcome;
import org.pgwatchdog.command.CommandRunner;
import org.pgwatchdog.command.progress.LongStep;
import org.pgwatchdog.database.files.Disk;
import org.pgwatchdog.database.replacement.FileAccess;
import org.pgwatchdog.database.wal.TimelineReservation;
import org.pgwatchdog.database.wal.WalFiles;

/// Directories with more entries than the heap could hold.
@Tag("slow")
class ManyFilesTest {
    private static final int FILES = 30_000;

    @Test
    void smallHeapIsEnoughAndTheAnswersAreTheSame() throws Exception {
        try (SocketServers servers = new SocketServers("autovacuum = off")) {
            servers.addStandby(1);
            servers.start(1);
            servers.sh("pg_ctl -D d1 -w promote");
            servers.sql(
                    1,
                    "CHECKPOINT;"
                            + "SELECT txid_current(); SELECT pg_switch_wal();".repeat(5)
                            + "CREATE TABLE t ()");
            servers.sh("pg_ctl -D d1 -w -m immediate stop");
            // With such long paths, a list of the files needs more than 16 MB.
            Path parent = servers.home().resolve(("d".repeat(200) + "/").repeat(2));
            servers.sh("mkdir -p " + parent);
            DataDirectory data =
                    new DataDirectory(Files.move(servers.data(1).path(), parent.resolve("data")));
            new TimelineReservation(data).reserve(4, 5);
            String expected = Scans.answers(data);
            // These segments are beyond the end of the WAL, as recycled ones are.
            servers.sh(
                    "cd %s/pg_wal; seq -f 0000000200000001%%08g %d | xargs touch; cd archive_status; seq -f 0000000200000001%%08g.ready %2$d | xargs touch"
                            .formatted(data.path(), FILES));

            String path =
                    System.getProperty("jdk.module.path", "")
                            + ":"
                            + System.getProperty("java.class.path");
            CommandLine java =
                    new CommandLine(
                            "java",
                            Path.of(System.getProperty("java.home"), "bin/java"),
                            List.of(
                                    "-Xmx16m",
                                    "-XX:+UseSerialGC",
                                    "-XX:TieredStopAtLevel=1",
                                    "-cp",
                                    path,
                                    Scans.class.getName(),
                                    data.path().toString()));
            CommandOutcome outcome = new CommandRunner().runQuietly(java, Duration.ofMinutes(10));

            assertThat(outcome.succeeded()).as(outcome.printed()).isTrue();
            assertThat(outcome.printed()).contains(expected);
        }
    }

    /// Runs in a process of its own.
    static final class Scans {
        private Scans() {}

        static void main(String[] arguments) throws IOException {
            DataDirectory data = new DataDirectory(Path.of(arguments[0]));
            try (LongStep step = LongStep.begin(data.path(), LongStep.Kind.REWIND)) {
                new FileAccess(data.path()).makeDatabaseWritable(step);
            }
            List<String> _ = new ArchiveStatus(data).readyUpTo(Long.MAX_VALUE);
            Disk.remove(data.path().resolve("pg_wal/archive_status"));
            System.out.println(answers(data));
        }

        static String answers(DataDirectory data) throws IOException {
            WalFiles files = new WalFiles(data);
            DivergedWal kept =
                    DivergedWal.keep(data, TimelineHistory.read(data, 2).getLast(), data.path());
            return List.of(
                            Timeline.newest(data.path()),
                            files.timelinesWithHistory(),
                            files.end(2),
                            files.newest(2, _ -> true),
                            new ArchiveStatus(data).segmentsOfParent(2),
                            kept.divergedBytes())
                    .toString();
        }
    }
}
