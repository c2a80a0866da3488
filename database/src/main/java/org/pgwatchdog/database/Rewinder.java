package org.pgwatchdog.database;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.pgwatchdog.command.CommandOutcome;
import org.pgwatchdog.command.progress.LongStep;
import org.pgwatchdog.database.control.ServerRewind;
import org.pgwatchdog.database.files.HostFiles;
import org.pgwatchdog.database.files.StartOverrides;
import org.pgwatchdog.database.programs.DetachedProgram;
import org.pgwatchdog.database.programs.DetachedProgram.Purpose;
import org.pgwatchdog.database.programs.PostgresPrograms;
import org.pgwatchdog.database.rewind.CrashRecovery;
import org.pgwatchdog.database.rewind.PgRewind;
import org.pgwatchdog.database.rewind.RestoredWal;
import org.pgwatchdog.database.rewind.Rewind;
import org.pgwatchdog.database.rewind.RewindSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Rewinds a server that is not running, in two steps. The first step leaves the database intact, so that the caller can
/// report the saved WAL and check the primary once more. Both steps block. If this process ends during either, the next one must
/// call [#resume].
@SuppressWarnings("exports")
public final class Rewinder implements ServerRewind {
    private static final Logger LOG = LoggerFactory.getLogger(Rewinder.class);

    /// The keys of the notes of a [DetachedProgram]. A dry run has no notes.
    private static final String SAVED_WAL = "saved-wal";

    private static final String DIVERGENCE = "divergence";
    private static final String CONNINFO = "conninfo";
    private static final String SLOT = "slot";

    private final DataDirectory data;
    private final Rewind files;
    private final DetachedProgram program;
    private final CrashRecovery recovery;
    private final RestoredWal archive;

    /// If the server still runs, its environment is remembered for `restore_command`.
    public Rewinder(LocalServer server) {
        this.data = server.data();
        this.files = new Rewind(data, server.stateFile(".rewinding"));
        this.program = server.program();
        this.recovery = new CrashRecovery(data, program);
        this.archive = new RestoredWal(data);
    }

    /// Completes crash recovery, checks that the rewind and the following recovery can succeed, and saves the diverged WAL.
    ///
    /// @param source the primary, with a database to log in to
    /// @param timeline the primary's timeline
    /// @param ancestors the history of that timeline
    /// @return empty if there is nothing that `pg_rewind` would rewind
    /// @throws RewindRefusal if the cause is known; after any other exception, another attempt may succeed
    @Override
    public Optional<DivergedWal> prepare(
            Upstream source, long timeline, List<WalPosition> ancestors) throws IOException {
        files.checkFiles();
        if (!recovery.hasDiverged(timeline, ancestors)) {
            return Optional.empty();
        }
        recovery.complete();
        RewindSource primary = new RewindSource(data, source);
        Optional<PgRewind.Plan> plan = plan(primary);
        if (plan.isEmpty()) {
            return Optional.empty();
        }
        if (!primary.canBeQueried()) {
            return Optional.of(keep(plan.get()));
        }
        NeededWal needed = new NeededWal(primary, plan.get(), timeline, ancestors);
        needed.checkAvailable(archive);
        DivergedWal kept = keep(plan.get());
        needed.preserveIn(kept);
        needed.fetchFirstSegments(archive, kept);
        needed.checkRoom();
        return Optional.of(kept);
    }

    /// Runs `pg_rewind`. If this fails and [LocalServer#isHalfRewound] is true, the server needs a new base backup.
    ///
    /// @param kept the result of [#prepare]
    /// @param upstream where the server receives its WAL afterwards
    @Override
    public void execute(DivergedWal kept, Upstream source, Upstream upstream) throws IOException {
        launch(
                source,
                true,
                Map.of(
                        SAVED_WAL, kept.directory().toString(),
                        DIVERGENCE, Long.toString(kept.divergence().offset()),
                        CONNINFO, upstream.conninfo(),
                        SLOT, upstream.slot()));
        complete(kept, upstream);
    }

    /// Completes the step that an earlier process has begun. Fails as [#execute] does.
    ///
    /// @param password for streaming from the primary
    /// @return false if that step was only a part of [#prepare]
    @Override
    public boolean resume(String password) throws IOException {
        DetachedProgram.Pending pending =
                program.pending().orElseThrow(() -> new IOException("no rewind is pending"));
        Map<String, String> notes = pending.notes();
        if (pending.purpose() == Purpose.CRASH_RECOVERY) {
            CommandOutcome _ = recovery.await();
        } else if (pending.purpose() == Purpose.DRY_RUN || !files.isUnfinished()) {
            CommandOutcome _ = awaitDryRun(true);
        } else {
            WalPosition divergence =
                    new WalPosition(0, Long.parseLong(notes.getOrDefault(DIVERGENCE, "0")));
            complete(
                    new DivergedWal(
                            Path.of(Objects.requireNonNull(notes.get(SAVED_WAL))),
                            divergence,
                            0,
                            0),
                    new Upstream(
                            notes.getOrDefault(CONNINFO, ""),
                            notes.getOrDefault(SLOT, ""),
                            password));
            return true;
        }
        return false;
    }

