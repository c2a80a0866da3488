package org.pgwatchdog.database;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.command.CommandOutcome;
import org.pgwatchdog.command.files.DurableFiles;
import org.pgwatchdog.command.progress.LongStep;
import org.pgwatchdog.database.archive.RestoreCommand;
import org.pgwatchdog.database.control.ServerControl;
import org.pgwatchdog.database.control.ServerRewind;
import org.pgwatchdog.database.files.Disk;
import org.pgwatchdog.database.files.HostFiles;
import org.pgwatchdog.database.files.ManagedSetting;
import org.pgwatchdog.database.files.StartOverrides;
import org.pgwatchdog.database.files.StopNote;
import org.pgwatchdog.database.files.Timeouts;
import org.pgwatchdog.database.files.Writeback;
import org.pgwatchdog.database.messages.ProgramFailure;
import org.pgwatchdog.database.process.Postmaster;
import org.pgwatchdog.database.process.PrimaryRestart;
import org.pgwatchdog.database.process.Processes;
import org.pgwatchdog.database.process.RefusedConnections;
import org.pgwatchdog.database.process.Shutdown;
import org.pgwatchdog.database.process.StartupProcess;
import org.pgwatchdog.database.process.StuckShutdown;
import org.pgwatchdog.database.process.WalReceivers;
import org.pgwatchdog.database.programs.CollectedLog;
import org.pgwatchdog.database.programs.ControlData;
import org.pgwatchdog.database.programs.DetachedProgram;
import org.pgwatchdog.database.programs.PostgresPrograms;
import org.pgwatchdog.database.programs.ServerLog;
import org.pgwatchdog.database.programs.ServerSettings;
import org.pgwatchdog.database.rebuild.RebuildMethod;
import org.pgwatchdog.database.rebuild.RebuildOptions;
import org.pgwatchdog.database.rebuild.ServerRebuild;
import org.pgwatchdog.database.replacement.SwapJournal;
import org.pgwatchdog.database.rewind.Rewind;
import org.pgwatchdog.database.startup.KilledServer;
import org.pgwatchdog.database.startup.ScratchDirectory;
import org.pgwatchdog.database.timeline.TimelineFiles;
import org.pgwatchdog.database.timeline.WalContents;
import org.pgwatchdog.database.wal.TimelineReservation;
import org.pgwatchdog.database.wal.WalFiles;
import org.pgwatchdog.database.wal.WalInspection;
import org.pgwatchdog.database.wal.WalSearchCache;

/// One PostgreSQL server of this host, and all that can be done to it without SQL: start, stop, point at a primary, rewind,
/// copy. Each step blocks, with a limit, and throws an [IOException] that says what went wrong. One step at a time.
@SuppressWarnings("exports")
public final class LocalServer implements ServerControl {
    private static final String LOST_COMMITS = ".lost-commits";

    /// Until it accepts connections. It goes on starting after that.
    private static final Duration START_MAX = Duration.ofSeconds(30);

    private static final Duration QUESTION_MAX = Duration.ofSeconds(10);
    private static final Duration NOTE_MAX = Duration.ofSeconds(2);
    private static final Duration DISK_SLOW = Duration.ofMillis(500);
    private static final Duration DISK_MAX = Duration.ofSeconds(20);

    /// From this version on, PostgreSQL applies a new `restore_command` without a restart.
    private static final int RELOADS_RESTORE_COMMAND = 14;

    private final DataDirectory data;
    private final String name;
    private final Path stateDirectory;
    private final Path unfinished;
    private final Path copyOrder;
    private final ServerLog log;
    private final StopNote stopNote;
    private final MaintenanceMarker marker;
    private final StartOverrides overrides;
    private final SwapJournal journal;
    private final DetachedProgram program;
    private final Rebuilder rebuilder;
    private final WalSearchCache walSearches = new WalSearchCache();
    private @Nullable Reading reading;
    private volatile boolean restarting;

    private record Reading(Future<Condition> task, long begun) {}

    /// What the files and processes of a server say.
    ///
    /// @param control empty if the directory is empty or missing
    /// @param timeline the newest of which it has files
    /// @param marked whether it starts as a standby
    /// @param unfinished whether a rewind has begun and not ended
    /// @param copyOrdered whether [#copy] is due, because of [#orderCopy] or because it was interrupted while it moved files
    /// @param freeBytes on the disk of its log
    public record Condition(
            DataDirectory.Role role,
            Optional<ControlFile> control,
            int timeline,
            boolean marked,
            boolean unfinished,
            boolean copyOrdered,
            long freeBytes) {}

