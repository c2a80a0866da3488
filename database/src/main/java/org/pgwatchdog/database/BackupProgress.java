package org.pgwatchdog.database;

import java.util.Optional;
import java.util.regex.Pattern;

/// How far a running base backup is, as `pg_basebackup --progress` reports it.
///
/// @param totalBytes an estimate, which grows if the database does
public record BackupProgress(long copiedBytes, long totalBytes) {
    /// Only for pgwatchdog's own modules.
    public static final Pattern LINE = Pattern.compile("(\\d{1,15})/(\\d{1,15}) kB \\(\\d+%\\)");

    /// The last report in the output of `pg_basebackup`.
    /// Only for pgwatchdog's own modules.
    public static Optional<BackupProgress> lastIn(String output) {
        return LINE.matcher(output)
                .results()
                .reduce((_, later) -> later)
                .map(found ->
                        new BackupProgress(
                                Long.parseLong(found.group(1)) << 10,
                                Long.parseLong(found.group(2)) << 10));
    }
}
