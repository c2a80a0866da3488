package org.pgwatchdog.database.rewind;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pgwatchdog.command.CommandLimits;
import org.pgwatchdog.command.CommandOutcome;
import org.pgwatchdog.database.RewindRefusal;
import org.pgwatchdog.database.Upstream;
import org.pgwatchdog.database.WalPosition;

/// The arguments of `pg_rewind`, and the meaning of its output.
public final class PgRewind {
    public static final String PROGRAM = "pg_rewind";

    /// With `--progress`, PostgreSQL 12 to 19 print this when all is planned, immediately before the first change.
    public static final String BEGINNING = "need to copy";

    /// The program is idle while the source lists its files, and terminating it later ruins the database.
    public static final Duration STALL_LIMIT = Duration.ofMinutes(10);

    private static final String NOT_REQUIRED = "no rewind required";
    private static final String POSITION = " ([0-9A-F]+)/([0-9A-F]+) on timeline (\\d+)";
    private static final Pattern DIVERGENCE =
            Pattern.compile("diverged at WAL location" + POSITION);
    private static final Pattern CHECKPOINT =
            Pattern.compile("last common checkpoint at" + POSITION);
    private static final Pattern ERROR = Pattern.compile("pg_rewind: (error|fatal):");
    private static final Pattern MISSING_SEGMENT =
            Pattern.compile("could not open file \"[^\"]*/pg_wal/([0-9A-F]{24})\": No such file");

    /// Errors that a host file can cause, for example a symbolic link: the source shows its own links as regular files.
    private static final Pattern FILE_CONFLICT =
            Pattern.compile(
                    "is of different type|is not a (regular file|directory|symbolic link)"
                            + "|could not (open directory|stat file) \"/");

    /// What a dry run has found.
    ///
    /// @param checkpoint the record of the last checkpoint before the divergence
    public record Plan(WalPosition divergence, WalPosition checkpoint) {}

    private PgRewind() {}

    public static List<String> arguments(
            int version, Path target, Upstream source, boolean dryRun) {
        List<String> words = new ArrayList<>(List.of("--progress"));
        if (dryRun) {
            words.add("--dry-run");
        }
        if (version >= 13) {
            // Its own crash recovery would remove WAL that it needs afterwards.
            words.add("--no-ensure-shutdown");
        }
        words.addAll(List.of("-D", target.toString(), "--source-server=" + source.conninfo()));
        return words;
    }

    /// Whether a dry run has found no obstacle. It may have been terminated at the [#BEGINNING].
    static boolean hasPassed(CommandOutcome dryRun) {
        return dryRun.succeeded()
                || (dryRun.printed().contains(BEGINNING)
                        && !ERROR.matcher(dryRun.printed()).find());
    }

    /// Reads the result of a dry run.
    ///
    /// @return empty if there is nothing to rewind
    /// @throws RewindRefusal if the dry run has failed
    public static Optional<Plan> plan(CommandOutcome dryRun) throws IOException {
        if (!hasPassed(dryRun)) {
            throw RewindRefusal.of(dryRun);
        }
        return dryRun.printed().contains(NOT_REQUIRED)
                ? Optional.empty()
                : Optional.of(new Plan(position(DIVERGENCE, dryRun), position(CHECKPOINT, dryRun)));
    }

    private static WalPosition position(Pattern line, CommandOutcome outcome) throws IOException {
        Matcher found = line.matcher(outcome.printed());
        if (!found.find()) {
            throw new IOException("pg_rewind did not report where the servers diverged");
        }
        long lsn = (Long.parseLong(found.group(1), 16) << 32) + Long.parseLong(found.group(2), 16);
        return new WalPosition(Long.parseLong(found.group(3)), lsn);
    }

    public static Optional<String> missingSegment(CommandOutcome outcome) {
        return MISSING_SEGMENT
                .matcher(outcome.printed())
                .results()
                .map(found -> found.group(1))
                .findFirst();
    }

    public static boolean mayHaveFailedOnHostFile(CommandOutcome dryRun) {
        return !hasPassed(dryRun) && FILE_CONFLICT.matcher(dryRun.printed()).find();
    }

    /// Whether the output shows that the program has ended before its first change. Its last message must be there, because a
    /// full disk may have cut the output short.
    public static boolean hasChangedNothing(CommandOutcome outcome) {
        return outcome instanceof CommandOutcome.NotStarted
                || (outcome instanceof CommandOutcome.Exited(int code, String output)
                        && ((code == 1 && ERROR.matcher(output).find())
                                || (code == 0 && output.contains(NOT_REQUIRED)))
                        && output.length() < CommandLimits.OUTPUT_BYTES_MAX / 4
                        && !output.contains(BEGINNING));
    }
}