    /// Runs the dry run of `pg_rewind`, which changes no file of the database.
    void rehearse(Upstream source) throws IOException {
        Optional<PgRewind.Plan> _ = PgRewind.plan(dryRun(new RewindSource(data, source)));
    }

    /// All steps at once, for a caller that knows that the server has diverged and that the primary has retained its WAL.
    void carryOut(Upstream source, Upstream upstream) throws IOException {
        files.checkFiles();
        if (!data.control().isShutDown()) {
            recovery.complete();
        }
        Optional<PgRewind.Plan> plan = plan(new RewindSource(data, source));
        if (plan.isPresent()) {
            execute(keep(plan.get()), source, upstream);
        } else {
            data.markStandby();
            boolean _ = HostFiles.write(data, data.path(), upstream);
        }
    }

    private DivergedWal keep(PgRewind.Plan plan) throws IOException {
        return DivergedWal.keep(
                data, plan.divergence(), Objects.requireNonNull(files.unfinished().getParent()));
    }

    /// Repeats the dry run as long as it asks for segments that the archive has.
    private Optional<PgRewind.Plan> plan(RewindSource primary) throws IOException {
        CommandOutcome outcome = dryRun(primary);
        Optional<String> missing = PgRewind.missingSegment(outcome);
        while (missing.isPresent()) {
            String fetched = missing.get();
            archive.fetch(fetched);
            outcome = dryRun(primary);
            missing = PgRewind.missingSegment(outcome).filter(name -> !name.equals(fetched));
        }
        Optional<PgRewind.Plan> plan = PgRewind.plan(outcome);
        if (plan.isPresent() && primary.canBeQueried()) {
            primary.checkNewTablespaces();
            primary.checkTransfer();
        }
        return plan;
    }

    /// The host's files stay in place if possible, so that a crash during the dry run leaves a server that can start.
    private CommandOutcome dryRun(RewindSource primary) throws IOException {
        boolean skipsTransfer = primary.canBeQueried();
        launch(primary.source(), false, Map.of());
        CommandOutcome outcome = awaitDryRun(skipsTransfer);
        if (PgRewind.mayHaveFailedOnHostFile(outcome)) {
            launch(primary.source(), true, Map.of());
            outcome = awaitDryRun(skipsTransfer);
        }
        return outcome;
    }

    private void launch(Upstream source, boolean withoutHostFiles, Map<String, String> notes)
            throws IOException {
        PostgresPrograms programs = PostgresPrograms.of(data);
        int version = data.version();
        boolean dryRun = notes.isEmpty();
        files.requireFinished();
        program.begin(dryRun ? Purpose.DRY_RUN : Purpose.REWIND, notes);
        Path target;
        try {
            target = withoutHostFiles ? files.separateHostFiles() : data.path();
        } catch (IOException e) {
            abandon();
            throw e;
        }
        try {
            program.launch(
                    programs,
                    PgRewind.PROGRAM,
                    PgRewind.arguments(version, target, source, dryRun),
                    source.password());
        } catch (IOException e) {
            // A launch that has only timed out may still change files, so the outcome decides.
            LOG.warn("could not start pg_rewind: {}", e.getMessage());
        }
    }

    /// A dry run fetches all the data that the rewind needs, and discards it.
    private CommandOutcome awaitDryRun(boolean skipsTransfer) throws IOException {
        CommandOutcome outcome;
        try (LongStep step = beginStep()) {
            outcome =
                    skipsTransfer
                            ? program.awaitOutput(step, PgRewind.BEGINNING)
                            : program.await(step);
        }
        abandon();
        return outcome;
    }

    /// Ends a run that has not changed the database.
    private void abandon() throws IOException {
        try {
            if (files.isUnfinished()) {
                files.returnFiles();
                files.markFinished();
            }
        } finally {
            program.forget();
        }
    }

    /// Can be repeated if this process ends at any point.
    private void complete(DivergedWal kept, Upstream upstream) throws IOException {
        CommandOutcome outcome;
        try (LongStep step = beginStep()) {
            outcome = program.await(step);
        }
        if (PgRewind.hasChangedNothing(outcome)) {
            abandon();
            throw outcome.succeeded()
                    ? RewindRefusal.temporary("the primary has changed since the dry run", "")
                    : RewindRefusal.of(outcome);
        }
        try {
            data.markStandby();
            files.returnFiles();
            kept.seal();
            String _ = PostgresPrograms.printed(PgRewind.PROGRAM, outcome);
            if (data.runs()) {
                throw new IOException("PostgreSQL was started while pg_rewind changed its files");
            }
            kept.returnCommonSegments(data);
            new StartOverrides(data).removeAll();
            boolean _ = HostFiles.write(data, data.path(), upstream);
            files.markFinished();
        } finally {
            program.forget();
        }
    }

    private LongStep beginStep() {
        return LongStep.begin(data.path(), LongStep.Kind.REWIND, PgRewind.STALL_LIMIT);
    }
}
