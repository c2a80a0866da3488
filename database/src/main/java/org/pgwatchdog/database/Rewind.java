package org.pgwatchdog.database;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.pgwatchdog.command.CommandLimits;
import org.pgwatchdog.command.CommandOutcome;

/// Takes from a stopped server what its primary never got (`pg_rewind`). Blocks.
///
/// @param unfinished exists while the files are neither the old database nor the new one
record Rewind(DataDirectory data, Path unfinished) {
    /// It copies all that has changed since the two went apart. A source that vanishes ends it sooner.
    private static final Duration LIMIT = Duration.ofDays(1);

    private static final String PROGRAM = "pg_rewind";

    /// What it prints before it changes the first file, in PostgreSQL 12 to 18.
    private static final String BEGINNING = "rewinding from last common checkpoint";

    /// Does all that a rewind does, but changes no file.
    ///
    /// @throws IOException saying why `pg_rewind` would refuse
    void rehearse(Upstream source) throws IOException {
        CommandOutcome outcome = run(PostgresPrograms.of(data), source, List.of("--dry-run"));
        String _ = PostgresPrograms.printed(PROGRAM, outcome);
    }

    /// A rewind that is refused leaves the database as it was: its source may have failed, or somebody may have started it.
    ///
    /// @param source the primary, as `pg_rewind` logs in there
    /// @param upstream the same as a standby does
    void carryOut(Upstream source, Upstream upstream) throws IOException {
        HostFiles own = HostFiles.of(data.path());
        PostgresPrograms programs = PostgresPrograms.of(data);
        boolean wasWhole = !Files.exists(unfinished);
        Disk.note(unfinished, data.path().toRealPath() + "\n");
        CommandOutcome outcome;
        try {
            outcome = run(programs, source, List.of());
        } finally {
            own.putInto(data.path());
            data.markStandby();
        }
        if (wasWhole && isRefusal(outcome)) {
            Files.delete(unfinished);
        }
        String _ = PostgresPrograms.printed(PROGRAM, outcome);
        if (outcome.printed().contains(BEGINNING) && data.runs()) {
            throw new IOException("PostgreSQL was started while pg_rewind changed its files");
        }
        boolean _ = HostFiles.write(data, data.path(), upstream);
        Files.delete(unfinished);
    }

    /// Whether it has failed before its first change, by output that is whole.
    private static boolean isRefusal(CommandOutcome outcome) {
        return outcome instanceof CommandOutcome.NotStarted
                || (outcome instanceof CommandOutcome.Exited(int code, String output)
                        && code == 1
                        && !output.isBlank()
                        && output.length() < CommandLimits.OUTPUT_BYTES_MAX / 4
                        && !output.contains(BEGINNING));
    }

    private CommandOutcome run(PostgresPrograms programs, Upstream source, List<String> options)
            throws IOException {
        List<String> words = new ArrayList<>(options);
        words.addAll(List.of("-D", data.path().toString(), "--source-server=" + source.conninfo()));
        return programs.attempt(PROGRAM, words, source.password(), LIMIT);
    }
}