    /// @param backend its number in pgpool.conf
    /// @param stateDirectory keeps what must outlive this process
    public LocalServer(int backend, Path dataDirectory, Path stateDirectory) {
        this(backend, dataDirectory, stateDirectory, RebuildOptions.DEFAULTS);
    }

    /// Only for pgwatchdog's own modules.
    public LocalServer(
            int backend, Path dataDirectory, Path stateDirectory, RebuildOptions options) {
        this.name = "backend-" + backend;
        this.stateDirectory = stateDirectory;
        this.data = new DataDirectory(dataDirectory);
        this.unfinished = stateDirectory.resolve(name + ".rewinding");
        this.copyOrder = stateDirectory.resolve(name + ".copy-order");
        this.log = new ServerLog(data, stateDirectory.resolve(name + ".log"));
        this.stopNote = new StopNote(stateDirectory, backend);
        this.marker = new MaintenanceMarker(stateDirectory);
        this.overrides = new StartOverrides(data);
        this.journal = new SwapJournal(data);
        this.program = new DetachedProgram(data, stateDirectory.resolve(name + ".program"));
        this.rebuilder = new Rebuilder(this, options);
    }

    @Override
    public DataDirectory data() {
        return data;
    }

    /// A file or directory in the state directory that belongs to this server.
    Path stateFile(String suffix) {
        return stateDirectory.resolve(name + suffix);
    }

    DetachedProgram program() {
        return program;
    }

    /// Whether a program of a rewind has been started, possibly by an earlier process, and its result has not been used yet.
    @Override
    public boolean hasPendingRewind() {
        return program.pending().filter(it -> it.purpose().isPartOfRewind()).isPresent();
    }

    /// The same for a base backup or a restore.
    @Override
    public boolean hasPendingCopy() {
        return program.pending().filter(it -> !it.purpose().isPartOfRewind()).isPresent();
    }

    /// Makes this process responsible for the pending rewind or copy.
    ///
    /// @return false if there is none, or if another process is responsible
    @Override
    public boolean adoptProgram() throws IOException {
        return program.adopt();
    }

    /// Leaves a running rewind or copy to the next process. The step that waits for it throws [ProgramContinues].
    public void detachFromProgram() {
        program.detach();
    }

    /// Looks at it. May be called during a step.
    ///
    /// @return empty if the disk is slow just now
    /// @throws IOException if the files cannot be read, or if the disk has not answered for a long time
    @Override
    public Optional<Condition> condition() throws IOException {
        Reading now = reading();
        Optional<Condition> condition = Timeouts.answer(now.task(), DISK_SLOW);
        if (condition.isEmpty() && System.nanoTime() - now.begun() > DISK_MAX.toNanos()) {
            throw new IOException(
                    "the disk has not answered for more than " + DISK_MAX.toSeconds() + " s");
        }
        return condition;
    }

    /// Whether reading its files blocks for a long time, as opposed to failing.
    @Override
    public boolean diskHangs() {
        try {
            return Timeouts.answer(reading().task(), DISK_MAX).isEmpty();
        } catch (IOException _) {
            return false;
        }
    }

    /// A disk that hangs keeps one thread, not one for each look.
    private synchronized Reading reading() {
        if (reading == null || reading.task().isDone()) {
            reading = new Reading(Timeouts.begin(this::read), System.nanoTime());
        }
        return reading;
    }

    /// Whether a process of it runs; false if that cannot be found out.
    @Override
    public boolean runs() {
        try {
            return data.runs();
        } catch (IOException _) {
            return false;
        }
    }

    /// Whether a rewind has begun and not ended.
    @Override
    public boolean isHalfRewound() {
        return Files.exists(unfinished);
    }

    /// Whether [#copy] has begun to exchange the files and has not ended. PostgreSQL cannot start until it is called again.
    @Override
    public boolean isHalfReplaced() {
        try {
            return journal.isPending(SwapJournal.Purpose.BASE_BACKUP);
        } catch (IOException _) {
            return false;
        }
    }

