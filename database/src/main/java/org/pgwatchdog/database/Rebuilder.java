package org.pgwatchdog.database;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.command.CommandOutcome;
import org.pgwatchdog.command.progress.LongStep;
import org.pgwatchdog.command.time.Waits;
import org.pgwatchdog.database.files.Disk;
import org.pgwatchdog.database.files.FileTrees;
import org.pgwatchdog.database.files.FreeSpace;
import org.pgwatchdog.database.files.StorageLayout;
import org.pgwatchdog.database.process.SuspendedServer;
import org.pgwatchdog.database.programs.DetachedProgram;
import org.pgwatchdog.database.programs.PostgresPrograms;
import org.pgwatchdog.database.rebuild.ProgramContinues;
import org.pgwatchdog.database.rebuild.RebuildMethod;
import org.pgwatchdog.database.rebuild.RebuildOptions;
import org.pgwatchdog.database.rebuild.ServerRebuild;
import org.pgwatchdog.database.replacement.BackupDestination;
import org.pgwatchdog.database.replacement.BaseCopy;
import org.pgwatchdog.database.replacement.OldDatabase;
import org.pgwatchdog.database.replacement.PgBasebackup;
import org.pgwatchdog.database.replacement.SourceSize;
import org.pgwatchdog.database.replacement.SwapJournal;
import org.pgwatchdog.database.wal.WalFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Orders the steps of a rebuild, so that a crash at any point leaves the old database, the new one, or a server that cannot start.
final class Rebuilder implements ServerRebuild {
    private static final Logger LOG = LoggerFactory.getLogger(Rebuilder.class);

    /// XFS, Btrfs and ZFS free the blocks of deleted files in the background.
    private static final Duration SPACE_RETURNS = Duration.ofSeconds(30);

    private static final Duration PAUSE = Duration.ofMillis(500);

    private final LocalServer server;
    private final DataDirectory data;
    private final RebuildOptions options;
    private final OldDatabase old;
    private final FileTrees trees;
    private final BackupRestore restore;
    private @Nullable BaseCopy failed;

    private interface Work {
        void run() throws IOException;
    }

    Rebuilder(LocalServer server, RebuildOptions options) {
        this.server = server;
        this.data = server.data();
        this.options = options;
        this.old = new OldDatabase(data, server.stateFile(".discarded"));
        this.trees = new FileTrees(data, options.stallLimit());
        this.restore = new BackupRestore(server, old, options);
    }

    @Override
    public boolean isDiscarded() {
        return old.isDiscarded() || restore.isUnfinished();
    }

    @Override
    public boolean hasCommand() {
        return !options.command().isEmpty();
    }

    /// Ends the permission to delete files if an operator has restored the server by hand.
    void forgetOutdatedDiscard() throws IOException {
        if (Files.exists(old.marker()) && !isDiscarded()) {
            old.forget();
        }
    }

    @Override
    public Optional<Path> run(RebuildMethod method, Source source, Supervision supervision)
            throws IOException {
        if (server.program().pending().isPresent()) {
            throw new IOException("another repair of this server has not finished");
        }
        if (!Files.exists(data.path())) {
            Disk.createDataDirectory(data.path());
        }
        if (new SwapJournal(data).isPending(SwapJournal.Purpose.BASE_BACKUP)) {
            return finishSwap();
        }
        restore.abort();
        forgetOutdatedDiscard();
        server.returnRewoundFiles();
        PostgresPrograms programs = PostgresPrograms.of(data, source.version());
        if (!method.usesCommand()) {
            return copy(
                    method == RebuildMethod.DISCARD_AND_COPY || isDiscarded(),
                    source,
                    programs,
                    supervision);
        }
        new BaseCopy(old, source.version(), StorageLayout.of(data.path())).remove(trees);
        restore.check();
        discard(supervision);
        return restoring(() -> {
            boolean empties = method == RebuildMethod.DISCARD_AND_RESTORE;
            // Recovery would replay any diverged segments that the command leaves in place.
            trees.delete(empties ? old.files(source.version()) : List.of(old.wal()));
            restore.start(programs, empties);
            restore.complete(supervision);
        });
    }

    private Optional<Path> copy(
            boolean discards, Source source, PostgresPrograms programs, Supervision supervision)
            throws IOException {
        StorageLayout layout = StorageLayout.of(data.path());
        SourceSize size = measure(source, programs, discards || layout.hasTablespaces());
        BackupDestination destination = new BackupDestination(layout, size.tablespaces());
        destination.prepare(source.version(), old.versionOr(source.version()) == source.version());
        BaseCopy copy = new BaseCopy(old, source.version(), destination.layout());
        copy.remove(trees);
        if (discards) {
            destination.checkSpace(size.bytes(), trees.measure(old.files(source.version())));
            discard(supervision);
            trees.delete(old.files(source.version()));
            boolean _ = Waits.until(SPACE_RETURNS, PAUSE, () -> destination.hasSpace(size.bytes()));
        } else {
            destination.checkSpace(size.bytes());
        }
        return copying(
                copy,
                () -> {
                    copy.staged().createFor(data.path());
                    List<String> words =
                            PgBasebackup.arguments(
                                    source.upstream(),
                                    size.tablespaces(),
                                    copy.staged(),
                                    options.maxRate());
                    server.program()
                            .start(
                                    DetachedProgram.Purpose.BASE_BACKUP,
                                    copy.notes(),
                                    programs,
                                    PgBasebackup.PROGRAM,
                                    words,
                                    source.upstream().password());
                    complete(copy, supervision, false);
                });
    }

