package org.pgwatchdog.daemon.control;

import java.time.Duration;
import org.pgwatchdog.core.message.RecoveryLimits;

/// What both ends of the control socket must agree on: how long a request may be, and how long its answer may take.
public final class ControlLimits {
    /// Maximum length of a request line, in characters.
    public static final int REQUEST_LENGTH_MAX = 8 << 10;

    /// How long the daemon may take to answer. A switchover takes the longest.
    public static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(60);

    /// How long the client waits for a change of the key. The daemon continues after this time.
    public static final Duration KEY_CHANGE_TIMEOUT = Duration.ofMinutes(3);

    /// How long the client waits for a change of the servers' configuration. The daemon continues after this time.
    public static final Duration CONFIGURE_TIMEOUT = Duration.ofMinutes(5);

    /// Maximum time limit that a `doctor` request may set.
    public static final Duration DOCTOR_MAX = Duration.ofSeconds(30);

    /// Additional time that the client waits beyond the time limit of its `doctor` request.
    public static final Duration DOCTOR_ALLOWANCE = Duration.ofSeconds(2);

    /// How long the daemon may take to begin or end online recovery. After this time, the recovery mode ends by itself.
    public static final Duration RECOVERY_TIMEOUT = RecoveryLimits.LENGTH_MAX;

    /// How long the daemon may take to handle a report of pgpool's hook. After this time it answers that the work
    /// continues. pgpool waits for that answer.
    public static final Duration NOTICE_TIMEOUT = Duration.ofMinutes(2);

    /// Additional time that the client waits, so that the daemon's answer comes before the client's time-out.
    public static final Duration NOTICE_ALLOWANCE = Duration.ofSeconds(5);

    private ControlLimits() {}
}
