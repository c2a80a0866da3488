package org.pgwatchdog.database;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pgwatchdog.command.CommandOutcome;
import org.pgwatchdog.command.files.DurableFiles;

/// Fetches WAL segments that `pg_rewind` lacks from the archive into `pg_wal`. The option `--restore-target-wal` cannot do
/// that: PostgreSQL 12 lacks it, 13 and 14 do not find Debian's configuration, and [StartOverrides] hide the command.
final class RestoredWal {
    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final Duration READING_LIMIT = Duration.ofSeconds(10);
    private static final Pattern PLACEHOLDER = Pattern.compile("%[fpr%]");

    /// PostgreSQL restores to this name, too, and removes what is left there.
    private static final String TEMPORARY = "pg_wal/RECOVERYXLOG";

    private final DataDirectory data;
    private final Path wal;

    /// `pg_rewind` reads backwards and begins again after each missing segment, so each call fetches twice as many.
    private long batch = 1;

    RestoredWal(DataDirectory data) {
        this.data = data;
        this.wal = data.path().resolve("pg_wal");
    }

    /// Fetches this segment, and as far as possible the missing ones after it and some before it.
    void fetch(String name) throws IOException {
        String command = restoreCommand();
        if (command.isBlank()) {
            throw RewindRefusal.permanent(
                    "pg_rewind needs the WAL segment " + name + ", which has been removed",
                    "raise %s or set restore_command for future rewinds"
                            .formatted(
                                    data.version() < 13 ? "wal_keep_segments" : "wal_keep_size"));
        }
        try {
            restore(command, name);
        } catch (IOException e) {
            throw RewindRefusal.temporary(
                    "pg_rewind needs the WAL segment " + name + ", and " + e.getMessage(),
                    "check restore_command and the archive");
        }
        long size = Files.size(wal.resolve(name));
        long later = 1;
        while (restoreIfMissing(command, neighbor(name, later, size))) {
            later++;
        }
        long earlier = 1;
        while (earlier < batch && restoreIfMissing(command, neighbor(name, -earlier, size))) {
            earlier++;
        }
        batch *= 2;
    }

    private static String neighbor(String name, long distance, long size) {
        long perGroup = (1L << 32) / size;
        long number =
                Long.parseLong(name.substring(8, 16), 16) * perGroup
                        + Long.parseLong(name.substring(16), 16);
        long other = Math.max(1, number + distance);
        return name.substring(0, 8) + "%08X%08X".formatted(other / perGroup, other % perGroup);
    }

    private boolean restoreIfMissing(String command, String name) {
        if (Files.exists(wal.resolve(name))) {
            return false;
        }
        try {
            restore(command, name);
            return true;
        } catch (IOException _) {
            return false; // If pg_rewind needs this segment, the next dry run asks for it.
        }
    }

    private void restore(String command, String name) throws IOException {
        if (Files.getFileStore(wal).getUsableSpace() < Disk.RESERVE) {
            throw new IOException("there is no room for it in " + wal);
        }
        String script =
                PLACEHOLDER
                        .matcher(command)
                        .replaceAll(found -> Matcher.quoteReplacement(value(found.group(), name)));
        List<String> words =
                List.of(
                        "-c",
                        "cd \"$0\" && exec /bin/sh -c \"$1\"",
                        data.path().toString(),
                        script);
        Path temporary = data.path().resolve(TEMPORARY);
        DurableFiles.delete(temporary);
        try {
            CommandOutcome outcome = PostgresPrograms.of(data).attempt("/bin/sh", words, "", LIMIT);
            String _ = PostgresPrograms.printed("restore_command", outcome);
            long size = Files.exists(temporary) ? Files.size(temporary) : 0;
            if (size < 1 << 20 || Long.bitCount(size) != 1) {
                throw new IOException("restore_command has not delivered a complete segment");
            }
            Disk.permit(
                    temporary, Disk.directoryMode(data.path()) == 0750 ? "rw-r-----" : "rw-------");
            DurableFiles.sync(temporary);
            Disk.store(data.path(), wal.resolve("archive_status/" + name + ".done"), "");
            DurableFiles.rename(temporary, wal.resolve(name));
        } finally {
            DurableFiles.delete(temporary);
        }
    }

    private static String value(String placeholder, String name) {
        return switch (placeholder) {
            case "%f" -> name;
            case "%p" -> TEMPORARY;
            case "%r" -> "0".repeat(24); // The command must not clean up the archive.
            default -> "%";
        };
    }

    /// The setting without the temporary overrides. They stay in force: PostgreSQL reads a copy of `postgresql.auto.conf`.
    private String restoreCommand() throws IOException {
        ServerSettings settings = new ServerSettings(data);
        Path scratch = Files.createTempDirectory("pgwatchdog");
        try {
            Disk.ownLike(scratch, data.path());
            for (String name : List.of(HostFiles.AUTO, StartOverrides.LIST)) {
                if (Files.exists(data.path().resolve(name))) {
                    byte[] content = Files.readAllBytes(data.path().resolve(name));
                    Disk.store(scratch, scratch.resolve(name), content);
                }
            }
            new StartOverrides(new DataDirectory(scratch)).removeAll();
            List<String> words = settings.withOptions("-C", "restore_command");
            words.addAll(List.of("-c", "config_file=" + settings.value("config_file")));
            words.addAll(List.of("-c", "data_directory=" + scratch));
            String printed = PostgresPrograms.of(data).run("postgres", words, "", READING_LIMIT);
            return printed.lines().reduce((_, later) -> later).orElse("");
        } finally {
            Disk.remove(scratch);
        }
    }
}
