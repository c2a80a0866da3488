package org.pgwatchdog.core.common;

import org.pgwatchdog.core.model.MonotonicTime;

/// What the parts in this package need of a node, whatever its generation.
public interface CoreNode {
    /// The time of the current step.
    MonotonicTime now();

    Effects out();
}
