package org.pgwatchdog.core.common;

import java.time.Duration;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.effect.NoticeLevel;

/// How often a change of the virtual IP is tried, and what a node says at its beginning and end.
public final class EscalationSteps {
    /// A failed escalation is tried again after this time.
    public static final Duration RETRY = Duration.ofSeconds(1);

    /// Attempts to escalate, the first included, before the leader hands over (safety rule S9).
    public static final int ATTEMPTS_MAX = 3;

    private EscalationSteps() {}

    public static Effect raising() {
        return info(NoticeCode.ESCALATION_STARTED, "watchdog: escalation started");
    }

    public static Effect raised(String detail) {
        return info(NoticeCode.ESCALATION_DONE, "watchdog: escalation done: " + detail);
    }

    public static Effect vanished() {
        return new Effect.Notice(
                NoticeCode.VIP_VANISHED,
                NoticeLevel.WARN,
                "the virtual IP vanished from this host; raising it again");
    }

    public static Effect dropping() {
        return info(NoticeCode.DEESCALATION_STARTED, "watchdog: de-escalation started");
    }

    public static Effect dropped(String detail) {
        return info(NoticeCode.DEESCALATION_DONE, "watchdog: de-escalation done: " + detail);
    }

    private static Effect info(NoticeCode code, String text) {
        return new Effect.Notice(code, NoticeLevel.INFO, text);
    }
}
