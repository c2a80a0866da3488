/// The state machine: one class per local state, the rules common to all, and the translation of
/// events into signals. Only [org.pgwatchdog.core.machine.Machine] changes the state.
///
/// **Backend status.** `FailoverRequests` decides on requests to change it, and `FailoverConsensus` counts the votes.
/// `BackendStatusSync` orders the changes by the leader's term. `FailoverDispatch` passes each change to the bridge and announces it
/// to the other nodes (the steps in docs/development/bridge.md).
@NullMarked
package org.pgwatchdog.core.machine;

import org.jspecify.annotations.NullMarked;
