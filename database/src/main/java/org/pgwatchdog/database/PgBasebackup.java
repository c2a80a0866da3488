package org.pgwatchdog.database;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.command.CommandOutcome;

/// Runs `pg_basebackup`, one run at a time. Any thread may ask for its progress.
final class PgBasebackup {
    private static final String PROGRAM = "pg_basebackup";

    /// A source that vanishes ends it sooner.
    private static final Duration LIMIT = Duration.ofDays(7);

    /// With a slot, the WAL streamer of `pg_basebackup` reports a flush position and so confirms commits as a synchronous
    /// standby. The slot of the standby retains the WAL instead, and `pg_basebackup` fails if a segment is missing.
    ///
    /// Without `--no-clean`, a process that has outlived a killed daemon could empty the directories of the next attempt.
    private static final List<String> OPTIONS =
            List.of(
                    "--checkpoint=fast",
                    "--wal-method=stream",
                    "--no-slot",
                    "--no-password",
                    "--no-clean",
                    "--progress");

    private static final int TAIL_BYTES = 8192;

    /// The file to which the running program prints.
    private volatile @Nullable Path output;

    /// Writes a base backup into empty directories.
    ///
    /// @param tablespaces those of the source; `target` has a directory for each
    void run(
            PostgresPrograms programs,
            Upstream source,
            List<Tablespace> tablespaces,
            StorageLayout target)
            throws IOException {
        List<String> words = new ArrayList<>(OPTIONS);
        String conninfo = source.conninfo() + " application_name=pg_basebackup";
        words.addAll(List.of("-D", target.data().toString(), "-d", conninfo));
        Path wal = target.linked().get(StorageLayout.WAL);
        if (wal != null) {
            words.add("--waldir=" + wal);
        }
        for (Tablespace one : tablespaces) {
            Path here = Objects.requireNonNull(target.linked().get(one.link()));
            words.add("--tablespace-mapping=" + escaped(one.location()) + "=" + escaped(here));
        }
        Path file = Files.createTempFile("pgwatchdog", ".basebackup");
        try {
            Disk.ownLike(file, target.data());
            output = file;
            CommandOutcome outcome =
                    programs.attemptWithErrorsIn(file, PROGRAM, words, source.password(), LIMIT);
            if (outcome instanceof CommandOutcome.Exited(int code, String printed)) {
                outcome = new CommandOutcome.Exited(code, printed + messages(file));
            }
            String _ = PostgresPrograms.printed(PROGRAM, outcome);
        } finally {
            output = null;
            Files.deleteIfExists(file);
        }
    }

    /// Empty unless the program runs and has begun to copy files.
    Optional<BackupProgress> progress() {
        return Optional.ofNullable(output).map(PgBasebackup::tail).flatMap(BackupProgress::lastIn);
    }

    private static String escaped(Path directory) {
        return directory.toString().replace("=", "\\=");
    }

    private static String messages(Path file) {
        return tail(file)
                .lines()
                .filter(line -> !BackupProgress.LINE.matcher(line.strip()).lookingAt())
                .collect(Collectors.joining("\n"));
    }

    private static String tail(Path file) {
        try (FileChannel channel = FileChannel.open(file)) {
            channel.position(Math.max(0, channel.size() - TAIL_BYTES));
            byte[] bytes = Channels.newInputStream(channel).readNBytes(TAIL_BYTES);
            return new String(bytes, StandardCharsets.UTF_8);
        } catch (IOException _) {
            return ""; // The run has just ended. Its exit status does not depend on this file.
        }
    }
}
