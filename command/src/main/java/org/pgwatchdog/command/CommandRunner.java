package org.pgwatchdog.command;

import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import org.pgwatchdog.command.time.Task;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs external commands with a time limit, and kills all processes that they started when it is reached.
///
/// A command gets its own session (through `setsid` where that exists), no standard input, and one pipe for standard
/// output and error, which is emptied however much it prints. After the command itself has ended, nothing waits for
/// children that keep the pipe open: they live on, as with pgpool, and find a closed pipe when they print. At the time
/// limit, the command, its descendants, its session and every process with its mark (`PGWATCHDOG_COMMAND_ID`) get
/// SIGTERM and, after [CommandLimits#KILL_GRACE], SIGKILL, repeatedly until none is left.
///
/// Thread-safe; blocks the caller. Interrupting the caller ends the command, too. Processes
/// of another user (behind `sudo`, unless this process runs as root) cannot be killed; the outcome names them.
public final class CommandRunner {
    /// Environment variable that marks all processes that a command starts.
    static final String MARK = "PGWATCHDOG_COMMAND_ID";

    private static final Logger LOG = LoggerFactory.getLogger(CommandRunner.class);
    private static final List<Path> SETSID =
            List.of(Path.of("/usr/bin/setsid"), Path.of("/bin/setsid"));

    /// Gives a command the usual settings of a systemd service, which pgpool's commands have, too. The JDK raises the
    /// limit of open files to the maximum, which slows programs that close them all. And the kernel kills the daemon
    /// last when memory is short, which must not apply to a PostgreSQL that a command starts.
    private static final String AS_A_SERVICE =
            "{ ulimit -S -n 1024; echo 0 >/proc/self/oom_score_adj; } 2>/dev/null; exec \"$0\" \"$@\"";

    /// Variables by which the daemon and its service manager communicate. Commands do not get them, because a
    /// PostgreSQL that a command starts would report as if it were the daemon.
    private static final Set<String> OF_THE_DAEMON =
            Set.of("NOTIFY_SOCKET", "WATCHDOG_USEC", "WATCHDOG_PID");

    /// The time that the look at a program's file may take even if the command's own limit is shorter.
    private static final Duration CHECK_MIN = Duration.ofSeconds(2);

    /// The time that it may take if the command has no limit.
    private static final Duration CHECK_WITHOUT_LIMIT = Duration.ofMinutes(1);

    private static final int NOT_EXECUTABLE = 126;
    private static final int NOT_FOUND = 127;
    private static final long WAIT_MILLIS_MIN = 1;
    private static final long WAIT_MILLIS_MAX = 20;

    /// Bytes read at most after the command's end: a pipe holds no more, and remaining children may go on printing.
    private static final int REST_BYTES_MAX = 1024 * 1024;

    private final List<String> sessionStarter;

    public CommandRunner() {
        this(SETSID.stream().filter(Files::isExecutable).map(Path::toString).limit(1).toList());
    }

    /// @param sessionStarter the program that runs its arguments in a new session; empty if there is none
    CommandRunner(List<String> sessionStarter) {
        this.sessionStarter = List.copyOf(sessionStarter);
    }

    /// Runs one command to its end and logs what it printed.
    ///
    /// @param limit the longest time it may run; killing it takes up to [CommandLimits#KILL_GRACE] +
    ///     [CommandLimits#KILL_LIMIT] more
    public CommandOutcome run(CommandLine command, Duration limit) {
        long start = System.nanoTime();
        CommandOutcome outcome = execute(command, limit, start, within(limit, start));
        log(command, outcome, Duration.ofNanos(System.nanoTime() - start));
        return outcome;
    }

    /// Runs one command to its end and logs nothing.
    public CommandOutcome runQuietly(CommandLine command, Duration limit) {
        long start = System.nanoTime();
        return execute(command, limit, start, within(limit, start));
    }

