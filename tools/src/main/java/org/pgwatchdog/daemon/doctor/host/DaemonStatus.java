package org.pgwatchdog.daemon.doctor.host;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.control.ControlClient;
import org.pgwatchdog.daemon.control.ControlRequest;
import org.pgwatchdog.daemon.control.ControlSocketPath;

/// The daemon with this configuration on this host, if it runs.
public record DaemonStatus(WatchdogSettings settings) {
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

    State state() {
        Path socket = socket();
        try {
            ControlClient.exchange(socket, new ControlRequest.Status(), LIMIT);
            return State.RUNS;
        } catch (IOException failed) {
            return after(failed, socket);
        }
    }

    /// What it means that a request at the control socket has failed.
    public static State after(IOException failed, Path socket) {
        if (!(failed instanceof ControlClient.UnreachableException)) {
            return State.SILENT;
        }
        return Files.exists(socket) && !Files.isWritable(socket) ? State.FORBIDDEN : State.ABSENT;
    }

    /// The daemon's status document (`status --json`); empty if it does not answer.
    Optional<JsonObject> status() {
        try {
            ControlAnswer answer =
                    ControlClient.exchange(socket(), new ControlRequest.Status(), LIMIT);
            return answer.done() && answer.data().isJsonObject()
                    ? Optional.of(answer.data().getAsJsonObject())
                    : Optional.empty();
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /// A value of the status document; empty if it is null or missing, as from a daemon of an older version.
    static String text(JsonObject object, String name) {
        JsonElement value = object.get(name);
        return value == null || value.isJsonNull() ? "" : value.getAsString();
    }

    private Path socket() {
        return ControlSocketPath.of(
                settings.control().directory(), settings.cluster().localAddress().wdPort());
    }
}
