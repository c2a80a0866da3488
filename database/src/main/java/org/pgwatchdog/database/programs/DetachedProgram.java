package org.pgwatchdog.database.programs;

import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.command.CommandLine;
import org.pgwatchdog.command.CommandOutcome;
import org.pgwatchdog.command.files.DurableFiles;
import org.pgwatchdog.command.files.FileMetadata;
import org.pgwatchdog.command.progress.ChildProcesses;
import org.pgwatchdog.command.progress.LongStep;
import org.pgwatchdog.command.progress.ProcessActivity;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.command.time.Waits;
import org.pgwatchdog.database.BackupProgress;
import org.pgwatchdog.database.DataDirectory;
import org.pgwatchdog.database.files.Disk;
import org.pgwatchdog.database.rebuild.ProgramContinues;

/// Runs the long programs of a server's repair, one at a time, so that they outlive this process.
///
/// A record in the state directory exists from before the start until [#forget]. With it, the next process can [#await] the program
/// and complete the repair. A file lock lets only one process do so. The password is only in the program's environment.
///
/// One thread carries out the repair. Any thread may call [#pending], [#progress] and [#detach].
public final class DetachedProgram {
    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");
    private static final String NOTE = "note.";
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    /// Another process may hold the lock for a moment without having anything to do.
    private static final Duration LOCK_WAIT = Duration.ofSeconds(2);

    /// `pg_rewind` and crash recovery leave no `standby.signal`, and no daemon may be there to create it.
    private static final String THEN_MARK_STANDBY =
            "trap : HUP TERM; \"$@\"; code=$?; umask 077; true >>\"$0/standby.signal\"; exit $code";

    private final DataDirectory data;
    private final Path file;
    private @Nullable ProcessLock lock;
    private volatile boolean detached;

    /// The names are stored in the record.
    public enum Purpose {
        CRASH_RECOVERY,
        DRY_RUN,
        REWIND,
        BASE_BACKUP,
        RESTORE;

        public boolean isPartOfRewind() {
            return this == DRY_RUN || leavesNoStandbySignal();
        }

        boolean leavesNoStandbySignal() {
            return this == CRASH_RECOVERY || this == REWIND;
        }
    }

    /// A program whose result has not been used yet.
    ///
    /// @param notes what is needed to complete the repair
    public record Pending(Purpose purpose, Map<String, String> notes) {}

    /// Runs about once a second. If it throws an exception, the program is terminated.
    public interface Check {
        void run() throws IOException;
    }

    /// Computes a number that changes while the program makes progress.
    public interface Activity {
        Activity OF_ALL_PROCESSES = (pid, _) -> ProcessActivity.ofTree(pid);

        /// Reads the counter, given the beginning and the end of what the program has printed
        long of(long pid, String output);
    }

    private record Stored(Pending pending, ProgramShell shell, String boot) {}

    /// @param file the record; the names of the other files begin with its name
    public DetachedProgram(DataDirectory data, Path file) {
        this.data = data;
        this.file = file.toAbsolutePath();
    }

    /// Calls [#begin] and [#launch]. If the program cannot be launched, it is forgotten.
    public void start(
            Purpose purpose,
            Map<String, String> notes,
            PostgresPrograms programs,
            String name,
            List<String> arguments,
            String password)
            throws IOException {
        begin(purpose, notes);
        try {
            launch(programs, name, arguments, password);
        } catch (IOException e) {
            forget();
            throw e;
        }
    }

