package org.pgwatchdog.database;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.pgwatchdog.command.files.DurableFiles;
import org.pgwatchdog.command.progress.ProcessStart;
import org.pgwatchdog.database.control.ServerFiles;
import org.pgwatchdog.database.files.Disk;
import org.pgwatchdog.database.files.HostFiles;
import org.pgwatchdog.database.files.StorageLayout;
import org.pgwatchdog.database.process.ExitWatch;
import org.pgwatchdog.database.process.Postmaster;
import org.pgwatchdog.database.process.PreallocatedCalls;
import org.pgwatchdog.database.process.ProcessStat;
import org.pgwatchdog.database.process.ServerProcesses;

/// The data directory of a PostgreSQL server: what its files say about the server, and the file that makes it a standby.
///
/// Every method reads anew, and may wait for the disk. Thread-safe.
///
/// @param path where PostgreSQL has it (`data_directory`), a symbolic link or not
@SuppressWarnings("exports")
public record DataDirectory(Path path) implements ServerFiles {
    /// Older servers have their settings for a standby in `recovery.conf`.
    /// Only for pgwatchdog's own modules.
    public static final int VERSION_MIN = 12;

    private static final String STANDBY = "standby.signal";
    private static final String HELD_BACK = "held back by pgwatchdog\n";
    private static final String RECOVERY = "recovery.signal";

    private static final int SIGHUP = 1;

    private static final String PROCESS = "postmaster.pid";

    /// The lines of that file with the start time, the port, the directory of the socket, and what the server is doing.
    private static final int START_LINE = 3;

    private static final int PORT_LINE = 4;

    private static final int SOCKET_LINE = 5;
    private static final int STATUS_LINE = 8;

    /// The entries that can appear in a directory after it has been emptied.
    private static final Pattern LEFTOVERS =
            Pattern.compile(
                    "pg_wal|standby\\.signal.*|postgresql\\.auto\\.conf.*|pgwatchdog\\.(pgpass|overrides|applied|restore).*"
                            + "|postmaster\\.(pid|opts)|log|current_logfiles|core(\\.[0-9]+)?");

    /// What a server does.
    public enum Role {
        /// No process of it runs.
        STOPPED,
        /// It accepts writes, or is about to.
        PRIMARY,
        /// It only replays what others wrote.
        STANDBY
    }

    /// The main version of PostgreSQL that the files belong to, such as 15; 9 for all of 9.x.
    ///
    /// @throws IOException saying why this is no data directory that can be read
    @Override
    public int version() throws IOException {
        Path file = path.resolve("PG_VERSION");
        try {
            String text = Files.readString(file, StandardCharsets.US_ASCII).strip();
            return Integer.parseInt(text.split("\\.", 2)[0]);
        } catch (NoSuchFileException e) {
            throw new IOException(path + " is not a PostgreSQL data directory: no PG_VERSION", e);
        } catch (NumberFormatException e) {
            throw new IOException(file + " has no version", e);
        }
    }

    /// What the server does now.
    @Override
    public Role role() throws IOException {
        Optional<Postmaster> postmaster = postmaster();
        return postmaster.isEmpty() ? Role.STOPPED : role(postmaster.get());
    }

    /// Whether a signal has stopped the postmaster, as fencing does.
    public boolean isSuspended() throws IOException {
        return postmaster().filter(ProcessStat::isSuspended).isPresent();
    }

    /// Whether a process of it runs.
    /// Only for pgwatchdog's own modules.
    public boolean runs() throws IOException {
        return role() != Role.STOPPED;
    }

    /// What the server of that process does. PostgreSQL removes the two files at the end of a promotion, before it accepts
    /// the first write. It reads them only when it starts: if somebody has made one since, it goes on as it was.
    ///
    /// While such a server is starting, it counts as a standby: `pg_control` may still describe its previous run, and the clock
    /// may have been set back since the file was made. The caller must ask again when the start is complete.
    /// Only for pgwatchdog's own modules.
    @SuppressWarnings("exports")
    public Role role(Postmaster postmaster) throws IOException {
        for (String name : List.of(STANDBY, RECOVERY)) {
            Path file = path.resolve(name);
            if (Files.exists(file)) {
                return hasCompletedStart()
                                && isLater(file, postmaster)
                                && control().isPrimaryAtWork()
                        ? Role.PRIMARY
                        : Role.STANDBY;
            }
        }
        return Role.PRIMARY;
    }

    /// Whether a server that started as a standby still is one.
    /// Only for pgwatchdog's own modules.
    public boolean isStillStandby() {
        return isMarkedStandby() || Files.exists(path.resolve(RECOVERY));
    }

