package org.pgwatchdog.database.startup;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pgwatchdog.command.CommandOutcome;
import org.pgwatchdog.database.DataDirectory;
import org.pgwatchdog.database.configuration.TrialConfiguration;
import org.pgwatchdog.database.files.AutoConf;
import org.pgwatchdog.database.files.Disk;
import org.pgwatchdog.database.files.HostFiles;
import org.pgwatchdog.database.files.StartOverrides;
import org.pgwatchdog.database.messages.ProgramFailure;
import org.pgwatchdog.database.programs.PostgresPrograms;
import org.pgwatchdog.database.programs.ServerSettings;

/// A temporary data directory with only `PG_VERSION`, `pg_control` and a `postgresql.auto.conf` that is to be validated.
///
/// From version 15 on, `postgres -C shared_memory_size` makes all checks of a start up to the allocation of memory, and loads
/// the libraries. It locks the data directory, so it cannot use that of the server. No value appears on a command line.
public final class ScratchDirectory implements TrialConfiguration {
    private static final Duration LIMIT = Duration.ofSeconds(10);
    private static final int COMPUTES_MEMORY_SINCE = 15;
    private static final int ERROR_LINES_MAX = 3;
    private static final int IO_METHOD_SINCE = 18;

    /// In this mode, PostgreSQL creates its shared memory and its rings for `io_uring`, which the kernel can forbid, and exits.
    private static final List<String> ALLOCATE = List.of("--check");

    private static final List<String> SMALL_MEMORY =
            List.of(
                    "-c",
                    "shared_buffers=1MB",
                    "-c",
                    "huge_pages=off",
                    "-c",
                    "dynamic_shared_memory_type=posix");

    private static final String CONTROL = "global/pg_control";

    /// TLS is off, because the path of the certificate can be relative, and its key can need a passphrase.
    private static final List<String> OVERRIDES =
            List.of(
                    "ssl=off",
                    "lc_messages=C",
                    "log_destination=stderr",
                    "log_line_prefix=",
                    "log_min_messages=error",
                    "log_error_verbosity=default");

    private final DataDirectory data;
    private final Path directory;
    private final List<String> options = new ArrayList<>();

    /// @param alone whether to leave out the server's other configuration files
    public ScratchDirectory(DataDirectory data, AutoConf auto, boolean alone) throws IOException {
        this.data = data;
        this.directory = Files.createTempDirectory("pgwatchdog");
        try {
            fill(auto);
            options.addAll(new ServerSettings(data).withOptions());
        } catch (IOException e) {
            close();
            throw e;
        }
        options.addAll(List.of("-c", "data_directory=" + directory));
        if (alone) {
            options.addAll(List.of("-c", "config_file=" + directory.resolve(HostFiles.AUTO)));
        }
        OVERRIDES.forEach(one -> options.addAll(List.of("-c", one)));
    }

    /// Why the server does not start with its present configuration, for one whose output is only in systemd's journal.
    public static Optional<String> startupErrorOf(DataDirectory data) {
        try (var trial =
                new ScratchDirectory(data, new StartOverrides(data).permanentLines(), false)) {
            return trial.startupError();
        } catch (IOException _) {
            return Optional.empty(); // The caller reports the failure of the start itself.
        }
    }

    private void fill(AutoConf auto) throws IOException {
        Path global = Files.createDirectory(directory.resolve("global"));
        write("PG_VERSION", Files.readAllBytes(data.path().resolve("PG_VERSION")));
        write(CONTROL, controlFile());
        write(
                HostFiles.AUTO,
                (String.join("\n", auto.lines()) + "\n").getBytes(StandardCharsets.ISO_8859_1));
        Disk.ownLike(global, data.path());
        Disk.ownLike(directory, data.path());
    }

    /// A running server overwrites the file in place, so one read can return a mixture of two versions.
    private byte[] controlFile() throws IOException {
        Path file = data.path().resolve(CONTROL);
        byte[] first = Files.readAllBytes(file);
        return Arrays.equals(first, Files.readAllBytes(file)) ? first : Files.readAllBytes(file);
    }

    private void write(String name, byte[] content) throws IOException {
        Disk.ownLike(Files.write(directory.resolve(name), content), data.path());
    }

    @Override
    public Optional<String> value(String name) throws IOException {
        return Optional.of(show(name))
                .filter(CommandOutcome::succeeded)
                .map(ScratchDirectory::valueIn);
    }

    @Override
    public Optional<String> fileError() throws IOException {
        return errorIn(show("port"));
    }

    @Override
    public Optional<String> startupError() throws IOException {
        boolean computes = data.version() >= COMPUTES_MEMORY_SINCE;
        CommandOutcome size = show(computes ? "shared_memory_size" : "shared_buffers");
        if (!size.succeeded()) {
            return errorIn(size);
        }
        var checks = new StartupChecks(data, this);
        long number = StartupChecks.number(valueIn(size));
        Optional<String> error =
                computes ? checks.afterPostgres(number << 20) : checks.insteadOfPostgres(number);
        if (error.isPresent()
                || data.version() < IO_METHOD_SINCE
                || !value("io_method").orElse("").equals("io_uring")) {
            return error;
        }
        Disk.ownLike(Files.createDirectories(directory.resolve("pg_notify")), data.path());
        Optional<String> refusal = errorIn(run(ALLOCATE, SMALL_MEMORY));
        return refusal.isPresent() ? refusal : checks.ofRingDescriptors();
    }

    private CommandOutcome show(String name) throws IOException {
        return run(List.of("-C", name), List.of());
    }

    private CommandOutcome run(List<String> mode, List<String> overrides) throws IOException {
        List<String> words = Stream.of(mode, options, overrides).flatMap(List::stream).toList();
        CommandOutcome outcome = PostgresPrograms.of(data).attempt("postgres", words, "", LIMIT);
        if (!(outcome instanceof CommandOutcome.Exited)) {
            throw new IOException("could not run postgres: " + ProgramFailure.reasonOf(outcome));
        }
        return outcome;
    }

    /// Messages come before the value.
    private static String valueIn(CommandOutcome outcome) {
        return outcome.printed().lines().reduce((_, later) -> later).orElse("");
    }

    /// The reason is in the first lines. The last one may only name the file.
    private Optional<String> errorIn(CommandOutcome outcome) {
        if (outcome.succeeded()) {
            return Optional.empty();
        }
        String text =
                outcome.printed()
                        .lines()
                        .filter(line -> !line.endsWith("\" contains errors"))
                        .limit(ERROR_LINES_MAX)
                        .map(line -> line.replaceFirst("^([A-Z]+|postgres): +", ""))
                        .map(line -> line.replace(directory.toString(), data.path().toString()))
                        .collect(Collectors.joining("; "));
        return Optional.of(text.isBlank() ? "postgres has failed without a message" : text);
    }

    @Override
    public void close() throws IOException {
        Disk.remove(directory);
    }
}