    /// Writes the record. If this process ends before [#launch], the outcome is [CommandOutcome.NotStarted].
    public void begin(Purpose purpose, Map<String, String> notes) throws IOException {
        boolean held = lock != null;
        requireLock();
        try {
            if (Files.exists(file)) {
                throw new IOException(
                        "an earlier repair has not been completed; if none of its programs runs, remove "
                                + file);
            }
            ProgramShell shell = shell(UUID.randomUUID());
            shell.createFiles();
            Properties values = new Properties();
            values.setProperty("purpose", purpose.name());
            values.setProperty("id", shell.id().toString());
            values.setProperty("boot", boot());
            notes.forEach((key, value) -> values.setProperty(NOTE + key, value));
            StringWriter text = new StringWriter();
            values.store(text, "pgwatchdog is repairing this server. Do not remove this.");
            Disk.note(file, text.toString());
        } catch (IOException e) {
            if (!held) {
                unlock();
            }
            throw e;
        }
    }

    /// Starts the program, and does not wait for it.
    ///
    /// @param name one of PostgreSQL's programs, or an absolute path
    public void launch(
            PostgresPrograms programs, String name, List<String> arguments, String password)
            throws IOException {
        Stored stored = required();
        CommandLine command = programs.commandLine(name, arguments, password);
        if (stored.pending().purpose().leavesNoStandbySignal()) {
            command = PostgresPrograms.inShell(command, THEN_MARK_STANDBY, data.path().toString());
        }
        String _ = PostgresPrograms.printed(name, stored.shell().start(programs, command));
    }

    public Optional<Pending> pending() {
        return stored().map(Stored::pending);
    }

    /// The last progress that the program has printed.
    public Optional<BackupProgress> progress() {
        return stored().flatMap(stored -> stored.shell().progress());
    }

    /// Makes this process responsible for the pending program.
    ///
    /// @return false if there is none, or if another process is responsible
    public boolean adopt() throws IOException {
        if (tryLock() && pending().isEmpty()) {
            unlock();
        }
        return lock != null;
    }

    public CommandOutcome await(LongStep step) throws IOException {
        return await(step, () -> {});
    }

    /// Waits until the program has ended, and reports its progress to the step.
    ///
    /// @return [CommandOutcome.TimedOut] if it stalled and was terminated; [CommandOutcome.Interrupted] if its shell was killed or
    ///     the host was rebooted, because not even a successful program is known to have synced its files
    /// @throws ProgramContinues after [#detach], or if this thread is interrupted
    public CommandOutcome await(LongStep step, Check check) throws IOException {
        return await(step, check, Activity.OF_ALL_PROCESSES);
    }

    /// The same for a program that can be active without making progress.
    public CommandOutcome await(LongStep step, Check check, Activity activity) throws IOException {
        return await(step, check, activity, _ -> false);
    }

    /// The same, but terminates the program as soon as it has printed this text.
    public CommandOutcome awaitOutput(LongStep step, String text) throws IOException {
        return await(
                step,
                () -> {},
                Activity.OF_ALL_PROCESSES,
                shell -> shell.messages().contains(text));
    }

    private CommandOutcome await(
            LongStep step, Check check, Activity activity, Predicate<ProgramShell> isEnough)
            throws IOException {
        requireLock();
        Stored stored = required();
        if (!stored.boot().equals(boot())) {
            return new CommandOutcome.Interrupted(Duration.ZERO, "", List.of());
        }
        ProgramShell shell = stored.shell();
        Watch watch = new Watch(shell, step, check);
        step.watch(() ->
                ProcessHandle.of(watch.pid).stream()
                        .flatMap(ChildProcesses::of)
                        .mapToLong(program -> activity.of(program.pid(), shell.messages()))
                        .sum());
        boolean ended;
        try {
            ended = step.await(() -> isLeaving() || watch.hasEnded() || isEnough.test(shell));
        } catch (IOException e) {
            leaveIfDetached();
            terminate(shell);
            throw e;
        }
        leaveIfDetached();
        terminate(shell);
        return ended
                ? shell.outcome()
                : new CommandOutcome.TimedOut(
                        Duration.ofMillis(step.progress().elapsedMillis()),
                        shell.messages(),
                        List.of());
    }

