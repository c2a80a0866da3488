package org.pgwatchdog.database;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pgwatchdog.command.CommandOutcome;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.database.archive.RestoreCommand;
import org.pgwatchdog.database.programs.ServerSettings;
import org.pgwatchdog.database.programs.ServerShell;

/// The WAL archive of a server, reached through the operator's `archive_command` and `restore_command`. The server need not
/// run. Blocks, with a limit.
public final class WalArchive {
    private static final int FIRST_VERSION_WITH_LIBRARY = 15;

    /// Where `restore_command` puts a file for comparison. Base backups and `pg_rewind` skip names with this prefix.
    private static final String RESTORED = "pg_wal/pgsql_tmp.pgwatchdog";

    private static final Pattern PLACEHOLDER = Pattern.compile("%[pfr%]");

    /// The test by which the command in PostgreSQL's manual refuses to overwrite a file.
    private static final Pattern OVERWRITE_TEST =
            Pattern.compile("(?:test|\\[) +! +-[fe] +[\"']?([^\\s\"';&]+)");

    private final DataDirectory data;
    private final ServerShell shell;

    /// The settings for archiving, as the configuration files have them.
    ///
    /// @param mode `off`, `on` or `always`
    public record Settings(String mode, String command, String library, String restoreCommand) {}

    /// Why a file was not archived.
    ///
    /// @param timedOut whether the command did not finish, so that it is useless to try other files now
    public record Failure(String reason, boolean timedOut) {}

    public WalArchive(DataDirectory data) {
        this.data = data;
        this.shell = new ServerShell(data);
    }

    /// Remembers the environment variables of the running server for the commands. Does nothing if the server is stopped.
    public void rememberEnvironment() {
        shell.rememberEnvironment();
    }

    public Settings settings() throws IOException {
        ServerSettings settings = new ServerSettings(data);
        return new Settings(
                settings.value("archive_mode"),
                settings.value("archive_command"),
                data.version() < FIRST_VERSION_WITH_LIBRARY
                        ? ""
                        : settings.value("archive_library"),
                new RestoreCommand(data).configured());
    }

    /// Runs `archive_command` for a file in `pg_wal`. A failure of the command counts as success if the archive already has
    /// the file with the same contents.
    ///
    /// @return empty if the file is in the archive now
    public Optional<Failure> store(Settings settings, String name, Duration limit)
            throws IOException {
        TimeLimit time = new TimeLimit(limit);
        String path = "pg_wal/" + name;
        String command = expand(settings.command(), name, path);
        CommandOutcome outcome = shell.run(command, limit);
        if (outcome.succeeded()) {
            return Optional.empty();
        }
        if (!(outcome instanceof CommandOutcome.Exited(int code, _))) {
            String reason =
                    outcome instanceof CommandOutcome.NotStarted(String why)
                            ? "could not be started: " + why
                            : "did not finish in time for " + name;
            return Optional.of(new Failure("archive_command " + reason, true));
        }
        Path restored = data.path().resolve(RESTORED);
        try {
            Optional<Path> archived = localFile(command, name);
            if (archived.isEmpty() && restore(settings, name, time.remaining())) {
                archived = Optional.of(restored);
            }
            if (archived.isEmpty()) {
                String printed =
                        outcome.lastLine().isEmpty() ? "" : " (" + outcome.lastLine() + ")";
                String reason = "archive_command failed for " + name + " with exit code " + code;
                return Optional.of(new Failure(reason + printed, false));
            }
            return Files.mismatch(archived.get(), data.path().resolve(path)) < 0
                    ? Optional.empty()
                    : Optional.of(
                            new Failure(
                                    "the archive has a file " + name + " with different contents",
                                    false));
        } finally {
            Files.deleteIfExists(restored);
        }
    }

    /// Whether `restore_command` finds this file in the archive.
    public boolean contains(Settings settings, String name, Duration limit) throws IOException {
        try {
            return restore(settings, name, limit);
        } finally {
            Files.deleteIfExists(data.path().resolve(RESTORED));
        }
    }

    /// The uncompressed file that the command has refused to overwrite, if it is on this host.
    private Optional<Path> localFile(String command, String name) {
        Matcher test = OVERWRITE_TEST.matcher(command);
        return test.find()
                ? Optional.of(data.path().resolve(test.group(1)))
                        .filter(file -> file.endsWith(name) && Files.isRegularFile(file))
                : Optional.empty();
    }

    private boolean restore(Settings settings, String name, Duration limit) throws IOException {
        Path restored = data.path().resolve(RESTORED);
        Files.deleteIfExists(restored);
        return !settings.restoreCommand().isBlank()
                && shell.run(expand(settings.restoreCommand(), name, RESTORED), limit).succeeded()
                && Files.exists(restored);
    }

    /// Replaces PostgreSQL's placeholders. `%r` gets the lowest possible name, so that a command removes no older file.
    /// Only for pgwatchdog's own modules.
    public static String expand(String command, String name, String path) {
        return PLACEHOLDER
                .matcher(command)
                .replaceAll(found ->
                        switch (found.group()) {
                            case "%p" -> path;
                            case "%f" -> name;
                            case "%r" -> "0".repeat(24);
                            default -> "%";
                        });
    }
}
