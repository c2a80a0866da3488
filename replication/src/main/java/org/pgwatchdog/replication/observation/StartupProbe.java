package org.pgwatchdog.replication.observation;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pgwatchdog.command.progress.ProcessActivity;
import org.pgwatchdog.database.LocalServer;

/// Reads from `/proc` what the startup process of a local server is doing, which needs no connection. Not thread-safe.
final class StartupProbe {
    /// The title names a segment: its timeline, the upper half of its LSN, and its number within that half.
    private static final Pattern RECOVERING =
            Pattern.compile(" (?:recovering|waiting for) [0-9A-F]{8}([0-9A-F]{8})([0-9A-F]{8})");

    private final LocalServer server;
    private Optional<ProcessHandle> process = Optional.empty();

    /// Empty if the process was asleep at the last call of [#hasWorked].
    private OptionalLong activity = OptionalLong.empty();

    private long segmentStart;

    StartupProbe(LocalServer server) {
        this.server = server;
    }

    /// Whether the process has been at work since the last call, for example syncing files or replaying one large record.
    ///
    /// A process that waits for WAL also reads files every few seconds, but is asleep almost all the time. Its activity
    /// therefore counts only if it was awake at both calls.
    boolean hasWorked() {
        OptionalLong before = activity;
        activity = OptionalLong.empty();
        try {
            long pid = pid();
            if (!read(pid, "status").contains("State:\tS")) {
                activity = OptionalLong.of(ProcessActivity.of(pid));
            }
        } catch (IOException _) {
            // The process has exited.
        }
        return before.isPresent() && activity.isPresent() && !activity.equals(before);
    }

    /// Returns the LSN at which the segment in replay begins; zero before the first one, or if `update_process_title` is off.
    long replayed() {
        try {
            Matcher title = RECOVERING.matcher(read(pid(), "cmdline"));
            if (title.find()) {
                long size = segmentSize();
                long start =
                        (Long.parseLong(title.group(1), 16) << 32)
                                + Long.parseLong(title.group(2), 16) * size;
                // Each attempt to read an incomplete record can return to the previous segment.
                segmentStart = start == segmentStart - size ? segmentStart : start;
            }
        } catch (IOException _) {
            // The process has exited, or there is no segment yet.
        }
        return segmentStart;
    }

    private long segmentSize() throws IOException {
        try (DirectoryStream<Path> files =
                Files.newDirectoryStream(
                        server.data().path().resolve("pg_wal"), "[0-9A-F]".repeat(24))) {
            Iterator<Path> segments = files.iterator();
            if (!segments.hasNext()) {
                throw new IOException("pg_wal contains no segment");
            }
            return Files.size(segments.next());
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
    }

    private long pid() throws IOException {
        if (process.filter(ProcessHandle::isAlive).isEmpty()) {
            segmentStart = 0;
            process = server.data().backgroundProcess("startup");
        }
        return process.orElseThrow(() -> new IOException("there is no startup process")).pid();
    }

    private static String read(long pid, String name) throws IOException {
        return Files.readString(
                Path.of("/proc", Long.toString(pid), name), StandardCharsets.ISO_8859_1);
    }
}
