package org.pgwatchdog.database.programs;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import org.pgwatchdog.command.Account;
import org.pgwatchdog.command.CommandLimits;
import org.pgwatchdog.command.CommandLine;
import org.pgwatchdog.command.CommandOutcome;
import org.pgwatchdog.command.CommandRunner;
import org.pgwatchdog.command.files.DurableFiles;
import org.pgwatchdog.database.BackupProgress;
import org.pgwatchdog.database.files.Disk;
import org.pgwatchdog.database.process.ProcessStat;

/// The shell that runs a [DetachedProgram], and the files in which it leaves the output and the exit status.
///
/// A random ID is in the shell's command line and in the environment of all its descendants. No process ID is stored, because it
/// could be reused. The shell has its own session, and holds no pipe of the daemon and no file in `/tmp`.
record ProgramShell(UUID id, Path output, Path status) {
    private static final String VARIABLE = "PGWATCHDOG_PROGRAM_ID";

    /// The status is overwritten in place, which needs no free space.
    private static final String SCRIPT =
            """
            output=$1 status=$2
            shift 2
            : >>"$output" && printf run 1<>"$status" || exit
            { trap : HUP TERM; "$@"; printf %03d $? 1<>"$status"; } >>"$output" 2>&1 &
            """;

    private static final String NOT_STARTED = "new";
    private static final Duration START_MAX = Duration.ofMinutes(1);

    /// This much is read from each end of the output.
    private static final int PART_BYTES = CommandLimits.OUTPUT_BYTES_MAX / 2;

    /// A longer output is truncated to its first part.
    private static final long OUTPUT_BYTES_MAX = 16 << 20;

    void createFiles() throws IOException {
        removeFiles();
        Disk.note(output, "");
        Disk.note(status, NOT_STARTED);
    }

    void removeFiles() throws IOException {
        DurableFiles.delete(output);
        DurableFiles.delete(status);
    }

    /// Starts the program as the owner of the data directory. The shell is root's only if the directory of its files is.
    CommandOutcome start(PostgresPrograms programs, CommandLine program) throws IOException {
        boolean inRootsDirectory =
                Account.owning(status.resolveSibling(".")).filter(Account::isRoot).isPresent();
        CommandLine command =
                inRootsDirectory
                        ? around(programs.asOwner(program))
                        : programs.asOwner(around(program));
        return new CommandRunner().runQuietly(command, START_MAX);
    }

    private CommandLine around(CommandLine program) {
        return PostgresPrograms.inShell(
                        program, SCRIPT, mark(), output.toString(), status.toString())
                .with(VARIABLE, id.toString());
    }

    private String mark() {
        return VARIABLE + "=" + id;
    }

    /// Finds the process ID of the shell; -1 if it does not run.
    long find() {
        return ProcessHandle.allProcesses()
                .mapToLong(ProcessHandle::pid)
                .filter(this::runsAs)
                .findFirst()
                .orElse(-1);
    }

    boolean runsAs(long pid) {
        try {
            return Files.readString(ProcessStat.file(pid, "cmdline"), StandardCharsets.ISO_8859_1)
                    .contains("\0" + mark() + "\0");
        } catch (IOException _) {
            return false; // The process has exited.
        }
    }

    /// Terminates the shell and all that it has started, even if the shell itself has been killed.
    ///
    /// @return the processes that could not be terminated
    List<Long> terminate() {
        return CommandRunner.terminate(find(), mark());
    }

    /// How the program has ended. The shell must have exited, and the host must not have been rebooted since.
    CommandOutcome outcome() {
        String code = read(status);
        if (code.matches("[0-9]{3}")) {
            return new CommandOutcome.Exited(Integer.parseInt(code), messages());
        }
        return code.equals(NOT_STARTED)
                ? new CommandOutcome.NotStarted("it was not started")
                : new CommandOutcome.Interrupted(Duration.ZERO, messages(), List.of());
    }

    /// The beginning and the end of the output, without the progress reports.
    String messages() {
        return read(output)
                .lines()
                .filter(line -> !BackupProgress.LINE.matcher(line.strip()).lookingAt())
                .collect(Collectors.joining("\n"));
    }

    Optional<BackupProgress> progress() {
        return BackupProgress.lastIn(read(output));
    }

    void limitOutput() throws IOException {
        if (output.toFile().length() > OUTPUT_BYTES_MAX) {
            try (FileChannel channel =
                    FileChannel.open(output, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
                channel.truncate(PART_BYTES);
            }
        }
    }

    private static String read(Path file) {
        try (InputStream in = Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS)) {
            String head = new String(in.readNBytes(PART_BYTES), StandardCharsets.UTF_8);
            long skipped = in.skip(Math.max(0, Files.size(file) - 2L * PART_BYTES));
            return head
                    + (skipped > 0 ? "\n" : "")
                    + new String(in.readNBytes(PART_BYTES), StandardCharsets.UTF_8);
        } catch (IOException _) {
            return ""; // Without its status, the program counts as interrupted.
        }
    }
}
