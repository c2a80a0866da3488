package org.pgwatchdog.bridge.health;

import java.time.Duration;
import org.pgwatchdog.session.SessionLimits;

/// The limits of all checks of backends.
public final class HealthLimits {
    /// Longest login if `health_check_timeout` is 0, which natively means no limit.
    public static final Duration PROBE_MAX = Duration.ofSeconds(60);

    /// Longest replication check of all backends together; its period, if that is shorter.
    public static final Duration SURVEY_MAX = Duration.ofSeconds(10);

    /// Shortest time limit of a replication check, however short its period.
    public static final Duration SURVEY_MIN = Duration.ofSeconds(1);

    /// Longest life of the session between two checks; then a new one replaces it.
    public static final Duration WATCH_MAX = SessionLimits.LIFE_MAX;

    /// Shortest time between two early checks, so that a server that ends each session at once does not cause more
    /// logins than that.
    public static final Duration EARLY_GAP = Duration.ofSeconds(1);

    /// First pause after a check without a result; it doubles each time …
    public static final Duration UNDECIDED_PAUSE = Duration.ofMillis(100);

    /// … up to this, or to the period if that is shorter.
    public static final Duration UNDECIDED_PAUSE_MAX = Duration.ofSeconds(2);

    /// How long a server may start up or shut down, and accept no sessions, before that counts as a failure: the replay
    /// after a crash takes time. [SlownessEvidence#isMakingProgress] can extend it.
    public static final Duration PASSING_MAX = Duration.ofMinutes(5);

    /// Most connection pools kept for probes on demand; beyond that, the least recently used one is closed.
    public static final int LINES_MAX = 256;

    /// The longest configurable time; natives allow 68 years.
    public static final Duration TIME_MAX = Duration.ofDays(30);

    /// How long closing waits for a check to end.
    public static final Duration CLOSE_MAX = Duration.ofSeconds(2);

    private HealthLimits() {}
}