    /// Runs one command as long as a condition holds, and logs nothing. If the condition ends first, the outcome is
    /// [CommandOutcome.TimedOut] with the time that the command has run.
    ///
    /// @param mayContinue is called with the process ID many times a second
    public CommandOutcome runWhile(CommandLine command, LongPredicate mayContinue) {
        long start = System.nanoTime();
        CommandOutcome outcome = execute(command, CHECK_WITHOUT_LIMIT, start, mayContinue);
        return outcome instanceof CommandOutcome.TimedOut(_, var printed, var survivors)
                ? new CommandOutcome.TimedOut(
                        Duration.ofNanos(System.nanoTime() - start), printed, survivors)
                : outcome;
    }

    private static LongPredicate within(Duration limit, long start) {
        return _ -> System.nanoTime() - start < limit.toNanos();
    }

    /// Terminates what a command has left running: a process, its descendants, and every process that has a mark.
    ///
    /// @param pid -1 if only the mark is known
    /// @param mark an environment variable, as `NAME=value`
    /// @return the processes that could not be terminated
    public static List<Long> terminate(long pid, String mark) {
        return List.copyOf(new ProcessTree(pid, mark).terminate(() -> {}));
    }

    /// One line for people: how the command ended and, if it failed, the last line that it printed.
    public static String describe(CommandLine command, CommandOutcome outcome) {
        return switch (outcome) {
            case CommandOutcome.Exited(int code, _) when code == 0 -> command.name() + " succeeded";
            case CommandOutcome.Exited(int code, _) ->
                    failure(
                            command,
                            "failed with exit status " + code + meaning(code, command),
                            outcome);
            case CommandOutcome.TimedOut(var limit, _, var survivors) ->
                    failure(command, "did not finish within " + killed(limit, survivors), outcome);
            case CommandOutcome.Interrupted(var after, _, var survivors) ->
                    failure(command, "was cancelled after " + killed(after, survivors), outcome);
            case CommandOutcome.NotStarted(var reason) -> command.name() + ": " + reason;
        };
    }

    private static String failure(CommandLine command, String how, CommandOutcome outcome) {
        String line = outcome.lastLine();
        String printed = line.isEmpty() ? "" : "; it printed: " + line;
        return command.name() + " " + how + ": '" + command.text() + "'" + printed;
    }

    private static String killed(Duration after, List<Long> survivors) {
        String spared =
                survivors.isEmpty()
                        ? ""
                        : ", except for these of its processes, which could not be killed: "
                                + survivors;
        return after.toMillis() + " ms and was killed" + spared;
    }

    private CommandOutcome execute(
            CommandLine command, Duration limit, long start, LongPredicate mayContinue) {
        Path program = command.program();
        Optional<Optional<String>> checked =
                Task.start("check " + program, () -> obstacle(program))
                        .await(limit.compareTo(CHECK_MIN) > 0 ? limit : CHECK_MIN);
        if (checked.isEmpty()) {
            return Thread.currentThread().isInterrupted()
                    ? new CommandOutcome.Interrupted(
                            Duration.ofNanos(System.nanoTime() - start), "", List.of())
                    : new CommandOutcome.NotStarted(
                            "the file system of " + program + " is not responding");
        }
        if (checked.get().isPresent()) {
            return new CommandOutcome.NotStarted(checked.get().get());
        }
        String mark = UUID.randomUUID().toString();
        try (OutputPipe pipe = OutputPipe.open()) {
            Process process;
            try {
                process = builder(command, mark, pipe.writingEnd()).start();
            } catch (IOException e) {
                return new CommandOutcome.NotStarted(
                        "cannot start " + program + ": " + e.getMessage());
            } finally {
                pipe.closeWritingEnd();
            }
            var tree = new ProcessTree(process.pid(), MARK + "=" + mark);
            return new Run(process, tree, pipe, mayContinue).toEnd(limit, start);
        } catch (IOException e) {
            return new CommandOutcome.NotStarted(
                    "cannot create a pipe for " + program + ": " + e.getMessage());
        }
    }

