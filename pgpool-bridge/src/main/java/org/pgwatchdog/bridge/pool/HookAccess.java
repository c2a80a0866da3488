package org.pgwatchdog.bridge.pool;

import org.pgwatchdog.bridge.engine.HookCall;

/// Runs the operator's commands. Blocks for a bounded time, on a worker thread.
public interface HookAccess {
    Ending run(HookCall call);

    /// How a command ended.
    ///
    /// @param detail the command and how it ended, for the history
    record Ending(boolean succeeded, String detail) {}
}
