package org.pgwatchdog.database.programs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.pgwatchdog.command.Account;
import org.pgwatchdog.command.CommandLine;
import org.pgwatchdog.command.CommandOutcome;
import org.pgwatchdog.command.CommandRunner;
import org.pgwatchdog.command.progress.LongStep;
import org.pgwatchdog.database.DataDirectory;
import org.pgwatchdog.database.DebianCluster;
import org.pgwatchdog.database.files.Disk;
import org.pgwatchdog.database.messages.ProgramFailure;
import org.pgwatchdog.database.service.UnitRequests;

/// PostgreSQL's own programs for one data directory, from the installation that last ran the server.
///
/// They are run as the owner of the data directory, because most refuse to work as root. Each blocks, with a limit.
public final class PostgresPrograms {
    private static final Path AS_USER = Path.of("/usr/bin/setpriv");
    private static final Path DEBIAN_CONTROL = Path.of("/usr/bin/pg_ctlcluster");

    /// How much longer `pg_ctl` may take than it waits for the server.
    private static final Duration MARGIN = Duration.ofSeconds(5);

    /// For a program that only reads a file.
    private static final Duration READING_MAX = Duration.ofSeconds(5);

    /// For programs that log in, because the defaults of a server, database or role are meant for applications. Each program
    /// has a time limit of its own. With `SQL_ASCII`, the server does not convert file names.
    private static final String SESSION =
            "-c statement_timeout=0 -c lock_timeout=0 -c role=none"
                    + " -c client_encoding=SQL_ASCII -c client_min_messages=notice -c local_preload_libraries=";

    /// A script for `psql` sets these itself, so that it can still read their defaults. A read-only session would fail
    /// `target_session_attrs`, and could not create the temporary table of `pg_rewind` before PostgreSQL 14.
    private static final String WITHOUT_SCRIPT =
            " -c default_transaction_isolation=read\\ committed -c default_transaction_read_only=off"
                    + " -c idle_in_transaction_session_timeout=0 -c jit=off -c max_parallel_workers_per_gather=0 -c work_mem=64MB"
                    + " -c search_path=pg_catalog";

    private final CommandRunner runner = new CommandRunner();
    private final DataDirectory data;
    private final Path binaries;
    private final int version;

    private PostgresPrograms(DataDirectory data, Path binaries, int version) {
        this.version = version;
        this.data = data;
        this.binaries = binaries;
    }

    /// Finds the programs for a data directory.
    ///
    /// @throws IOException if they are not found
    public static PostgresPrograms of(DataDirectory data) throws IOException {
        return of(data, data.version());
    }

    /// The same for a data directory that may be empty.
    public static PostgresPrograms of(DataDirectory data, int version) throws IOException {
        return new PostgresPrograms(data, Installation.programs(data, version), version);
    }

    public boolean has(String program) {
        return Files.isExecutable(binaries.resolve(program));
    }

    /// Starts the server: by its unit if that is known, else as Debian does, else with the options of its last start.
    ///
    /// @param log the file that gets what it prints before it opens its own log; empty: nothing does
    /// @param limit how long to wait until it accepts connections; it goes on starting after that
    public CommandOutcome start(Optional<Path> log, Duration limit) {
        try {
            Optional<CommandOutcome> byUnit = UnitRequests.send(data.path().toString(), limit);
            if (byUnit.isPresent()) {
                return byUnit.get();
            }
            Optional<DebianCluster> cluster = Installation.debianCluster(data);
            if (cluster.isPresent() && Files.isExecutable(DEBIAN_CONTROL)) {
                return startAsDebian(cluster.get(), limit);
            }
            String file = log.orElse(Path.of("/dev/null")).toString();
            return control(
                    "start", List.of("-l", file, "-o", Installation.lastArguments(data)), limit);
        } catch (IOException e) {
            return new CommandOutcome.NotStarted(e.toString());
        }
    }

    private CommandOutcome startAsDebian(DebianCluster cluster, Duration limit) throws IOException {
        List<String> words =
                List.of(
                        "--skip-systemctl-redirect",
                        cluster.version(),
                        cluster.name(),
                        "start",
                        "--",
                        "-t",
                        Long.toString(limit.toSeconds()));
        // After pg_ctl it waits some seconds more; at the limit, the server would be killed with
        // it.
        return runner.run(command(DEBIAN_CONTROL, words), limit.multipliedBy(3));
    }

    /// Makes a primary of a standby.
    ///
    /// @param limit how long to wait until it accepts writes; it goes on after that
    public CommandOutcome promote(Duration limit) {
        return control("promote", List.of(), limit);
    }