    /// How far the base backup of [#copy] is; empty if none is being taken. May be called during that step.
    public Optional<BackupProgress> backupProgress() {
        return hasPendingCopy() ? program.progress() : Optional.empty();
    }

    /// Whether it was pgwatchdog that shut the server down last, in order to start it again.
    @Override
    public boolean awaitsRestart() {
        return stopNote.exists() || (!restarting && marker.hasRestart(name));
    }

    /// Whether it is a former primary that has been kept from the archive and from streaming replication since.
    @Override
    public boolean isIsolated() throws IOException {
        return overrides.isolates();
    }

    /// How far its WAL goes, by its files. Blocks while the search makes progress.
    @Override
    public StoredWal storedWal() throws IOException {
        WalFiles files = new WalFiles(data);
        return Timeouts.files(
                name + "-wal",
                QUESTION_MAX,
                files.filesRead()::get,
                () -> StoredWal.read(files, ControlData.of(data).position()));
    }

    /// What its WAL records show. Only for pgwatchdog's own modules.
    @Override
    public WalContents walContents() {
        return new WalInspection(new WalFiles(data), name + "-wal", walSearches);
    }

    /// The values that `max_connections` and similar parameters must at least have for it to replay its WAL.
    @Override
    public Map<String, Long> requiredLimits() throws IOException {
        return ControlData.of(data).limits();
    }

    private Condition read() throws IOException {
        Optional<SwapJournal.Purpose> swap = journal.pending().map(SwapJournal.Swap::purpose);
        rebuilder.forgetOutdatedDiscard();
        if (swap.isPresent() || rebuilder.isDiscarded() || data.isEmpty()) {
            boolean rewinding = swap.equals(Optional.of(SwapJournal.Purpose.REWIND));
            return new Condition(
                    DataDirectory.Role.STOPPED,
                    rewinding ? Optional.of(ControlFile.UNKNOWN) : Optional.empty(),
                    0,
                    false,
                    rewinding,
                    !rewinding && (swap.isPresent() || Files.exists(copyOrder)),
                    Long.MAX_VALUE);
        }
        ControlFile control = data.control();
        data.postmaster().ifPresent(log::remember);
        return new Condition(
                data.role(),
                Optional.of(control),
                Timeline.newest(data.path()),
                data.isMarkedStandby(),
                isHalfRewound(),
                Files.exists(copyOrder)
                        && Files.readString(copyOrder).strip().equals(control.systemId()),
                freeBytes(data.path().resolve("pg_wal")));
    }

    /// The quick way says zero for an error, too. The other one reads all mounts of the host.
    private static long freeBytes(Path directory) throws IOException {
        long bytes = directory.toFile().getUsableSpace();
        return bytes > 0 ? bytes : Files.getFileStore(directory).getUsableSpace();
    }

    /// Leaves the order to replace this very database by a copy of the primary, and has it start as a standby until then.
    public void orderCopy() throws IOException {
        Disk.note(copyOrder, data.isEmpty() ? "" : data.control().systemId() + "\n");
        if (!data.isEmpty()) {
            data.markStandby();
        }
    }

    /// Remembers that this copy has commits which a rewind discards.
    public void noteLostCommits(DivergedWal kept) throws IOException {
        kept.note(stateFile(LOST_COMMITS));
    }

    /// The last copy with such commits; empty if an operator has removed it.
    public Optional<DivergedWal> lostCommits() throws IOException {
        return DivergedWal.noted(stateFile(LOST_COMMITS));
    }

    /// Starts it as a standby, unless it runs. A former primary is isolated until [#receiveFrom] names a source.
    ///
    /// @param mayResume whether it is the primary still, so that `primary_fencing` may make it one again
    @Override
    public void start(boolean mayResume) throws IOException {
        start(mayResume, List.of());
    }

    /// Restarts a primary as a primary. If it is fenced and its permit expires meanwhile, it may start as a standby. It
    /// [#awaitsRestart] until [#tidyAfterStart], because a server that is terminated early in its start still appears shut down.
    public void restartAsPrimary() throws IOException {
        restarting = true;
        try {
            marker.beginRestart(name);
            Shutdown.stop(data, LongStep.STALL_LIMIT);
            startAsConfigured();
            PrimaryRestart.awaitStart(data, LongStep.STALL_LIMIT);
        } finally {
            restarting = false;
        }
    }

