package org.pgwatchdog.database;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pgwatchdog.command.CommandLimits;
import org.pgwatchdog.command.CommandOutcome;
import org.pgwatchdog.command.files.DurableFiles;

/// Removes from a stopped server the changes that its primary never received (`pg_rewind`). Blocks.
///
/// @param unfinished exists while the files are neither the old database nor the new one
record Rewind(DataDirectory data, Path unfinished) {
    /// `pg_rewind` copies everything that has changed since the divergence. A source that vanishes ends it sooner.
    private static final Duration LIMIT = Duration.ofDays(1);

    private static final String PROGRAM = "pg_rewind";

    /// With `--progress`, PostgreSQL 12 to 18 print this immediately before the first change.
    private static final String BEGINNING = "need to copy";

    private static final String NOT_REQUIRED = "no rewind required";
    private static final Pattern DIVERGENCE =
            Pattern.compile("diverged at WAL location ([0-9A-F]+)/([0-9A-F]+) on timeline (\\d+)");
    private static final Pattern MISSING_SEGMENT =
            Pattern.compile("could not open file \"[^\"]*/pg_wal/([0-9A-F]{24})\": No such file");

    /// Errors that a host file can cause, for example a symbolic link: the source shows its own links as regular files.
    private static final Pattern FILE_CONFLICT =
            Pattern.compile(
                    "is of different type|is not a (regular file|directory|symbolic link)"
                            + "|could not (open directory|stat file) \"/");

    /// Runs the dry run of `pg_rewind`, which changes no file.
    ///
    /// @throws IOException saying why `pg_rewind` would refuse
    void rehearse(Upstream source) throws IOException {
        CommandOutcome outcome = dryRun(source);
        if (!outcome.succeeded()) {
            throw RewindRefusal.of(outcome);
        }
    }

    /// All steps at once, for a caller that knows that the server has diverged.
    ///
    /// @param source the primary, as `pg_rewind` logs in there
    /// @param upstream the same as a standby does
    void carryOut(Upstream source, Upstream upstream) throws IOException {
        checkFiles();
        if (!data.control().isShutDown()) {
            new CrashRecovery(data).complete();
        }
        Optional<DivergedWal> kept = prepare(source);
        if (kept.isPresent()) {
            execute(kept.get(), source, upstream);
        } else {
            data.markStandby();
            boolean _ = HostFiles.write(data, data.path(), upstream);
        }
    }

    /// Checks that the programs are installed, that the files are intact, and that crash recovery and `pg_rewind` can write them.
    void checkFiles() throws IOException {
        if (Files.exists(unfinished)) {
            throw RewindRefusal.permanent("an earlier run of pg_rewind has not finished", "");
        }
        PostgresPrograms programs = PostgresPrograms.of(data);
        for (String program : List.of("pg_rewind", "pg_controldata")) {
            if (!programs.has(program)) {
                throw RewindRefusal.permanent(
                        program + " is not installed", "install it for future rewinds");
            }
        }
        if (!data.runs()) {
            new FileAccess(data.path().toRealPath()).makeDatabaseWritable();
        }
    }

    /// Checks that `pg_rewind` can succeed, and saves the WAL that it would remove. The database stays intact.
    ///
    /// @return empty if `pg_rewind` finds nothing to rewind
    Optional<DivergedWal> prepare(Upstream source) throws IOException {
        String printed = dryRunWithArchive(source);
        if (printed.contains(NOT_REQUIRED)) {
            return Optional.empty();
        }
        Matcher found = DIVERGENCE.matcher(printed);
        if (!found.find()) {
            throw new IOException("pg_rewind did not report where the servers diverged");
        }
        for (Path location : newTablespaces(source)) {
            new FileAccess(data.path().toRealPath()).checkNewTablespace(location);
        }
        long lsn = (Long.parseLong(found.group(1), 16) << 32) + Long.parseLong(found.group(2), 16);
        WalPosition divergence = new WalPosition(Long.parseLong(found.group(3)), lsn);
        Path stateDirectory = Objects.requireNonNull(unfinished.getParent());
        return Optional.of(DivergedWal.keep(data, divergence, stateDirectory));
    }

    /// Changes the files. The database stays intact if `pg_rewind` refuses, for example because the source has failed.
    void execute(DivergedWal kept, Upstream source, Upstream upstream) throws IOException {
        CommandOutcome outcome = runWithoutHostFiles(source, "--progress");
        if (hasChangedNothing(outcome)) {
            markFinished();
            throw outcome.succeeded()
                    ? RewindRefusal.temporary("the primary has changed since the dry run", "")
                    : RewindRefusal.of(outcome);
        }
        kept.seal();
        String _ = PostgresPrograms.printed(PROGRAM, outcome);
        if (data.runs()) {
            throw new IOException("PostgreSQL was started while pg_rewind changed its files");
        }
        kept.returnCommonSegments(data);
        new StartOverrides(data).removeAll();
        boolean _ = HostFiles.write(data, data.path(), upstream);
        markFinished();
    }