    /// Why the program cannot be started. This is the only access of this process to its file system, which may hang: the
    /// program itself is loaded by a shell, under the time limit.
    private static Optional<String> obstacle(Path program) {
        if (!Files.isRegularFile(program)) {
            return Optional.of("there is no file " + program);
        }
        return Files.isExecutable(program)
                ? Optional.empty()
                : Optional.of(program + " is not executable for this user");
    }

    private ProcessBuilder builder(CommandLine command, String mark, File output) {
        var words = new ArrayList<String>(ProcessPriority.commandPrefix());
        words.addAll(sessionStarter);
        words.addAll(List.of("/bin/sh", "-c", AS_A_SERVICE, command.program().toString()));
        words.addAll(command.arguments());
        var builder = new ProcessBuilder(words);
        builder.environment().keySet().removeAll(OF_THE_DAEMON);
        // The user may have no access to root's home and working directory.
        ProcessUser.switchedTo()
                .ifPresent(user -> {
                    builder.directory(new File("/"));
                    builder.environment().put("HOME", user.home().toString());
                    builder.environment().put("USER", user.name());
                    builder.environment().put("LOGNAME", user.name());
                });
        builder.environment().putAll(command.environment());
        builder.environment().put(MARK, mark);
        return builder.redirectInput(Redirect.from(new File("/dev/null")))
                .redirectErrorStream(true)
                .redirectOutput(Redirect.to(output));
    }

    private static String meaning(int code, CommandLine command) {
        return switch (code) {
            case NOT_EXECUTABLE -> " (" + command.program() + " or what it runs is not executable)";
            case NOT_FOUND -> " (" + command.program() + " or what it runs is missing)";
            default -> "";
        };
    }

    private static void log(CommandLine command, CommandOutcome outcome, Duration took) {
        outcome.printedLines().forEach(line -> LOG.info("{} printed: {}", command.name(), line));
        if (outcome.succeeded()) {
            LOG.info("{} succeeded: tookMs={}", command.name(), took.toMillis());
        } else {
            LOG.warn("{}: tookMs={}", describe(command, outcome), took.toMillis());
        }
    }

    /// One command while it runs.
    private record Run(
            Process process, ProcessTree tree, OutputPipe pipe, LongPredicate mayContinue) {
        CommandOutcome toEnd(Duration limit, long start) throws IOException {
            var output = new CappedOutput(CommandLimits.OUTPUT_BYTES_MAX);
            boolean ended = awaitEnd(output);
            if (ended) {
                drain(output);
                return new CommandOutcome.Exited(process.exitValue(), output.text());
            }
            // The signals are sent even if the caller was interrupted.
            boolean interrupted = Thread.interrupted();
            Duration after = Duration.ofNanos(System.nanoTime() - start);
            Set<Long> survivors = tree.terminate(() -> drain(output));
            drain(output);
            if (interrupted) {
                Thread.currentThread().interrupt();
                return new CommandOutcome.Interrupted(after, output.text(), List.copyOf(survivors));
            }
            return new CommandOutcome.TimedOut(limit, output.text(), List.copyOf(survivors));
        }

        /// Waits for the command itself, emptying the pipe meanwhile.
        private boolean awaitEnd(CappedOutput output) throws IOException {
            byte[] buffer = new byte[64 * 1024];
            long pause = WAIT_MILLIS_MIN;
            while (mayContinue.test(process.pid())) {
                int taken = pipe.take(buffer);
                output.add(buffer, taken);
                pause = taken > 0 ? WAIT_MILLIS_MIN : Math.min(pause * 2, WAIT_MILLIS_MAX);
                try {
                    if (process.waitFor(
                            taken == buffer.length ? 0 : pause, TimeUnit.MILLISECONDS)) {
                        return true;
                    }
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    return false;
                }
            }
            return !process.isAlive();
        }

        private void drain(CappedOutput output) throws IOException {
            byte[] buffer = new byte[64 * 1024];
            int total = 0;
            int taken = pipe.take(buffer);
            while (taken > 0 && total < REST_BYTES_MAX) {
                output.add(buffer, taken);
                total += taken;
                taken = pipe.take(buffer);
            }
        }
    }
}
