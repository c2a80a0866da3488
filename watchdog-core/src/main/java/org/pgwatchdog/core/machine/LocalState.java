package org.pgwatchdog.core.machine;

import java.time.Duration;
import org.pgwatchdog.core.cluster.ClusterState;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.WatchdogState;

/// One state of the local node, with its rules. The node gets a new object each time it enters the state.
abstract class LocalState {
    final CommonRules rules;
    final ClusterState cluster;

    LocalState(CommonRules rules) {
        this.rules = rules;
        this.cluster = rules.cluster();
    }

    /// The code to announce.
    abstract WatchdogState name();

    /// The entry action. Its packets already show the new state, and are sent before the state is announced (protocol
    /// v4, 8.2).
    abstract void enter();

    /// The exit action, before the next state's entry. Most states have none.
    void exit() {}

    /// Handles one signal.
    abstract Next on(Signal signal);

    /// When [Signal.Timeout] is due.
    MonotonicTime deadline() {
        return MonotonicTime.NEVER;
    }

    /// A state with a timer.
    abstract static class Timed extends LocalState {
        MonotonicTime deadline = MonotonicTime.NEVER;

        Timed(CommonRules rules) {
            super(rules);
        }

        final void setTimer(Duration length) {
            deadline = cluster.now().plus(length);
        }

        @Override
        MonotonicTime deadline() {
            return deadline;
        }
    }
}
