package org.pgwatchdog.bridge.conf;

import java.time.Duration;

/// `timeout_factor`, which multiplies the timeouts after which a host or a server counts as failed.
public record TimeoutFactor(int value) {
    static final String KEY = "timeout_factor";

    /// With a larger factor, `leader_deadtime` would reach the default of `wd_heartbeat_deadtime`.
    private static final int MAX = 8;

    static final Parameter PARAMETER = Parameter.of(KEY, new Kind.Whole(1, MAX, false), "1");

    static TimeoutFactor of(ConfigValues values) {
        return new TimeoutFactor(values.whole(KEY));
    }

    /// Returns the timeout that applies in place of this one.
    public Duration applyTo(Duration timeout) {
        return timeout.multipliedBy(value);
    }
}