    private CommandOutcome control(String action, List<String> more, Duration limit) {
        List<String> words = new ArrayList<>(List.of(action, "-s", "-w"));
        words.addAll(List.of("-t", Long.toString(limit.toSeconds()), "-D", data.path().toString()));
        words.addAll(more);
        try {
            return runner.run(command(binaries.resolve("pg_ctl"), words), limit.plus(MARGIN));
        } catch (IOException e) {
            return new CommandOutcome.NotStarted(e.toString());
        }
    }

    /// What `pg_controldata` prints.
    public String printControlData() throws IOException {
        return run("pg_controldata", List.of("-D", data.path().toString()), "", READING_MAX);
    }

    /// Runs one of them to its end.
    ///
    /// @param password for the server at which it logs in; may be empty
    /// @return what it printed
    /// @throws IOException with its complaint, if it fails
    public String run(String name, List<String> arguments, String password, Duration limit)
            throws IOException {
        return printed(name, attempt(name, arguments, password, limit));
    }

    /// The same, however it ends.
    public CommandOutcome attempt(
            String name, List<String> arguments, String password, Duration limit)
            throws IOException {
        return runner.runQuietly(asOwner(commandLine(name, arguments, password)), limit);
    }

    /// The same until the step stalls.
    public CommandOutcome attempt(
            String name, List<String> arguments, String password, LongStep step)
            throws IOException {
        return step.run(asOwner(commandLine(name, arguments, password)));
    }

    /// What a program has printed.
    ///
    /// @throws IOException with its complaint, if it has failed
    public static String printed(String name, CommandOutcome outcome) throws IOException {
        if (!outcome.succeeded()) {
            throw ProgramFailure.of(name, outcome);
        }
        return outcome.printed();
    }

    private CommandLine command(Path program, List<String> arguments) throws IOException {
        String name = Disk.name(program);
        return asOwner(new CommandLine(name, program, arguments, environment(name, arguments)));
    }

    /// The command for one of the programs. It must be run [#asOwner].
    CommandLine commandLine(String name, List<String> arguments, String password) {
        CommandLine command =
                new CommandLine(
                        name, binaries.resolve(name), arguments, environment(name, arguments));
        return password.isEmpty() ? command : command.with("PGPASSWORD", password);
    }

    /// A shell script whose arguments, from `$0` on, are the parameters followed by the command.
    static CommandLine inShell(CommandLine command, String script, String... parameters) {
        List<String> words = new ArrayList<>(List.of("-c", script));
        words.addAll(List.of(parameters));
        words.add(command.program().toString());
        words.addAll(command.arguments());
        return new CommandLine(command.name(), Path.of("/bin/sh"), words, command.environment());
    }

    private Map<String, String> environment(String name, List<String> arguments) {
        return List.of("psql", "pg_basebackup", "pg_rewind").contains(name)
                ? Map.of(
                        "LC_ALL",
                        "C",
                        "PGOPTIONS",
                        sessionOptions(name.equals("psql") && arguments.contains("-f")))
                : Map.of("LC_ALL", "C");
    }

    /// The same command, run as the owner of the data directory.
    CommandLine asOwner(CommandLine command) throws IOException {
        if (!Account.isProcessRoot()) {
            return command;
        }
        Account owner = owner();
        List<String> words =
                new ArrayList<>(
                        List.of(
                                "--reuid=" + owner.uid(),
                                "--regid=" + owner.gid(),
                                "--init-groups",
                                // The owner may not enter root's working directory and home.
                                "/bin/sh",
                                "-c",
                                "cd / && unset HOME && exec \"$0\" \"$@\"",
                                command.program().toString()));
        words.addAll(command.arguments());
        return new CommandLine(command.name(), AS_USER, words, command.environment());
    }

    private String sessionOptions(boolean runsScript) {
        return SESSION
                + (runsScript ? "" : WITHOUT_SCRIPT)
                + (version >= 14 ? " -c idle_session_timeout=0" : "")
                + (version >= 17 ? " -c transaction_timeout=0" : "");
    }

    /// Never root: the data directory names the programs, and it may be a link that another user has made.
    private Account owner() throws IOException {
        Path owned = Disk.nearest(data.path());
        return Account.owning(owned)
                .filter(owner -> !owner.isRoot())
                .orElseThrow(() ->
                        new IOException(
                                owned
                                        + " must belong to the user of PostgreSQL, not to root or"
                                        + " to an unknown user"));
    }
}