    /// Terminates what still runs, and removes the record. Call this when the result has been used or discarded.
    public void forget() throws IOException {
        if (adopt()) {
            try {
                ProgramShell shell = required().shell();
                terminate(shell);
                DurableFiles.delete(file);
                shell.removeFiles();
            } finally {
                unlock();
            }
        }
    }

    /// Leaves the program to the next process: from now on, [#begin] and [#await] throw [ProgramContinues].
    public void detach() {
        detached = true;
    }

    /// The record stays while a process hangs in the kernel, so that no other program is started beside it.
    private static void terminate(ProgramShell shell) throws IOException {
        List<Long> survivors = shell.terminate();
        if (!survivors.isEmpty()) {
            throw new IOException(
                    "these processes of the repair cannot be terminated: " + survivors);
        }
    }

    private boolean isLeaving() {
        return detached || Thread.currentThread().isInterrupted();
    }

    /// Throws [ProgramContinues] if this process is ending.
    public void leaveIfDetached() throws IOException {
        if (isLeaving()) {
            unlock();
            throw new ProgramContinues();
        }
    }

    private void requireLock() throws IOException {
        leaveIfDetached();
        if (!Waits.until(LOCK_WAIT, LOCK_WAIT.dividedBy(20), this::tryLock)) {
            throw new ProgramContinues();
        }
    }

    private boolean tryLock() throws IOException {
        if (lock != null) {
            return true;
        }
        Path path = sibling("-lock");
        try {
            if (!Files.exists(path)) {
                DurableFiles.create(
                        path,
                        new byte[0],
                        FileMetadata.like(file.resolveSibling(".")).withMode(0600).ifPermitted());
            }
        } catch (FileAlreadyExistsException _) {
            // Another process has just created it.
        }
        lock = ProcessLock.tryAcquire(path).orElse(null);
        return lock != null;
    }

    private void unlock() throws IOException {
        if (lock != null) {
            lock.close();
            lock = null;
        }
    }

    private Stored required() throws IOException {
        return stored().orElseThrow(() -> new IOException(file + " is missing or damaged"));
    }

    private Optional<Stored> stored() {
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        try {
            Properties values = new Properties();
            values.load(new StringReader(Files.readString(file)));
            Map<String, String> notes =
                    values.stringPropertyNames().stream()
                            .filter(key -> key.startsWith(NOTE))
                            .collect(
                                    Collectors.toMap(
                                            key -> key.substring(NOTE.length()),
                                            values::getProperty));
            return Optional.of(
                    new Stored(
                            new Pending(Purpose.valueOf(values.getProperty("purpose", "")), notes),
                            shell(UUID.fromString(values.getProperty("id", ""))),
                            values.getProperty("boot", "")));
        } catch (IOException | IllegalArgumentException _) {
            return Optional.empty(); // The next repair reports a record that cannot be read.
        }
    }

    private ProgramShell shell(UUID id) {
        return new ProgramShell(id, sibling("-output"), sibling("-status"));
    }

    private Path sibling(String suffix) {
        return file.resolveSibling(Disk.name(file) + suffix);
    }

    private static String boot() throws IOException {
        return Files.readString(BOOT_ID).strip();
    }

    /// The state of one wait.
    private static final class Watch {
        private final ProgramShell shell;
        private final LongStep step;
        private final Check check;
        private TimeLimit nextCheck = new TimeLimit(Duration.ZERO);
        private long pid = -1;

        Watch(ProgramShell shell, LongStep step, Check check) {
            this.shell = shell;
            this.step = step;
            this.check = check;
        }

        boolean hasEnded() throws IOException {
            if (!shell.runsAs(pid)) {
                // A child of the shell has the same command line for a moment.
                pid = shell.find();
            }
            if (pid > 0 && nextCheck.spent()) {
                shell.progress().ifPresent(now -> step.report(now.copiedBytes(), now.totalBytes()));
                shell.limitOutput();
                check.run();
                nextCheck = new TimeLimit(CHECK_INTERVAL);
            }
            return pid < 0;
        }
    }
}
