package org.pgwatchdog.bridge.access;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.command.PidFiles;
import org.pgwatchdog.command.files.DurableFiles;
import org.pgwatchdog.command.files.FileMetadata;
import org.pgwatchdog.command.progress.ProcessStart;
import org.pgwatchdog.core.model.BackendState;
import org.pgwatchdog.core.model.BackendStatuses;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The runtime files of the Pgpool-II on this host: its PID file and its status file. Both can be read without
/// connecting to Pgpool-II, which writes the status file whenever the status of a backend changes (`write_status_file`
/// in its source). Stateless and thread-safe.
///
/// @param pidFile `pid_file_name`
/// @param statusFile `pgpool_status` in the work directory of Pgpool-II
public record PoolTraces(Path pidFile, Path statusFile) {
    private static final int PID_CHARACTERS_MAX = 32;

    /// Pgpool writes its status file when it starts, too.
    private static final Duration START = Duration.ofSeconds(10);

    /// Pgpool and this daemon may start one after the other with their host.
    private static final Duration LONG = Duration.ofMinutes(1);

    /// The traces of the Pgpool-II on this host.
    public static PoolTraces of(WatchdogSettings.Local local) {
        return new PoolTraces(local.pidFile(), local.workDirectory().resolve("pgpool_status"));
    }

    private static final Pattern STATUS =
            Pattern.compile("up|down|unused", Pattern.CASE_INSENSITIVE);
    private static final Logger LOG = LoggerFactory.getLogger(PoolTraces.class);

    /// Identifies the running pgpool by process id and start time; empty if they cannot be found out.
    public Optional<String> incarnation() {
        return running()
                .map(process ->
                        process.pid()
                                + "@"
                                + process.info().startInstant().map(Object::toString).orElse(""));
    }

    /// Whether the running pgpool has served clients with a backend status of its own: it has attached or detached a backend
    /// since it started, or started long ago. False if that cannot be found out.
    boolean hasServedAlone() {
        return running()
                .flatMap(ProcessStart::of)
                .filter(start ->
                        isWrittenAfter(start.plus(START))
                                || start.plus(LONG).isBefore(Instant.now()))
                .isPresent();
    }

    /// Whether the running pgpool has written the status file. Otherwise, the file is a leftover or belongs to another instance.
    boolean isStatusFileCurrent() {
        // The start time that the kernel reports can be up to a second early, but not late.
        return running().flatMap(ProcessStart::of).filter(this::isWrittenAfter).isPresent();
    }

    /// Writes the status with which a pgpool that does not run will start (native `read_status_file`). Otherwise it would
    /// serve its first clients with the backends that it had when it stopped. A missing file means that all are attached.
    /// One in the binary form of old releases is not changed.
    ///
    /// @param creates whether a missing file is created. That is only right if it is the one that Pgpool-II will use
    void leaveStatus(BackendStatuses statuses, boolean creates) {
        if (incarnation().isPresent() || !(creates || Files.exists(statusFile))) {
            return;
        }
        try {
            List<String> lines =
                    Files.exists(statusFile)
                            ? Files.readAllLines(statusFile, StandardCharsets.ISO_8859_1)
                            : statuses.states().stream()
                                    .map(one -> one == BackendState.UNUSED ? "unused" : "up")
                                    .toList();
            List<String> wanted = new ArrayList<>();
            for (String line : lines) {
                if (!STATUS.matcher(line).matches()) {
                    return;
                }
                int id = wanted.size();
                wanted.add(
                        id < statuses.states().size()
                                ? word(statuses.states().get(id), line)
                                : line);
            }
            if (!wanted.equals(lines)) {
                String text = String.join("\n", wanted) + "\n";
                DurableFiles.edit(
                        statusFile,
                        text.getBytes(StandardCharsets.ISO_8859_1),
                        FileMetadata.PRIVATE);
                LOG.info(
                        "Pgpool-II will start with the cluster's backend status"
                                + " backends={} file={}",
                        wanted,
                        statusFile);
            }

        } catch (IOException e) {
            LOG.warn(
                    "could not write the backend status for the next start of Pgpool-II: file={} error={}",
                    statusFile,
                    e.toString());
        }
    }

    private static String word(BackendState state, String otherwise) {
        return switch (state) {
            case UP, WAITING -> "up";
            case DOWN -> "down";
            case UNUSED -> otherwise;
        };
    }

    private boolean isWrittenAfter(Instant time) {
        try {
            return Files.getLastModifiedTime(statusFile).toInstant().isAfter(time);
        } catch (IOException _) {
            return false;
        }
    }

    /// A text that changes whenever the pool's status does, and when it starts or stops; empty if the status file cannot be
    /// found here. Reads no file, because it is called ten times a second.
    public Optional<String> sign() {
        return version(statusFile)
                .map(status -> status + " " + version(pidFile).orElse("no process"));
    }

    static Optional<String> version(Path file) {
        try {
            var now = Files.readAttributes(file, BasicFileAttributes.class);
            return Optional.of(now.lastModifiedTime().to(TimeUnit.NANOSECONDS) + ":" + now.size());
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /// For each process that serves clients or waits for one, whether it has a client now.
    public List<Boolean> occupancy() {
        return processes().stream()
                .filter(PoolProcess::servesClients)
                .map(PoolProcess::hasClient)
                .toList();
    }

    /// Whether a process that serves clients still reads a file that has been replaced by this one. Only for pgwatchdog's own modules.
    public boolean readsPredecessorOf(Path file) throws IOException {
        Path real = Files.exists(file) ? file.toRealPath() : file;
        return processes().stream().anyMatch(one -> one.servesClients() && one.holdsReplaced(real));
    }

    /// Has a running Pgpool-II read its configuration again. One that has no children yet might not handle the signal.
    public void reload() {
        main().filter(process -> !process.children().isEmpty())
                .ifPresent(process -> process.signal(PoolProcess.SIGHUP));
    }

    /// The main process of the running pgpool.
    Optional<PoolProcess> main() {
        return running().map(process -> new PoolProcess(process.pid()));
    }

    /// The running pgpool and the processes that it has started; empty if it does not run.
    List<PoolProcess> processes() {
        return main().stream()
                .flatMap(main -> Stream.concat(Stream.of(main), main.children().stream()))
                .toList();
    }

    private Optional<ProcessHandle> running() {
        return pid().filter(pid -> PidFiles.isWriterRunning(pidFile, pid, "pgpool"))
                .flatMap(ProcessHandle::of);
    }

    /// Natives write the number, sometimes followed by a NUL or a line end.
    private Optional<Long> pid() {
        try (var in = Files.newBufferedReader(pidFile)) {
            char[] text = new char[PID_CHARACTERS_MAX];
            int length = in.read(text);
            int digits = 0;
            while (digits < length && Character.isDigit(text[digits])) {
                digits++;
            }
            return digits == 0
                    ? Optional.empty()
                    : Optional.of(Long.parseLong(new String(text, 0, digits)));
        } catch (NoSuchFileException _) {
            return PidFiles.survivingWriter(pidFile, "pgpool");
        } catch (IOException | NumberFormatException _) {
            return Optional.empty();
        }
    }
}