    /// Marks the stopped server as one that [#awaitsRestart] and may become the primary again.
    void orderStartHeldBack() throws IOException {
        data.holdBack();
        stopNote.write(data);
    }

    void startAsConfigured() throws IOException {
        Optional<String> failure = attemptStart();
        if (failure.isPresent()) {
            throw new IOException(failure.get());
        }
    }

    /// The value that its next start would give this parameter, in the parameter's base unit.
    @Override
    public String configuredValue(String parameter) throws IOException {
        return new ServerSettings(data).value(parameter);
    }

    /// The version of the programs that its next start would use, as `server_version` shows it.
    public String installedVersion() throws IOException {
        return PostgresPrograms.of(data)
                .run("postgres", List.of("--version"), "", QUESTION_MAX)
                .replace("postgres (PostgreSQL)", "")
                .strip();
    }

    /// Restarts a standby without its `restore_command`, until [#restoreArchiveAccess].
    @Override
    public void restartWithoutArchive() throws IOException {
        stop();
        start(false, List.of(StartOverrides.NO_ARCHIVE));
    }

    /// Whether its startup process has been waiting for longer than this for a `restore_command` that delivers no data.
    @Override
    public boolean waitsForArchive(Duration limit) throws IOException {
        Optional<ProcessHandle> command =
                data.backgroundProcess("startup")
                        .flatMap(it -> StartupProcess.commandOlderThan(it, limit))
                        .filter(it -> data.isStillStandby() || StartupProcess.restoresHistory(it));
        if (command.isEmpty()) {
            return false;
        }
        Path target = data.path().resolve("pg_wal", "RECOVERYXLOG");
        Instant written = Instant.ofEpochMilli(target.toFile().lastModified());
        return Duration.between(written, Instant.now()).abs().compareTo(limit) > 0;
    }

    /// Whether its replay waits for a query, by the title of its startup process.
    @Override
    public boolean waitsForQuery() throws IOException {
        return data.backgroundProcess("startup").filter(StartupProcess::waitsForQuery).isPresent();
    }

    void start(boolean mayResume, List<String> more) throws IOException {
        if (data.runs()) {
            return;
        }
        if (mayResume) {
            data.holdBack();
        } else if (!data.isMarkedStandby()) {
            data.markStandby();
        }
        new TimelineReservation(data).removeUnused();
        // systemd or the fence may be starting the server too, with the same files.
        overrides.removeAllBut(StandbyStart.UNCHECKED_FORMER_PRIMARY);
        if (!StandbyStart.wasPrimary(data)) {
            new RestoreCommand(data).guardIfReadable();
        }
        overrides.add(StandbyStart.overrides(data));
        overrides.add(more);
        Optional<String> failure = attemptStart();
        List<String> remedies =
                new ArrayList<>(failure.isPresent() ? StandbyStart.raisedLimits(data) : List.of());
        Map<Path, String> foreign = StandbyStart.foreignTimelines(data);
        if (!foreign.isEmpty()) {
            stop();
            for (Path file : foreign.keySet()) {
                DurableFiles.delete(file);
            }
            remedies.add(StartOverrides.NO_ARCHIVE);
        }
        if (!remedies.isEmpty()) {
            overrides.add(remedies);
            failure = attemptStart();
        }
        // They keep a later promotion from choosing the same timeline ID.
        for (Map.Entry<Path, String> file : foreign.entrySet()) {
            Disk.store(data.path(), file.getKey(), file.getValue());
        }
        if (failure.isPresent()) {
            throw new IOException(failure.get());
        }
        tidyAfterStart();
    }

    /// @return why it does not run
    private Optional<String> attemptStart() throws IOException {
        new KilledServer(data).awaitRemoval();
        // The systemd unit would restart a server that has been started meanwhile.
        if (data.runs()) {
            return Optional.empty();
        }
        Map<Path, Long> logged = log.lengths(Path.of("/"));
        Instant begun = Instant.now();
        CommandOutcome outcome = PostgresPrograms.of(data).start(log.target(), START_MAX);
        return data.runs()
                ? Optional.empty()
                : log.lastError(logged)
                        .or(() -> new CollectedLog(data).lastError(begun))
                        .or(this::startupError)
                        .or(() ->
                                Optional.of(
                                        ServerLog.unwritable(logged)
                                                + ProgramFailure.reasonOf(outcome)));
    }

