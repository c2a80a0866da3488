package org.pgwatchdog.database.rewind;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.pgwatchdog.command.files.DurableFiles;
import org.pgwatchdog.command.progress.LongStep;
import org.pgwatchdog.database.DataDirectory;
import org.pgwatchdog.database.RewindRefusal;
import org.pgwatchdog.database.files.Disk;
import org.pgwatchdog.database.files.StorageLayout;
import org.pgwatchdog.database.programs.PostgresPrograms;
import org.pgwatchdog.database.replacement.FileAccess;
import org.pgwatchdog.database.replacement.HostFileShelter;
import org.pgwatchdog.database.replacement.SwapJournal;
import org.pgwatchdog.database.replacement.Transfer;

/// Prepares the files of a stopped server for `pg_rewind`, and puts them back afterwards. `Rewinder` runs the program.
///
/// @param unfinished exists while the files are neither the old database nor the new one
public record Rewind(DataDirectory data, Path unfinished) {
    public boolean isUnfinished() {
        return Files.exists(unfinished);
    }

    public void requireFinished() throws RewindRefusal {
        if (isUnfinished()) {
            throw RewindRefusal.permanent("an earlier run of pg_rewind has not finished", "");
        }
    }

    /// Checks that the programs are installed, that the files are intact, and that crash recovery and `pg_rewind` can write them.
    public void checkFiles() throws IOException {
        requireFinished();
        PostgresPrograms programs = PostgresPrograms.of(data);
        for (String program : List.of("pg_rewind", "pg_controldata")) {
            if (!programs.has(program)) {
                throw RewindRefusal.permanent(
                        program + " is not installed", "install it for future rewinds");
            }
        }
        if (!data.runs()) {
            try (LongStep step = LongStep.begin(data.path(), LongStep.Kind.REWIND)) {
                new FileAccess(data.path().toRealPath()).makeDatabaseWritable(step);
            }
        }
    }

    /// Marks the rewind as unfinished, and separates the host's files from the database until [#returnFiles].
    ///
    /// @return the directory that has the database
    public Path separateHostFiles() throws IOException {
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
            return moveToSubdirectories(layout);
        }
        Disk.note(unfinished, layout.data() + "\n");
        shelter.moveIn();
        return data.path();
    }

    /// `pg_rewind` removes every file that the source lacks. That would include the old files that a base backup has kept
    /// on a volume, which are too large to leave it. The database is therefore moved to directories of its own meanwhile.
    private Path moveToSubdirectories(StorageLayout layout) throws IOException {
        Transfer.checkMovable(layout.data());
        StorageLayout alone = layout.alongside("pgwatchdog-rewind");
        SwapJournal journal = new SwapJournal(data);
        alone.remove();
        alone.createFor(layout.data());
        Disk.note(unfinished, layout.data() + "\n");
        journal.begin(
                SwapJournal.Purpose.REWIND,
                new Transfer(layout, alone, Transfer.Scope.DATABASE, data.version()),
                new Transfer(alone, layout, Transfer.Scope.DATABASE, data.version()));
        SwapJournal.Swap _ = journal.moveOut();
        return alone.data();
    }

    /// Undoes the moves of [#separateHostFiles], even if it was interrupted. The rewind remains unfinished.
    public void returnFiles() throws IOException {
        SwapJournal journal = new SwapJournal(data);
        if (journal.isPending(SwapJournal.Purpose.REWIND)) {
            SwapJournal.Swap _ = journal.finish();
        }
        shelter().moveBack();
    }

    private HostFileShelter shelter() throws IOException {
        return HostFileShelter.of(data.path().toRealPath(), unfinished);
    }

    public void markFinished() throws IOException {
        DurableFiles.delete(unfinished);
    }
}
