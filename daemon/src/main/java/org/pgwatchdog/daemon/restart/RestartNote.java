package org.pgwatchdog.daemon.restart;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pgwatchdog.daemon.files.OwnFiles;
import org.pgwatchdog.daemon.loop.ProcessClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The file in `state_dir` by which a leader's process tells the next one that it has left the virtual IP on this host,
/// and until when. The time is the kernel's since boot, which both processes share, so the file means nothing after a
/// reboot.
public final class RestartNote {
    private static final Logger LOG = LoggerFactory.getLogger(RestartNote.class);

    /// No restart takes longer; a note that says so is wrong.
    private static final Duration REST_MAX = Duration.ofMinutes(1);

    /// The kernel tells its time since boot in hundredths of a second.
    private static final Duration PRECISION = Duration.ofMillis(10);

    private static final int BYTES_MAX = 4096;
    private static final Pattern TEXT =
            Pattern.compile("boot (\\S+)\nuntil ([0-9]{1,15}) ms\naddresses ([0-9a-f.: ]+)\n");

    private final Path file;
    private final Supplier<String> boot;
    private final Supplier<Duration> uptime;

    /// An address that a process has left on this host.
    ///
    /// @param rest how long its lease lasts; never zero
    public record Left(Duration rest, List<String> addresses) {}

    RestartNote(Path file, Supplier<String> boot, Supplier<Duration> uptime) {
        this.file = file;
        this.boot = boot;
        this.uptime = uptime;
    }

    /// The note of a node on this machine.
    ///
    /// @param wdPort its `wd_port<N>`, because several nodes may share a directory
    public static RestartNote in(Path directory, int wdPort) {
        return new RestartNote(
                directory.resolve("pgwatchdog-" + wdPort + ".restart"),
                () -> read(Path.of("/proc/sys/kernel/random/boot_id")),
                () -> ProcessClock.parseUptime(read(ProcessClock.UPTIME)));
    }

    /// Writes the note.
    ///
    /// @param rest returns how long the lease lasts
    public void write(Supplier<Duration> rest, List<InetAddress> addresses) throws IOException {
        try (FileChannel out =
                OwnFiles.open(
                        file,
                        Set.of(
                                StandardOpenOption.CREATE,
                                StandardOpenOption.TRUNCATE_EXISTING,
                                StandardOpenOption.WRITE))) {
            // In this order, a delay makes the time shorter.
            long before = uptime.get().toMillis();
            String text =
                    "boot %s%nuntil %d ms%naddresses %s%n"
                            .formatted(
                                    boot.get(),
                                    before + rest.get().toMillis(),
                                    String.join(" ", texts(addresses)));
            ByteBuffer bytes = ByteBuffer.wrap(text.getBytes(StandardCharsets.US_ASCII));
            while (bytes.hasRemaining()) {
                out.write(bytes);
            }
        } catch (UncheckedIOException unreadable) {
            throw unreadable.getCause();
        }
    }

    /// Reads the note; empty if there is none, or its time is over.
    public Optional<Left> read() {
        try {
            String text = new String(OwnFiles.read(file, BYTES_MAX), StandardCharsets.US_ASCII);
            Matcher matcher = TEXT.matcher(text);
            if (!matcher.matches()) {
                LOG.warn("ignoring a damaged file: file={}", file);
                return Optional.empty();
            }
            Duration rest =
                    Duration.ofMillis(Long.parseLong(matcher.group(2)))
                            .minus(uptime.get())
                            .minus(PRECISION);
            boolean lasts =
                    matcher.group(1).equals(boot.get())
                            && rest.isPositive()
                            && rest.compareTo(REST_MAX) <= 0;
            return lasts
                    ? Optional.of(new Left(rest, List.of(matcher.group(3).split(" "))))
                    : Optional.empty();
        } catch (NoSuchFileException _) {
            return Optional.empty();
        } catch (IOException | UncheckedIOException unreadable) {
            LOG.warn(
                    "could not determine whether this is a restart: error={}",
                    unreadable.toString());
            return Optional.empty();
        }
    }

    /// Deletes the note: it is for one process.
    public void delete() {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            LOG.warn("cannot delete a file: file={} error={}", file, e.toString());
        }
    }

    /// These addresses as the note has them.
    public static List<String> texts(List<InetAddress> addresses) {
        return addresses.stream().map(InetAddress::getHostAddress).toList();
    }

    private static String read(Path path) {
        try {
            return Files.readString(path, StandardCharsets.US_ASCII).strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