    private boolean isLater(Path file, Postmaster postmaster) throws IOException {
        FileTime made = Files.getLastModifiedTime(file);
        // The start time in postmaster.pid stays comparable with a file after a clock step.
        Optional<Instant> started =
                line(START_LINE)
                        .map(DataDirectory::number)
                        .filter(seconds -> seconds > 0)
                        .map(Instant::ofEpochSecond)
                        .or(() -> ProcessHandle.of(postmaster.pid()).flatMap(ProcessStart::of));
        // Both can be up to a second early.
        return started.isPresent()
                && made.toInstant().isAfter(started.get().plus(Duration.ofSeconds(1)));
    }

    /// What the server last wrote down about itself.
    public ControlFile control() throws IOException {
        return ControlFile.of(path);
    }

    /// Whether there is no database: the directory is missing, or has only what an empty volume, a prepared `pg_wal`, pgwatchdog or
    /// an exiting server leaves in it.
    public boolean isEmpty() throws IOException {
        try (Stream<Path> entries = Files.list(path)) {
            return entries.allMatch(entry ->
                    StorageLayout.staysOnVolume(entry)
                            || LEFTOVERS.matcher(Disk.name(entry)).matches());
        } catch (NoSuchFileException _) {
            return true;
        }
    }

    /// The path without symbolic links, even if the directory has been removed.
    /// Only for pgwatchdog's own modules.
    public Path realPath() throws IOException {
        Path existing = Files.isSymbolicLink(path) ? path : Disk.nearest(path);
        return existing.toRealPath().resolve(existing.relativize(path));
    }

    /// This directory, followed by those of the tablespaces, and of the WAL if `pg_wal` is a link or a mount point.
    public List<Path> directories() throws IOException {
        return StorageLayout.of(path).directories();
    }

    /// Removes an empty `lost+found` of another user from each of the [#directories]. `pg_basebackup` and `pg_rewind` fail if
    /// their source server has a directory that it cannot read.
    public void removeEmptyLostAndFound() throws IOException {
        StorageLayout.of(path).removeEmptyLostAndFound();
    }

    /// The first process of the running server; empty if none runs. `postmaster.pid` alone proves nothing: a server that
    /// was killed leaves it behind, and its process id may belong to another process by now.
    /// Only for pgwatchdog's own modules.
    @SuppressWarnings("exports")
    public Optional<Postmaster> postmaster() throws IOException {
        long pid = line(1).map(DataDirectory::number).orElse(0L);
        // A server in single-user mode has a minus before its id. It has no clients.
        return pid > 1 ? running(pid) : Optional.empty();
    }

    /// The process `startup`, `checkpointer` or `walwriter` of the running server; empty if it has none now.
    public Optional<ProcessHandle> backgroundProcess(String name) throws IOException {
        Optional<Postmaster> postmaster = postmaster();
        return postmaster.isEmpty()
                ? Optional.empty()
                : new ServerProcesses(postmaster.get()).find(name);
    }

    /// Runs an action on another thread when a [#backgroundProcess] exits, or at once if the kernel cannot report that.
    ///
    /// @return tells whether the exit is still being awaited; otherwise the caller must poll
    public static BooleanSupplier onExit(ProcessHandle process, Runnable action) {
        return ExitWatch.start(process.pid(), process::isAlive, () -> true, action)::isWaiting;
    }

    /// Has the server read its configuration again, if it runs.
    void reload() throws IOException {
        postmaster()
                .ifPresent(running -> {
                    int _ = new PreallocatedCalls(0).kill(running.pid(), SIGHUP);
                });
    }

    /// Removes the file with the process id, as a server does that shuts down. Only if no child of it runs any more.
    void removePostmasterFile() throws IOException {
        Files.deleteIfExists(path.resolve(PROCESS));
    }

    /// Whether somebody has asked the running server to shut down. It says so in its file (PostgreSQL 10 and later).
    public boolean isShuttingDown() throws IOException {
        return line(STATUS_LINE).equals(Optional.of("stopping"));
    }

    /// Whether its postmaster runs and has not completed its start.
    /// Only for pgwatchdog's own modules.
    public boolean isStarting() throws IOException {
        return runs() && !hasCompletedStart();
    }

    /// The status line is written only after the shared memory has been allocated.
    private boolean hasCompletedStart() throws IOException {
        return line(STATUS_LINE)
                .filter(status -> !status.isEmpty() && !status.equals("starting"))
                .isPresent();
    }

    /// The port of the server that runs, or ran last; empty if it shut down in order.
    public OptionalInt port() throws IOException {
        long port = line(PORT_LINE).map(DataDirectory::number).orElse(0L);
        return port > 0 ? OptionalInt.of((int) port) : OptionalInt.empty();
    }

    /// The directory of the running server's socket; empty if it has none.
    public Optional<String> socketDirectory() throws IOException {
        return line(SOCKET_LINE).filter(directory -> directory.startsWith("/"));
    }