    /// @param required if false, the replication login is enough. `pg_basebackup` then writes any tablespace directly to its
    ///     location, which must be empty
    private SourceSize measure(Source source, PostgresPrograms programs, boolean required)
            throws IOException {
        try (LongStep step =
                LongStep.begin(data.path(), LongStep.Kind.SIZING, options.stallLimit())) {
            CommandOutcome outcome = SourceSize.ask(source.upstream(), programs, step);
            if (required || outcome instanceof CommandOutcome.TimedOut) {
                requireSuccess("measuring the primary's databases", outcome, step);
            }
            return SourceSize.parse(outcome.printed(), source.bytes());
        }
    }

    private void discard(Supervision supervision) throws IOException {
        if (old.isDiscarded()) {
            return;
        }
        Optional<WalPosition> divergence = supervision.prepareDiscard();
        server.program().leaveIfDetached();
        if (!data.runs()) {
            SuspendedServer.killRemnants(data);
        }
        Optional<DivergedWal> saved = Optional.empty();
        if (divergence.isPresent()) {
            DivergedWal kept =
                    DivergedWal.keep(
                            data,
                            divergence.get(),
                            Objects.requireNonNull(old.marker().getParent()));
            kept.seal();
            saved = Optional.of(kept);
        }
        old.discard();
        server.forgetRepairs();
        supervision.discarded(saved);
    }

    @Override
    public Optional<Path> resume(Supervision supervision) throws IOException {
        DetachedProgram.Pending pending =
                server.program()
                        .pending()
                        .orElseThrow(() -> new IOException("no rebuild is pending"));
        if (pending.purpose() == DetachedProgram.Purpose.RESTORE) {
            return restoring(() -> {
                if (restore.isUnfinished()) {
                    restore.complete(supervision);
                }
            });
        }
        BaseCopy copy;
        try {
            copy = BaseCopy.ofNotes(old, pending.notes());
        } catch (IOException e) {
            server.program().forget();
            throw e;
        }
        return copying(
                copy,
                () -> {
                    if (data.role() == DataDirectory.Role.PRIMARY) {
                        throw new IOException("the server runs as a primary");
                    }
                    if (!server.isHalfReplaced()) {
                        complete(copy, supervision, true);
                    }
                });
    }

    private void complete(BaseCopy copy, Supervision supervision, boolean resumed)
            throws IOException {
        try (LongStep step =
                LongStep.begin(data.path(), LongStep.Kind.BASE_BACKUP, options.stallLimit())) {
            DetachedProgram program = server.program();
            PgBasebackup backup =
                    new PgBasebackup(copy.staged(), supervision::checkpoint, options.stallLimit());
            FreeSpace space = new FreeSpace(copy.destination().directories());
            CommandOutcome outcome = program.await(step, space::check, backup::activity);
            requireSuccess(PgBasebackup.PROGRAM, outcome, step);
        }
        DataDirectory result = new DataDirectory(copy.staged().data());
        Upstream upstream =
                awaitAcceptance(
                        server,
                        supervision,
                        result.control().systemId(),
                        StoredWal.read(new WalFiles(result), result.control().checkpoint()));
        if (data.runs()) {
            server.stop();
        }
        SuspendedServer.killRemnants(data);
        copy.beginSwap(upstream, resumed);
    }

    /// Runs the steps of a base backup up to the beginning of the swap, and then completes the swap.
    private Optional<Path> copying(BaseCopy copy, Work work) throws IOException {
        withProgram(work, () -> failed = copy);
        return finishSwap();
    }

    private Optional<Path> restoring(Work work) throws IOException {
        withProgram(work, restore::abort);
        old.forget();
        return Optional.empty();
    }

    /// Removes the record of the program after this work, unless the rebuild is to be resumed.
    private void withProgram(Work work, Work afterFailure) throws IOException {
        try {
            work.run();
        } catch (ProgramContinues e) {
            throw e;
        } catch (IOException e) {
            try {
                server.program().forget();
                afterFailure.run();
            } catch (IOException second) {
                LOG.warn("could not clean up after the failed rebuild of {}", data.path(), second);
            }
            throw e;
        }
        server.program().forget();
    }

    private Optional<Path> finishSwap() throws IOException {
        Optional<Path> kept = BaseCopy.finish(data, old.isDiscarded());
        old.forget();
        server.forgetRepairs();
        return kept;
    }

    @Override
    public void removeFailedBackup() {
        try {
            if (failed != null) {
                failed.remove(trees);
            }
        } catch (IOException e) {
            LOG.warn("could not remove the failed base backup of {}", data.path(), e);
        }
        failed = null;
    }

    /// Waits until a primary is there with which the new files can be compared.
    static Upstream awaitAcceptance(
            LocalServer server, Supervision supervision, String systemId, StoredWal wal)
            throws IOException {
        long begun = System.nanoTime();
        while (true) {
            server.program().leaveIfDetached();
            Optional<Upstream> upstream =
                    supervision.accept(systemId, wal, Duration.ofNanos(System.nanoTime() - begun));
            if (upstream.isPresent()) {
                return upstream.get();
            }
            boolean _ = Waits.sleep(PAUSE);
        }
    }

    static void requireSuccess(String name, CommandOutcome outcome, LongStep step)
            throws IOException {
        switch (outcome) {
            case CommandOutcome.TimedOut _ -> throw new IOException(step.describeStall());
            case CommandOutcome.Interrupted _ ->
                    throw new IOException(
                            name + " was interrupted by a signal or a restart of the host");
            case CommandOutcome.Exited(int code, String output)
                    when code > 128 || (code != 0 && output.isBlank()) ->
                    throw new IOException(name + " ended with exit status " + code);
            default -> {
                String _ = PostgresPrograms.printed(name, outcome);
            }
        }
    }
}
