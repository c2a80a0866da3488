package org.pgwatchdog.itest.systemd;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.pgwatchdog.itest.net.Command;
import org.pgwatchdog.itest.net.Netns;
import org.pgwatchdog.itest.net.WorkingDirectory;

/// The journal of one boot of a [SystemdHost]. Its files are outside the host, so it can be read after a power failure.
final class BootJournal implements AutoCloseable {
    /// The IDs of systemd's messages "Stopping", "Deactivated successfully" and "Failed with result" (`sd-messages.h`).
    private static final String STOPPING = "de5b426a63be47a7b6ac3eaac82e2f6f";

    private static final String SUCCEEDED = "7ad2d189f7e94e70a38c781354912448";
    private static final String FAILED = "d9b373ed55a64feb8242e02dbe79a49c";

    private static final AtomicInteger BOOTS = new AtomicInteger();

    private final String name;
    private final WorkingDirectory files;

    /// The end of a service's process.
    ///
    /// @param stopJob when systemd began to stop or restart the service; empty if the process has exited without such a job
    record Exit(Optional<Instant> stopJob, String message) {}

    BootJournal(Netns host) {
        name = host.name() + "_boot" + BOOTS.incrementAndGet();
        files = WorkingDirectory.inSharedMemory(name);
    }

    String name() {
        return name;
    }

    /// The directory that the host must have as `/run/log/journal`.
    Path directory() {
        return files.directory("journal");
    }

    String text() {
        return read("--output=short-precise");
    }

    List<Exit> exitsOf(String unit) {
        List<Exit> exits = new ArrayList<>();
        Optional<Instant> stopJob = Optional.empty();
        for (String line : read("--output=json", "_PID=1", "UNIT=" + unit).lines().toList()) {
            JsonObject entry = JsonParser.parseString(line).getAsJsonObject();
            Instant time =
                    Instant.EPOCH.plus(
                            entry.get("_SOURCE_REALTIME_TIMESTAMP").getAsLong(), ChronoUnit.MICROS);
            switch (entry.has("MESSAGE_ID") ? entry.get("MESSAGE_ID").getAsString() : "") {
                case STOPPING -> stopJob = Optional.of(time);
                case SUCCEEDED, FAILED -> {
                    exits.add(new Exit(stopJob, time + " " + entry.get("MESSAGE").getAsString()));
                    stopJob = Optional.empty();
                }
                default -> {}
            }
        }
        return exits;
    }

    private String read(String... options) {
        List<String> journalctl = List.of("journalctl", "--quiet", "--directory=" + directory());
        return Command.run(Command.PATIENCE, Command.joined(journalctl, List.of(options)))
                .orThrow()
                .output();
    }

    @Override
    public void close() {
        files.close();
    }
}