    /// Removes what only the start needed, whoever has started the server. It must be running.
    @Override
    public void tidyAfterStart() throws IOException {
        if (!(awaitsRestart() || overrides.exist()) || !data.runs() || data.isShuttingDown()) {
            return;
        }
        stopNote.remove();
        marker.endRestart(name);
        overrides.removeAllButIsolation();
        if (overrides.restoreMissing()) {
            data.reload();
        }
    }

    /// Gives it its `restore_command` back, and ends the isolation of a former primary. Call this for a former primary
    /// only if it streams from the primary, or if it is or is about to be the primary itself.
    @Override
    public void restoreArchiveAccess() throws IOException {
        if (overrides.exist()) {
            StandbyStart.release(data);
            data.reload();
        }
    }

    /// Whether it is kept from the archive.
    @Override
    public boolean isArchiveSuspended() throws IOException {
        return overrides.suspendsArchive();
    }

    /// Keeps the archive from replacing the WAL of a standby, with its current `restore_command`. A primary gets its own setting back.
    @Override
    public void guardArchive() throws IOException {
        RestoreCommand command = new RestoreCommand(data);
        if (data.role() == DataDirectory.Role.PRIMARY ? command.removeGuard() : command.guard()) {
            data.reload();
        }
    }

    /// Takes its `restore_command` away until [#restoreArchiveAccess]. A backup or a rewound server keeps it, because it may
    /// need the archive to start.
    @Override
    public void suspendArchiveAccess() throws IOException {
        suspendArchiveInFile();
        data.reload();
    }

    private void suspendArchiveInFile() throws IOException {
        if (!Files.exists(data.path().resolve("backup_label"))) {
            overrides.add(
                    List.of(
                            data.version() < RELOADS_RESTORE_COMMAND
                                    ? StartOverrides.GUARD_REFUSES
                                    : StartOverrides.NO_ARCHIVE));
        }
    }

    /// The text of [#notePromotion]; empty if there is none.
    @Override
    public String promotionNote() throws IOException {
        Path file = stateFile(".promotion");
        return Timeouts.files(
                NOTE_MAX, () -> Files.exists(file) ? ConfigurationFiles.read(file) : "");
    }

    /// Stores a text about its last promotion in the state directory. An empty text removes it.
    @Override
    public void notePromotion(String text) throws IOException {
        Path file = stateFile(".promotion");
        boolean _ =
                Timeouts.files(
                        NOTE_MAX,
                        () -> {
                            if (text.isEmpty()) {
                                return DurableFiles.delete(file);
                            }
                            Disk.note(file, text);
                            return true;
                        });
    }

    /// Keeps the next promotion from choosing a timeline number that is in use, by creating the history files that are missing.
    ///
    /// @param own its current timeline
    /// @param highest the highest number that any server is known to have used
    @Override
    public void reserveTimelines(long own, long highest) throws IOException {
        new TimelineReservation(data).reserve(own, highest);
    }

    /// The files of the timelines that it has not reached. Only for pgwatchdog's own modules.
    @Override
    public TimelineFiles timelineFiles() {
        return new LaterTimelines(this);
    }

    /// Whether `pg_ctl` would promote it now. It refuses while a former primary is in crash recovery.
    @Override
    public boolean acceptsPromotion() throws IOException {
        return data.control().isInArchiveRecovery();
    }

    /// Promotes a standby that does not accept connections, and waits a while for the result.
    @Override
    public void promote(Duration limit) throws IOException {
        CommandOutcome _ = PostgresPrograms.of(data).promote(limit);
    }

    /// Writes its dirty pages from the kernel's cache at a pace that lets commits continue. Blocks for at most 30 s.
    public void writeBackDirtyPages() {
        Writeback.attempt(data.path());
    }

    /// Kills all its processes. One that hangs in a write never returns to its client.
    @Override
    public void terminate() throws IOException {
        Processes processes = new Processes();
        data.postmaster()
                .ifPresent(running -> {
                    processes.killChildren(running);
                    processes.kill(running);
                });
    }

