/// The thread that owns the core: [org.pgwatchdog.daemon.loop.CoreLoop] feeds it events and time, and
/// [org.pgwatchdog.daemon.loop.FlightRecorder] records its steps. This package must not depend on any driver.
///
/// `daemon.loop` retains the most recent events and effects. A second core processes the events with a delay and provides the
/// starting state from which `Replay` replays a dump.
@NullMarked
package org.pgwatchdog.daemon.loop;

import org.jspecify.annotations.NullMarked;