    /// Repeats the dry run as long as it asks for segments that the archive has.
    private String dryRunWithArchive(Upstream source) throws IOException {
        RestoredWal archive = new RestoredWal(data);
        String fetched = "";
        while (true) {
            CommandOutcome outcome = dryRun(source);
            if (outcome.succeeded()) {
                return outcome.printed();
            }
            Matcher missing = MISSING_SEGMENT.matcher(outcome.printed());
            if (!missing.find() || missing.group(1).equals(fetched)) {
                throw RewindRefusal.of(outcome);
            }
            fetched = missing.group(1);
            archive.fetch(fetched);
        }
    }

    /// The host's files stay in place if possible, so that a crash during the dry run leaves a server that can start.
    private CommandOutcome dryRun(Upstream source) throws IOException {
        CommandOutcome outcome = run(PostgresPrograms.of(data), data.path(), source, "--dry-run");
        if (!outcome.succeeded()
                && FILE_CONFLICT.matcher(outcome.printed()).find()
                && !Files.exists(unfinished)) {
            outcome = runWithoutHostFiles(source, "--dry-run");
            markFinished();
        }
        return outcome;
    }

    /// Leaves the rewind marked as unfinished if `pg_rewind` has run.
    private CommandOutcome runWithoutHostFiles(Upstream source, String option) throws IOException {
        PostgresPrograms programs = PostgresPrograms.of(data);
        HostFileShelter shelter = shelter();
        if (shelter.exists()) {
            throw RewindRefusal.temporary(
                    "an interrupted rewind has left this host's files in " + shelter.directory(),
                    "move those that you need into the data directory, and remove that directory");
        }
        if (data.runs()) {
            throw RewindRefusal.temporary("PostgreSQL has been started meanwhile", "");
        }
        StorageLayout layout = StorageLayout.of(data.path());
        if (layout.hasVolumeFiles()) {
            return runInSubdirectories(programs, layout, source, option);
        }
        Disk.note(unfinished, layout.data() + "\n");
        try {
            shelter.moveIn();
        } catch (IOException e) {
            shelter.moveBack();
            markFinished();
            throw e;
        }
        try {
            return run(programs, data.path(), source, option);
        } finally {
            data.markStandby();
            shelter.moveBack();
        }
    }

    /// `pg_rewind` removes every file that the source lacks. That would include the old files that a base backup has kept
    /// on a volume, which are too large to leave it. The database is therefore moved to directories of its own meanwhile.
    private CommandOutcome runInSubdirectories(
            PostgresPrograms programs, StorageLayout layout, Upstream source, String option)
            throws IOException {
        Transfer.checkMovable(layout.data());
        StorageLayout alone = layout.alongside("pgwatchdog-rewind");
        SwapJournal journal = new SwapJournal(data);
        alone.remove();
        alone.createFor(layout.data());
        Disk.note(unfinished, layout.data() + "\n");
        try {
            journal.begin(
                    SwapJournal.Purpose.REWIND,
                    new Transfer(layout, alone, Transfer.Scope.DATABASE, data.version()),
                    new Transfer(alone, layout, Transfer.Scope.DATABASE, data.version()));
            SwapJournal.Swap _ = journal.moveOut();
        } catch (IOException e) {
            if (journal.pending().isPresent()) {
                SwapJournal.Swap _ = journal.finish();
            }
            markFinished();
            throw e;
        }
        try {
            return run(programs, alone.data(), source, option);
        } finally {
            data.markStandby();
            SwapJournal.Swap _ = journal.finish();
        }
    }

    /// Returns the files that an interrupted rewind has moved. The database remains unusable.
    void returnFiles() throws IOException {
        SwapJournal journal = new SwapJournal(data);
        if (journal.isPending(SwapJournal.Purpose.REWIND)) {
            SwapJournal.Swap _ = journal.finish();
        }
        shelter().moveBack();
    }

    private HostFileShelter shelter() throws IOException {
        return HostFileShelter.of(data.path().toRealPath(), unfinished);
    }

    private void markFinished() throws IOException {
        DurableFiles.delete(unfinished);
    }

    /// The directories of the tablespaces that the source has and this server has not.
    private List<Path> newTablespaces(Upstream source) throws IOException {
        PostgresPrograms programs = PostgresPrograms.of(data);
        if (!programs.has("psql")) {
            return List.of();
        }
        return Tablespace.of(source, programs).stream()
                .filter(one ->
                        !Files.exists(data.path().resolve(one.link()), LinkOption.NOFOLLOW_LINKS))
                .map(Tablespace::location)
                .toList();
    }

    /// Whether the complete output shows that `pg_rewind` has ended before its first change.
    private static boolean hasChangedNothing(CommandOutcome outcome) {
        return outcome instanceof CommandOutcome.NotStarted
                || (outcome instanceof CommandOutcome.Exited(int code, String output)
                        && (code == 1 || (code == 0 && output.contains(NOT_REQUIRED)))
                        && !output.isBlank()
                        && output.length() < CommandLimits.OUTPUT_BYTES_MAX / 4
                        && !output.contains(BEGINNING));
    }

    private CommandOutcome run(
            PostgresPrograms programs, Path target, Upstream source, String option)
            throws IOException {
        List<String> words = new ArrayList<>(List.of(option));
        if (data.version() >= 13) {
            // Its own crash recovery would remove WAL that it needs afterwards.
            words.add("--no-ensure-shutdown");
        }
        words.addAll(List.of("-D", target.toString(), "--source-server=" + source.conninfo()));
        return programs.attempt(PROGRAM, words, source.password(), LIMIT);
    }
}