    /// Whether it has a WAL receiver, by the titles of its processes.
    @Override
    public boolean hasWalReceiver() throws IOException {
        return data.postmaster().filter(WalReceivers::exists).isPresent();
    }

    /// Ends the connections without a startup packet that keep the server from restarting after a crash. Only for pgwatchdog's own modules.
    public void dismissSilentClients() {
        try {
            data.postmaster().ifPresent(RefusedConnections::terminateBeforeRestart);
        } catch (IOException _) {
            // The server's report says what is wrong with its files.
        }
    }

    /// Terminates its WAL receiver, if it has one, and waits briefly for that process to exit.
    @Override
    public void terminateWalReceiver() throws IOException {
        data.postmaster().ifPresent(WalReceivers::terminate);
    }

    /// Shuts it down in order, and has it start as a standby next time.
    @Override
    public void stop() throws IOException {
        if (data.isEmpty()) {
            return;
        }
        data.markStandby();
        stopNote.write(data);
        Shutdown.stop(data, LongStep.STALL_LIMIT);
    }

    /// Completes a shutdown that pgwatchdog has not requested, without waiting for sessions, standbys or the archive.
    public void completeShutdown() throws IOException {
        Optional<Postmaster> running = data.postmaster();
        if (running.isPresent() && data.isShuttingDown()) {
            new Shutdown(data, running.get(), () -> false).run(LongStep.STALL_LIMIT);
        }
    }

    /// Whether its shutdown appears to wait for something that will never happen. [#completeShutdown] ends that.
    public boolean isShutdownStuck() throws IOException {
        return data.isShuttingDown()
                && data.postmaster().filter(StuckShutdown::seemsStuck).isPresent();
    }

    /// Why it would not start again with its present configuration; empty if no check finds a reason.
    public Optional<String> startupError() {
        return ScratchDirectory.startupErrorOf(data);
    }

    /// The `primary_conninfo` that it has after [#receiveFrom].
    @Override
    public String conninfo(Upstream upstream) {
        return HostFiles.conninfo(data, upstream);
    }

    /// Tells it where to receive from. PostgreSQL 13 and later take that up at once, 12 at its next start. A source
    /// ends the isolation of a former primary, so the caller must have compared the two. Its archive stays suspended until
    /// [#restoreArchiveAccess], because it may contain WAL that the source's timeline has abandoned.
    ///
    /// @return whether that is new to it
    @Override
    public boolean receiveFrom(Upstream upstream) throws IOException {
        if (!upstream.conninfo().isEmpty()) {
            endHoldBack();
        }
        if (overrides.isolates()) {
            if (upstream.conninfo().isEmpty()) {
                return false;
            }
            StandbyStart.release(data);
            suspendArchiveInFile();
        }
        boolean changed = HostFiles.write(data, data.path(), upstream);
        // Also ends its pause between two attempts.
        data.reload();
        return changed;
    }

    /// Records that the server follows another one, so that `primary_fencing` does not resume it as the last primary.
    @Override
    public void endHoldBack() throws IOException {
        data.endHoldBack();
    }

    /// Writes `synchronous_standby_names` into `postgresql.auto.conf`, and reloads.
    @Override
    public void manageSynchronousStandbys(String setting) throws IOException {
        new ManagedSetting(data).set(setting);
        data.reload();
    }

    /// Whether that setting is managed, but `postgresql.auto.conf` no longer has this value, as after `ALTER SYSTEM RESET ALL`.
    @Override
    public boolean lacksSynchronousStandbys(String setting) throws IOException {
        return new ManagedSetting(data).differsFrom(setting);
    }

    /// Whether [#manageSynchronousStandbys] has written a setting that is still there.
    @Override
    public boolean hasManagedSynchronousStandbys() {
        return new ManagedSetting(data).exists();
    }

    /// Removes that setting, and reloads.
    @Override
    public void releaseSynchronousStandbys() throws IOException {
        new ManagedSetting(data).remove();
        data.reload();
    }

    /// Writes `synchronized_standby_slots` into `postgresql.auto.conf`, or removes it if the value is empty, and reloads.
    public void setSynchronizedStandbySlots(String slots) throws IOException {
        String name = "synchronized_standby_slots";
        List<String> lines = slots.isEmpty() ? List.of() : List.of(HostFiles.line(name, slots));
        if (HostFiles.replaceLines(
                data.path(), Pattern.compile("(?is)\\s*" + name + "\\b.*"), lines)) {
            data.reload();
        }
    }

