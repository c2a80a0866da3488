package org.pgwatchdog.tools.doctor.host;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.pgwatchdog.command.time.Waits;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.control.ControlClient;
import org.pgwatchdog.daemon.control.ControlRequest;
import org.pgwatchdog.tools.client.LocalDaemon;
import org.pgwatchdog.tools.client.LocalDaemon.State;
import org.pgwatchdog.tools.client.Status;
import org.pgwatchdog.tools.doctor.check.CheckLimits;
import org.pgwatchdog.tools.doctor.check.Fact;

/// What one run of `doctor` knows about the daemon on this host. The status is obtained once, so that the checks cannot
/// contradict each other. Thread-safe; the methods block until it is known.
public final class DaemonView {
    private final Fact<Answer> answer;

    private record Answer(State state, Optional<Status> status) {}

    private DaemonView(Supplier<Answer> source) {
        this.answer = new Fact<>(source);
    }

    /// The view of a command, which uses the control socket.
    ///
    /// @param run the time limit for all checks
    public static DaemonView asking(LocalDaemon daemon, Duration run) {
        return new DaemonView(() -> {
            try {
                ControlAnswer reply =
                        ControlClient.exchange(
                                daemon.socket(), new ControlRequest.Status(), limitIn(run));
                return running(
                        Optional.of(reply).filter(ControlAnswer::done).map(ControlAnswer::data));
            } catch (IOException failed) {
                return new Answer(daemon.stateAfter(failed), Optional.empty());
            }
        });
    }

    /// The view of the daemon itself, which is running even if its status is late.
    ///
    /// @param status the status as JSON
    /// @param run the time limit for all checks
    public static DaemonView inside(Future<String> status, Duration run) {
        return new DaemonView(() -> {
            try {
                return running(Waits.answer(status, limitIn(run)).map(JsonParser::parseString));
            } catch (ExecutionException _) {
                return running(Optional.empty());
            }
        });
    }

    private static Duration limitIn(Duration run) {
        return CheckLimits.share(run, CheckLimits.DAEMON_STATUS);
    }

    private static Answer running(Optional<JsonElement> status) {
        return new Answer(State.RUNS, status.filter(JsonElement::isJsonObject).map(Status::of));
    }

    State state() {
        return answer.get().state();
    }

    /// Empty if no daemon has provided its status.
    public Optional<Status> status() {
        return answer.get().status();
    }
}
