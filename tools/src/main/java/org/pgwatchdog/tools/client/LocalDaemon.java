package org.pgwatchdog.tools.client;

import com.google.gson.JsonElement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.control.ControlClient;
import org.pgwatchdog.daemon.control.ControlRequest;
import org.pgwatchdog.daemon.control.ControlSocketPath;
import org.pgwatchdog.daemon.status.HistoryEntry;

/// A daemon on this host, which may run or not.
///
/// @param socket its control socket
public record LocalDaemon(Path socket) {
    private static final Duration LIMIT = Duration.ofSeconds(2);

    /// The state of the daemon.
    public enum State {
        /// The daemon answers.
        RUNS,
        /// The control socket exists, but this user may not use it.
        FORBIDDEN,
        /// The daemon is there, but does not answer, or not in time.
        SILENT,
        /// No daemon is there.
        ABSENT
    }

    /// The daemon with this configuration.
    public static LocalDaemon of(WatchdogSettings settings) {
        return new LocalDaemon(
                ControlSocketPath.of(
                        settings.control().directory(),
                        settings.cluster().localAddress().wdPort()));
    }

    /// What it means that a request has failed.
    public State stateAfter(IOException failed) {
        if (!(failed instanceof ControlClient.UnreachableException)) {
            return State.SILENT;
        }
        return Files.exists(socket) && !Files.isWritable(socket) ? State.FORBIDDEN : State.ABSENT;
    }

    /// Empty if it does not answer.
    public Optional<Status> status() {
        return data(new ControlRequest.Status()).filter(JsonElement::isJsonObject).map(Status::of);
    }

    /// Its events; none if it does not answer.
    public List<HistoryEntry> history() {
        return data(new ControlRequest.Events(false)).map(HistoryEntry::listOf).orElse(List.of());
    }

    /// Sends a request that the daemon answers at once.
    public ControlAnswer ask(ControlRequest request) throws IOException {
        return ControlClient.exchange(socket, request, LIMIT);
    }

    private Optional<JsonElement> data(ControlRequest request) {
        try {
            return Optional.of(ask(request)).filter(ControlAnswer::done).map(ControlAnswer::data);
        } catch (IOException _) {
            return Optional.empty();
        }
    }
}
