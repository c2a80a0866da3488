package org.pgwatchdog.database;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pgwatchdog.database.wal.WalFiles;

/// The timeline of a server. Each promotion begins a higher one, and leaves a file about it in the log's directory, which a
/// standby fetches, too. PostgreSQL itself finds the newest one by these files.
///
/// A server that is just being promoted has already the first segment of its new timeline when `standby.signal` goes, but not
/// yet that file. So the names of the segments count, too.
public final class Timeline {
    private static final Pattern FILE = Pattern.compile("([0-9A-F]{8})(\\.history|[0-9A-F]{16})");

    private Timeline() {}

    /// The newest timeline that the server knows; 0 if its log cannot be read.
    public static int newest(Path dataDirectory) {
        DataDirectory data = new DataDirectory(dataDirectory);
        WalFiles files = new WalFiles(data);
        try {
            // A server that is neither a standby nor a primary is in that moment of a promotion.
            if (files.isLarge() && (data.isStillStandby() || data.control().isOfPrimary())) {
                long recorded = data.control().checkpoint().timeline();
                return files.timelinesWithHistory().stream().reduce(recorded, Math::max).intValue();
            }
        } catch (IOException _) {
            // The listing needs no pg_control.
        }
        return newestInListing(dataDirectory);
    }

    private static int newestInListing(Path dataDirectory) {
        int newest = 1;
        try (DirectoryStream<Path> files =
                Files.newDirectoryStream(dataDirectory.resolve("pg_wal"), "0*")) {
            for (Path file : files) {
                Matcher name = FILE.matcher(file.getFileName().toString());
                newest =
                        name.matches()
                                ? Math.max(newest, Integer.parseUnsignedInt(name.group(1), 16))
                                : newest;
            }
            return newest;
        } catch (IOException | RuntimeException _) { // A directory may end in the middle.
            return 0;
        }
    }

    /// The timeline from which the newest one has branched off; 0 if there is none or the WAL cannot be read.
    public static int beforeNewest(Path dataDirectory) {
        int newest = newest(dataDirectory);
        try {
            List<WalPosition> history =
                    TimelineHistory.read(new DataDirectory(dataDirectory), newest);
            return history.isEmpty() ? Math.max(0, newest - 1) : (int) history.getLast().timeline();
        } catch (IOException _) {
            return 0;
        }
    }
}
