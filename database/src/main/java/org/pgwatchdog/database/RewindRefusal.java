package org.pgwatchdog.database;

import java.io.IOException;
import java.io.Serial;
import java.util.regex.Pattern;
import org.pgwatchdog.command.CommandOutcome;
import org.pgwatchdog.database.messages.ProgramFailure;

/// A rewind was not begun, so the database is intact.
public final class RewindRefusal extends IOException {
    @Serial private static final long serialVersionUID = 1L;

    private static final Pattern UNUSABLE_TARGET =
            Pattern.compile(
                    "are from different systems|not compatible with this version"
                            + "|could not find common ancestor|record type is not recognized"
                            + "|could not find previous WAL record|could not read WAL record"
                            + "|\\.history\" for reading: No such file");

    /// An error of the operating system, which `pg_rewind` follows with a message about the WAL record.
    private static final Pattern UNREADABLE_FILE =
            Pattern.compile(
                    "could not (open|read|seek in) file \"[^\"]*\": (?!No such file|read )");

    /// Recent releases of PostgreSQL put the name in quotation marks.
    private static final Pattern NO_FULL_PAGES = Pattern.compile("full_page_writes\"? must be");

    /// An error that the primary has sent, in any language. It says nothing about the target.
    private static final Pattern OF_PRIMARY = Pattern.compile("pg_rewind: (error|fatal): .*\\S:  ");

    private final boolean permanent;
    private final boolean foreignFile;
    private final String remedy;

    private RewindRefusal(String cause, boolean permanent, boolean foreignFile, String remedy) {
        super(cause);
        this.permanent = permanent;
        this.foreignFile = foreignFile;
        this.remedy = remedy;
    }

    /// Only for pgwatchdog's own modules.
    public static RewindRefusal permanent(String cause, String remedy) {
        return new RewindRefusal(cause, true, false, remedy);
    }

    /// Only for pgwatchdog's own modules.
    public static RewindRefusal temporary(String cause, String remedy) {
        return new RewindRefusal(cause, false, false, remedy);
    }

    /// Only for pgwatchdog's own modules.
    public static RewindRefusal foreignFile(String cause, String remedy) {
        return new RewindRefusal(cause, false, true, remedy);
    }

    /// Classifies a failure of `pg_rewind` by its output. An unknown cause counts as temporary.
    /// Only for pgwatchdog's own modules.
    @SuppressWarnings("exports")
    public static RewindRefusal of(CommandOutcome outcome) {
        String cause = "pg_rewind failed: " + ProgramFailure.reasonOf(outcome);
        String printed = outcome.printed();
        if (printed.contains("wal_log_hints")) {
            return permanent(cause, "set wal_log_hints = on on all servers for future rewinds");
        }
        if (NO_FULL_PAGES.matcher(printed).find()) {
            return permanent(cause, "set full_page_writes = on on all servers");
        }
        if (OF_PRIMARY.matcher(printed).find()) {
            return temporary(
                    cause,
                    "check that the primary has a free connection, and run pgwatchdog doctor on its host");
        }
        return UNUSABLE_TARGET.matcher(printed).find() && !UNREADABLE_FILE.matcher(printed).find()
                ? permanent(cause, "")
                : temporary(cause, "");
    }

    /// Whether another attempt would fail in the same way.
    public boolean isPermanent() {
        return permanent;
    }

    /// Whether the cause is a file that belongs to another user than PostgreSQL's. A base backup may fail on it too.
    public boolean isCausedByForeignFile() {
        return foreignFile;
    }

    /// What an operator can change; empty if nothing is known.
    public String remedy() {
        return remedy;
    }
}
