package org.pgwatchdog.vip;

import java.time.Duration;
import org.pgwatchdog.command.time.TimeLimit;

/// The [TimeLimit] of an operation on the virtual IP, under the name that this package has released.
public final class TimeBudget extends TimeLimit {
    public TimeBudget(Duration limit) {
        super(limit);
    }
}
