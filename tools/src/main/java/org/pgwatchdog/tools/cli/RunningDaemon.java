package org.pgwatchdog.tools.cli;

import java.io.IOException;
import java.util.Optional;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.control.ControlClient;
import org.pgwatchdog.daemon.control.ControlRequest;
import org.pgwatchdog.tools.client.LocalDaemon;
import org.pgwatchdog.tools.client.Status;

/// The daemon of this configuration on this host, which decides where the virtual IP is.
///
/// @param state its state's label; empty if none runs
record RunningDaemon(Optional<String> state) {

    private static final String LEADER = "LEADER";

    /// Asks it.
    ///
    /// @throws IOException if the daemon runs but does not answer
    static RunningDaemon of(WatchdogSettings settings) throws IOException {

        try {
            ControlAnswer answer = LocalDaemon.of(settings).ask(new ControlRequest.Status());
            if (!answer.done()) {
                throw new IOException(
                        "the local daemon does not report its state: " + answer.text());
            }
            return new RunningDaemon(Optional.of(Status.of(answer.data()).local().state()));
        } catch (ControlClient.UnreachableException _) {
            return new RunningDaemon(Optional.empty());
        }
    }

    /// @throws IOException if another node's daemon has the virtual IP, as far as ours knows
    void mayRaise(boolean force) throws IOException {
        if (!force && state.filter(label -> !label.equals(LEADER)).isPresent()) {
            throw new IOException(
                    "the local daemon is "
                            + state.get()
                            + ": assigning the virtual IP here would take it from the leader; use pgwatchdog"
                            + " switchover, or --force");
        }
    }

    /// @throws IOException if our daemon has the virtual IP, and would raise it again
    void mayDrop(boolean force) throws IOException {
        if (!force && state.filter(LEADER::equals).isPresent()) {
            throw new IOException(
                    "the local daemon is LEADER and would assign the virtual IP again; use"
                            + " pgwatchdog switchover or stop, or --force");
        }
    }
}
