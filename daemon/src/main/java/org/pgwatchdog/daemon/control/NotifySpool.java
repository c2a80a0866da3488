package org.pgwatchdog.daemon.control;

import java.io.IOException;
import java.nio.file.ClosedDirectoryStreamException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.command.time.Waits;
import org.pgwatchdog.daemon.logging.RepeatLimit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads the reports that pgpool's hooks leave as files in the spool directory. A shell script can write such files
/// without starting Java; `packaging/notify.sh` does that and describes the files. Reports are answered as on the
/// control socket.
///
/// One thread creates the directory, reads it when files arrive, and removes it at the end. If another program such as
/// `systemd-tmpfiles` removes the directory, the thread creates it again. If that fails, it logs a warning and keeps
/// trying. It never creates the parent directory, which belongs to PostgreSQL, Pgpool-II or the service manager.
public final class NotifySpool implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NotifySpool.class);

    /// The file with the daemon's process id. Callers use it to notice that the daemon has died.
    private static final String PROCESS = "daemon";

    private static final Pattern NAME =
            Pattern.compile("([0-9]{1,10})\\.(notice|taken|tmp|writing|answer)");
    private static final Executor ANSWERING = task -> Task.run("notice-answer", task);

    /// Age at which an unread answer or an unfinished report is removed. Callers need a fraction of a second.
    static final Duration LEFTOVER_AGE = Duration.ofMinutes(1);

    /// Maximum number of unfinished reports, and of unread answers. Further ones are removed at once.
    static final int LEFTOVERS_MAX = 256;

    /// Minimum interval between two log lines about the same kind of unexpected file in the spool directory.
    private static final Duration COMPLAINT_PAUSE = Duration.ofMinutes(1);

    /// How long closing the spool directory may take.
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

    /// The pause before the next attempt to create the directory.
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(5);

    private final Path path;
    private final Optional<String> group;
    private final ControlServer.Handler controlHandler;
    private final Thread thread;
    private final Set<String> taken = ConcurrentHashMap.newKeySet();
    private final RepeatLimit complaints = new RepeatLimit(1, COMPLAINT_PAUSE);

    /// Whether the last attempt to create or read the directory has failed. Used only by the thread.
    private boolean failing;

    /// Does not create the directory yet.
    ///
    /// @param socket the control socket; the directory is created beside it
    /// @param group a group that may use the directory besides this process's user
    public NotifySpool(Path socket, Optional<String> group, ControlServer.Handler controlHandler) {
        this.path = ControlSocketPath.noticeBox(socket);
        this.group = group;
        this.controlHandler = controlHandler;
        this.thread =
                Thread.ofPlatform()
                        .daemon()
                        .name("notices")
                        .uncaughtExceptionHandler((_, fault) ->
                                LOG.error(
                                        "the spool directory for the hooks of Pgpool-II failed; each hook now starts a Java process",
                                        fault))
                        .unstarted(this::run);
    }

    /// Starts the thread; returns at once.
    public void start() {
        thread.start();
    }

    /// Removes the directory, if it exists. Callers that still wait take its absence for the end of the daemon.
    @Override
    public void close() {
        if (thread.getState() == Thread.State.NEW) {
            return; // The daemon failed to start before this thread was started.
        }
        thread.interrupt();
        boolean _ = Waits.outlasts(thread, CLOSE_TIMEOUT);
    }

    private void run() {
        try {
            while (!Thread.currentThread().isInterrupted()) {
                try {
                    serve();
                } catch (IOException failed) {
                    warn(failed);
                    Thread.sleep(RETRY_PAUSE);
                }
            }
        } catch (InterruptedException _) {
            LOG.debug("the spool directory is closed");
        }
    }

    private void warn(IOException failed) {
        if (!failing && !Thread.currentThread().isInterrupted()) {
            LOG.warn(
                    "{}; until this is resolved, each hook of Pgpool-II starts a Java process",
                    failed.getMessage());
        }
        failing = true;
    }

    /// Creates the directory and reads it until another program removes it or this thread is interrupted.
    private void serve() throws IOException, InterruptedException {
        try (SpoolDirectory spool = SpoolDirectory.create(path, group);
                SpoolWatch arrivals = SpoolWatch.of(path)) {
            spool.write(PROCESS, ProcessHandle.current().pid() + "\n");
            if (failing) {
                LOG.info("the spool directory {} has been created", path);
            }
            failing = false;
            while (spool.isInPlace()) {
                if (Thread.currentThread().isInterrupted()) {
                    return;
                }
                scan(spool);
                arrivals.await();
            }
        }
        LOG.warn("the spool directory {} was removed by another program; creating it again", path);
    }

    private void scan(SpoolDirectory spool) throws IOException {
        int unfinished = 0;
        int unread = 0;
        for (String name : spool.names()) {
            Matcher parts = NAME.matcher(name);
            String kind = parts.matches() ? parts.group(2) : "";
            try {
                switch (kind) {
                    case "notice" -> take(spool, parts.group(1));
                    case "taken", "writing" -> {
                        if (!taken.contains(parts.group(1))) {
                            removeGarbage(spool, name);
                        }
                    }
                    case "tmp" -> prune(spool, name, ++unfinished);
                    case "answer" -> prune(spool, name, ++unread);
                    default -> removeGarbage(spool, name);
                }
            } catch (FileSystemException stays) {
                complain(
                        "an entry cannot be processed",
                        printable(name) + ": " + stays.getClass().getSimpleName());
            }
        }
    }

    /// Removes a file that a dead caller left.
    ///
    /// @param count the number of such files so far, including this one
    private static void prune(SpoolDirectory spool, String name, int count) throws IOException {
        if (count > LEFTOVERS_MAX || isOld(spool, name)) {
            spool.delete(name);
        }
    }

    private static boolean isOld(SpoolDirectory spool, String name) throws IOException {
        return spool.attributes(name)
                .map(BasicFileAttributes::lastModifiedTime)
                .map(time -> Duration.between(time.toInstant(), Instant.now()).abs())
                .filter(age -> age.compareTo(LEFTOVER_AGE) > 0)
                .isPresent();
    }

    private void take(SpoolDirectory spool, String id) throws IOException {
        Optional<BasicFileAttributes> attributes = spool.attributes(id + ".notice");
        if (attributes.isEmpty()) {
            return;
        }
        if (!attributes.get().isRegularFile() || taken.contains(id)) {
            removeGarbage(spool, id + ".notice");
            return;
        }
        if (!spool.rename(id + ".notice", id + ".taken")) {
            return;
        }
        taken.add(id);
        try {
            NotifyArguments words = NotifyArguments.parse(words(spool, id));
            CompletionStage<ControlAnswer> answer =
                    controlHandler.answer(new ControlRequest.Notify(words.notice()));
            if (words.waits()) {
                var _ =
                        answer.whenCompleteAsync(
                                (said, failure) -> finish(spool, id, text(said, failure)),
                                ANSWERING);
            } else {
                finish(spool, id, "0\n\n");
            }
        } catch (IllegalArgumentException bad) {
            complain("a notification was rejected", printable(String.valueOf(bad.getMessage())));
            finish(spool, id, "2\n" + line(bad.getMessage() + "; see --help"));
        } catch (IOException | RuntimeException failed) {
            LOG.error("a notification in {} failed", path, failed);
            finish(spool, id, "1\n" + line(failed.toString()));
        }
    }

    private static List<String> words(SpoolDirectory spool, String id) throws IOException {
        String text =
                spool.read(id + ".taken", ControlLimits.REQUEST_LENGTH_MAX)
                        .orElseThrow(() ->
                                new IllegalArgumentException(
                                        "the values have more than "
                                                + ControlLimits.REQUEST_LENGTH_MAX
                                                + " characters in total"));
        if (!text.endsWith("\n")) {
            throw new IllegalArgumentException("the last line is not terminated");
        }
        return Arrays.asList(text.substring(0, text.length() - 1).split("\n", -1));
    }

    private static String text(@Nullable ControlAnswer answer, @Nullable Throwable failure) {
        if (answer == null) {
            LOG.warn("notify failed: {}", String.valueOf(failure));
            return "1\n" + line(String.valueOf(failure));
        }
        return (answer.done() ? "0\n" : "1\n") + line(answer.text());
    }

    private static String line(String text) {
        return text.replaceAll("\\p{Cntrl}", " ") + "\n";
    }

    /// Writes the answer and then removes the report. The answer appears by one rename, so callers never read half of
    /// it. If the report is gone without an answer, the caller knows that none will come.
    private void finish(SpoolDirectory spool, String id, String answer) {
        try {
            spool.delete(id + ".writing");
            spool.write(id + ".writing", answer);
            spool.rename(id + ".writing", id + ".answer");
            spool.delete(id + ".taken");
        } catch (IOException failed) {
            LOG.warn("cannot answer notification {} in {}: {}", id, path, failed.toString());
        } catch (ClosedDirectoryStreamException _) {
            LOG.debug("notification {} was answered after {} was closed", id, path);
        } finally {
            taken.remove(id);
        }
    }

    private void removeGarbage(SpoolDirectory spool, String name) throws IOException {
        if (!name.equals(PROCESS) && spool.delete(name)) {
            complain("removed a file that is not a notification", printable(name));
        }
    }

    private void complain(String kind, String what) {
        OptionalLong heldBack = complaints.admit(kind);
        if (heldBack.isPresent()) {
            LOG.warn(
                    "spool directory {}: {}: {}; {} similar messages were suppressed",
                    path,
                    kind,
                    what,
                    heldBack.getAsLong());
        }
    }

    /// Text from callers, shortened and without unprintable characters, for the log.
    private static String printable(String text) {
        String shown = text.length() > 64 ? text.substring(0, 64) + "..." : text;
        return "'" + shown.replaceAll("[^\\x20-\\x7e]", "?") + "'";
    }
}