    /// The socket of the running server, if another program has removed its file.
    public Optional<Path> missingSocket() throws IOException {
        String name = ".s.PGSQL." + port().orElse(0);
        Optional<Path> socket =
                socketDirectory()
                        .map(directory -> Path.of(directory, name))
                        .filter(Files::notExists);
        return socket.isPresent() && runs() && !isShuttingDown() ? socket : Optional.empty();
    }

    /// Whether the group may write to the directory, or other users have any access. PostgreSQL then refuses to start.
    public boolean hasInvalidPermissions() throws IOException {
        return ((int) Files.getAttribute(path, "unix:mode") & 0b000_010_111) != 0;
    }

    /// `postgresql.auto.conf`, if it exists but the server's user may not read it. PostgreSQL then skips it without an error.
    /// Only for pgwatchdog's own modules.
    public Optional<Path> unreadableSettings() throws IOException {
        Path file = path.resolve(HostFiles.AUTO);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        // This process can be root's.
        boolean isPrivateToOther =
                !Files.getOwner(file).equals(Files.getOwner(path))
                        && ((int) Files.getAttribute(file, "unix:mode") & 0b000_100_100) == 0;
        return Optional.of(file).filter(_ -> isPrivateToOther || !Files.isReadable(file));
    }

    /// A line of the file `postmaster.pid`, counted from 1; empty if the file or the line is missing.
    private Optional<String> line(int number) throws IOException {
        try {
            return Files.readAllLines(path.resolve(PROCESS), StandardCharsets.UTF_8).stream()
                    .skip(number - 1L)
                    .findFirst()
                    .map(String::strip);
        } catch (NoSuchFileException _) {
            return Optional.empty();
        }
    }

    private static long number(String text) {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException _) {
            return 0;
        }
    }

    /// That process, if its working directory is the data directory, as every process of PostgreSQL has it.
    private Optional<Postmaster> running(long pid) throws IOException {
        long started = ProcessStat.started(pid);
        return started != 0 && worksHere(pid)
                ? Optional.of(new Postmaster(pid, started))
                : Optional.empty();
    }

    private boolean worksHere(long pid) throws IOException {
        try {
            return Files.isSameFile(ProcessStat.file(pid, "cwd"), path);
        } catch (NoSuchFileException _) {
            return false;
        } catch (AccessDeniedException _) {
            // Another user's, or a PostgreSQL with more rights than this process.
            return isPostgres(pid);
        }
    }

    /// Only for pgwatchdog's own modules.
    public static boolean isPostgres(long pid) throws IOException {
        Path words = ProcessStat.file(pid, "cmdline");
        String program = Files.readString(words, StandardCharsets.ISO_8859_1).split("\0", 2)[0];
        return program.endsWith("postgres") || program.endsWith("postmaster");
    }

    /// Whether the server will start as a standby.
    public boolean isMarkedStandby() {
        return Files.exists(path.resolve(STANDBY));
    }

    /// Has the server start as a standby next time. When this returns, that is on the disk.
    public void markStandby() throws IOException {
        // Creating or emptying a file is atomic, and also works on a full disk.
        Path file = path.resolve(STANDBY);
        try (FileChannel channel =
                FileChannel.open(
                        file,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.TRUNCATE_EXISTING,
                        StandardOpenOption.WRITE,
                        LinkOption.NOFOLLOW_LINKS)) {
            Disk.fileIn(path).applyTo(file);
            channel.force(true);
        }
        DurableFiles.syncName(file);
    }

    /// Has the server start as a standby next time, only because nobody knows yet whether it may be a primary. Changes nothing if
    /// it would do so anyway.
    void holdBack() throws IOException {
        if (!isMarkedStandby()) {
            try {
                DurableFiles.create(
                        path.resolve(STANDBY),
                        HELD_BACK.getBytes(StandardCharsets.UTF_8),
                        Disk.fileIn(path));
            } catch (IOException e) {
                // Even without room for the text, the server must not start as a primary.
                if (!isMarkedStandby()) {
                    markStandby();
                    throw e;
                }
                DurableFiles.sync(path);
            }
        }
    }

    /// Whether the server starts as a standby only for that reason. `primary-fence.sh` writes the same.
    boolean isHeldBack() throws IOException {
        Path file = path.resolve(STANDBY);
        return Files.exists(file)
                && Files.readString(file, StandardCharsets.UTF_8).equals(HELD_BACK);
    }

    /// Makes a server that is held back an ordinary standby, which fencing never resumes as the primary. The file is not
    /// created if a promotion has just removed it, and keeps its time, on which [#role] relies.
    void endHoldBack() throws IOException {
        Path file = path.resolve(STANDBY);
        try {
            if (isHeldBack()) {
                FileTime made = Files.getLastModifiedTime(file);
                try (FileChannel channel =
                        FileChannel.open(
                                file, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
                    channel.truncate(0).force(true);
                }
                Files.setLastModifiedTime(file, made);
            }
        } catch (NoSuchFileException _) {
            // It has been promoted.
        }
    }
}