    /// Sets the password for the next connection of its WAL receiver. The current connection is not affected.
    public void usePassword(String password) throws IOException {
        if (!data.isEmpty()) {
            HostFiles.writePassword(data.path(), password);
        }
    }

    /// Logs in at a server as its own receiver would. Does nothing if its installation has no `psql`.
    ///
    /// @param version of that server
    @Override
    public void tryLogin(Upstream upstream, int version) throws IOException {
        PostgresPrograms programs = PostgresPrograms.of(data, version);
        if (programs.has("psql")) {
            List<String> words =
                    List.of(
                            "-XAtw",
                            "-d",
                            upstream.conninfo() + " replication=true",
                            "-c",
                            "IDENTIFY_SYSTEM");
            String _ = programs.run("psql", words, upstream.password(), QUESTION_MAX);
        }
    }

    /// Runs SQL as the owner of the data directory, over the server's socket, also if this process is root's.
    ///
    /// @param sql may have a password: no other user can see it
    /// @return the rows that it printed
    public List<List<String>> askAsOwner(String sql) throws IOException {
        Path script = Files.createTempFile("pgwatchdog", ".sql");
        try {
            Files.writeString(script, sql);
            Disk.ownLike(script, data.path());
            List<String> words =
                    List.of(
                            "-XAtqw",
                            "-F",
                            "\t",
                            "-v",
                            "ON_ERROR_STOP=1",
                            "-d",
                            "postgres",
                            "-h",
                            data.socketDirectory().orElse("localhost"),
                            "-p",
                            Integer.toString(
                                    data.port()
                                            .orElseThrow(() ->
                                                    new IOException("PostgreSQL does not run"))),
                            "-f",
                            script.toString());
            return PostgresPrograms.of(data)
                    .run("psql", words, "", QUESTION_MAX)
                    .lines()
                    .map(line -> List.of(line.split("\t", -1)))
                    .toList();
        } finally {
            Files.delete(script);
        }
    }

    /// Finds out whether the stopped server can be rewound. Changes nothing.
    public void rehearseRewind(Upstream source) throws IOException {
        new Rewinder(this).rehearse(source);
    }

    /// Takes from the stopped server what the primary never got. If this fails and it [#isHalfRewound], it has to be copied anew.
    ///
    /// @param source the primary, with a database to log in to
    public void rewind(Upstream source, Upstream upstream) throws IOException {
        new Rewinder(this).carryOut(source, upstream);
    }

    /// Replaces the database by a base backup of the primary, and leaves it stopped. If an earlier call was interrupted while
    /// it exchanged the files, this call only completes that exchange.
    ///
    /// @param version the primary's major version
    /// @param bytes the size of its databases
    /// @param stillWanted asked when the backup is complete, before the server is stopped
    /// @return the data directory that has the old files now; empty if there were none
    public Optional<Path> copy(
            Upstream upstream, int version, long bytes, BooleanSupplier stillWanted)
            throws IOException {
        ServerRebuild.Supervision supervision =
                (_, _, _) -> {
                    if (!stillWanted.getAsBoolean()) {
                        throw new IOException("the primary has changed during the base backup");
                    }
                    return Optional.of(upstream);
                };
        try {
            return hasPendingCopy()
                    ? rebuilder.resume(supervision)
                    : rebuilder.run(
                            RebuildMethod.COPY,
                            new ServerRebuild.Source(upstream, version, bytes),
                            supervision);
        } finally {
            rebuilder.removeFailedBackup();
        }
    }

    /// Begins a rewind in two steps. Only for pgwatchdog's own modules.
    @Override
    public ServerRewind rewinder() {
        return new Rewinder(this);
    }

    /// All methods of replacing the database. Only for pgwatchdog's own modules.
    @Override
    public ServerRebuild rebuild() {
        return rebuilder;
    }

    /// Puts back the files that an interrupted rewind has moved away.
    void returnRewoundFiles() throws IOException {
        new Rewind(data, unfinished).returnFiles();
    }

    /// Removes the markers that concern a database which is gone.
    void forgetRepairs() throws IOException {
        DurableFiles.delete(unfinished);
        DurableFiles.delete(copyOrder);
    }
}
