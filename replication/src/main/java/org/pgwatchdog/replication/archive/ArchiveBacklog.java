package org.pgwatchdog.replication.archive;

import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.command.progress.LongStep;
import org.pgwatchdog.command.scheduling.Scheduler;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.database.ArchiveStatus;
import org.pgwatchdog.database.DataDirectory;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.database.WalArchive;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.replication.step.Polling;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Archives the WAL files that a former primary had not archived when it became a standby.
///
/// With `archive_mode = on`, a standby runs no archiver, and the new primary has marked the segments that it received as
/// archived. Without this class the archive would have a gap. Files of the current timeline are left to the primary, whose
/// `archive_command` could otherwise fail for ever on a file that is in the archive already.
///
/// One thread calls [#advance] and [#drain]. Any thread may call [#warning] and [#close].
public final class ArchiveBacklog implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ArchiveBacklog.class);

    /// The time for one file. After it the command is killed.
    private static final Duration COMMAND_MAX = Duration.ofMinutes(1);

    /// The pause between two passes over the files. A command that runs longer than this causes a warning.
    private static final Duration PAUSE = Duration.ofSeconds(10);

    /// How long a gap is reported. pgwatchdog cannot see the base backup that makes the gap harmless.
    private static final Duration GAP_REPORTED = Duration.ofDays(1);

    private final DataDirectory data;
    private final ArchiveStatus status;
    private final WalArchive archive;
    private final Duration commandMax;
    private final Duration pause;

    private final NavigableSet<String> waiting = new ConcurrentSkipListSet<>();

    /// The files that were removed from `pg_wal` while they waited.
    private final NavigableSet<String> removed = new ConcurrentSkipListSet<>();

    private volatile long removedAt;
    private volatile String failure = "";
    private volatile @Nullable TimeLimit slowCommand;
    private volatile TimeLimit nextPass = new TimeLimit(Duration.ZERO);
    private volatile @Nullable Task<Boolean> pass;

    /// Whether [#waiting] was left by [#drain], so that a rewind may have replaced the status files since.
    private volatile boolean drained;

    private volatile long lastTimeline;

    /// No file of this timeline's ancestors waits, and none can be added, so the directory is not read again.
    private volatile long completeTimeline;

    public ArchiveBacklog(LocalServer server) {
        this(server, COMMAND_MAX, PAUSE);
    }

    public ArchiveBacklog(LocalServer server, Duration commandMax, Duration pause) {
        this.data = server.data();
        this.status = new ArchiveStatus(data);
        this.archive = new WalArchive(data);
        this.commandMax = commandMax;
        this.pause = pause;
    }

    /// Starts a pass over the waiting files in the background if one is due, and returns at once. The server must be a
    /// standby that streams from the current primary.
    ///
    /// @param timeline the timeline of that primary
    public void advance(long timeline) {
        Task<Boolean> last = pass;
        if (last != null && !last.result().isDone()) {
            return;
        }
        pass = null;
        if (last != null) {
            boolean _ = last.join(); // Throws what the pass has thrown.
        }
        if (nextPass.spent()) {
            pass = Task.start("archive-backlog", () -> runPass(timeline));
        }
    }

    /// Archives the waiting files before a rewind, which replaces `archive_status`. Blocks. The server need not run. Files
    /// that remain are tried again by [#advance] if they survive the rewind, and are reported as a gap otherwise.
    ///
    /// @param divergence the LSN at which the server's history leaves that of the primary; later segments are not archived
    /// @param limit the longest time in which no file is archived. Reading the settings and killing a command can add a few seconds
    /// @return the [#warning] afterwards
    public Trouble drain(long divergence, Duration limit) {
        Task<Boolean> last = pass;
        if (last != null) {
            // A command that is killed can leave an incomplete file in the archive.
            Optional<Boolean> _ = last.await(limit.dividedBy(2));
            last.stop();
        }
        try {
            restoreStatusFiles();
            archive.rememberEnvironment();
            archiveAll(status.readyUpTo(divergence), limit);
        } catch (IOException e) {
            failure = String.valueOf(e.getMessage());
        }
        drained = true;
        completeTimeline = 0;
        nextPass = new TimeLimit(Duration.ZERO);
        return warning();
    }

    /// Says how many files wait and why, and whether files were removed before they were archived.
    public Trouble warning() {
        List<String> files = List.copyOf(waiting);
        List<String> gap = List.copyOf(removed);
        TimeLimit command = slowCommand;
        String reason =
                failure.isEmpty() && command != null && command.spent()
                        ? "archive_command has not finished yet"
                        : failure;
        String lost =
                gap.isEmpty()
                        ? ""
                        : "the WAL archive may have a gap, because pg_wal no longer has "
                                + describe(gap)
                                + " that had not been archived";
        if (files.isEmpty() || reason.isEmpty()) {
            return lost.isEmpty()
                    ? Trouble.NONE
                    : new Trouble(Trouble.Code.UNARCHIVED_WAL, lost, "take a new base backup");
        }
        return new Trouble(
                Trouble.Code.UNARCHIVED_WAL,
                "this former primary has not archived %s: %s%s"
                        .formatted(describe(files), reason, lost.isEmpty() ? "" : "; " + lost),
                "repair archiving before a restartpoint removes the files, or archive them yourself and rename their"
                        + " .ready files in pg_wal/archive_status to .done"
                        + (lost.isEmpty() ? "" : "; then take a new base backup"));
    }

    private static String describe(List<String> files) {
        return files.size() == 1
                ? "1 WAL file (" + files.getFirst() + ")"
                : "%d WAL files (%s to %s)"
                        .formatted(files.size(), files.getFirst(), files.getLast());
    }

    private boolean runPass(long timeline) {
        try {
            restoreStatusFiles();
            // On an earlier timeline the server may have been the primary again, and archived the
            // files itself.
            if (timeline == lastTimeline) {
                noteRemovedFiles();
            }
            lastTimeline = timeline;
            if (Polling.since(removedAt).compareTo(GAP_REPORTED) > 0) {
                removed.clear();
            }
            archive.rememberEnvironment();
            if (timeline != completeTimeline) {
                List<String> files = status.readyBefore(timeline);
                archiveAll(files, Duration.ofDays(1));
                completeTimeline = files.isEmpty() ? timeline : 0;
            }
        } catch (IOException e) {
            LOG.debug("cannot archive the WAL files of a former primary", e);
            failure = String.valueOf(e.getMessage());
        } finally {
            nextPass = new TimeLimit(pause);
        }
        return true;
    }

    /// After a rewind the status files are those of the primary, which considers the waiting files archived.
    private void restoreStatusFiles() throws IOException {
        if (drained) {
            noteRemovedFiles();
            for (String name : waiting) {
                status.markReady(name);
            }
            drained = false;
        }
    }

    private void noteRemovedFiles() {
        for (String name : List.copyOf(waiting)) {
            if (!status.exists(name)) {
                LOG.warn("a WAL file was removed before it was archived: {} {}", data.path(), name);
                removedAt = Scheduler.now();
                removed.add(name);
                waiting.remove(name);
            }
        }
    }

    private void archiveAll(List<String> files, Duration stallLimit) throws IOException {
        if (waiting.isEmpty()) {
            failure = "";
        }
        waiting.retainAll(Set.copyOf(files));
        waiting.addAll(files);
        if (files.isEmpty()) {
            return;
        }
        WalArchive.Settings settings = archive.settings();
        if (!settings.mode().equals("on")) {
            waiting.clear();
        } else if (!settings.library().isEmpty()) {
            failure = "only PostgreSQL can run archive_library, and it does not on a standby";
        } else if (settings.command().isBlank()) {
            failure = "archive_command is not set";
        } else {
            try (LongStep step = LongStep.begin(data.path(), LongStep.Kind.ARCHIVING, stallLimit)) {
                failure =
                        storeAll(
                                        settings,
                                        files,
                                        step,
                                        Collections.min(List.of(stallLimit, commandMax)))
                                .orElse("");
            }
        }
    }

    /// A file that the command refuses does not hold up the others.
    ///
    /// @return the first failure
    private Optional<String> storeAll(
            WalArchive.Settings settings, List<String> files, LongStep step, Duration limit)
            throws IOException {
        Optional<String> first = Optional.empty();
        long total = files.stream().mapToLong(this::sizeOf).sum();
        long done = 0;
        for (String name : files) {
            if (data.role() == DataDirectory.Role.PRIMARY) {
                waiting.clear(); // The server's own archiver has taken over.
                break;
            }
            if (step.isStalled()) {
                return first.or(() -> Optional.of("the time for archiving has run out"));
            }
            Optional<WalArchive.Failure> failed = store(settings, name, limit);
            done += failed.isEmpty() ? sizeOf(name) : 0;
            step.report(done, total);
            if (first.isEmpty()) {
                first = failed.map(WalArchive.Failure::reason);
            }
            if (failed.filter(WalArchive.Failure::timedOut).isPresent()) {
                break;
            }
        }
        return first;
    }

    private long sizeOf(String name) {
        return data.path().resolve("pg_wal", name).toFile().length();
    }

    private Optional<WalArchive.Failure> store(
            WalArchive.Settings settings, String name, Duration limit) throws IOException {
        slowCommand = new TimeLimit(pause);
        try {
            Optional<WalArchive.Failure> failed = archive.store(settings, name, limit);
            if (failed.isEmpty()) {
                status.markDone(name);
                waiting.remove(name);
                LOG.info("archived a WAL file of a former primary: {} {}", data.path(), name);
            }
            return failed;
        } finally {
            slowCommand = null;
        }
    }

    /// Kills a command that still runs.
    @Override
    public void close() {
        Task<Boolean> last = pass;
        if (last != null) {
            last.interrupt();
            Optional<Boolean> _ = last.await(Duration.ofSeconds(5));
        }
    }
}
