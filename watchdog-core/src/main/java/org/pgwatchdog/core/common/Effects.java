package org.pgwatchdog.core.common;

import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.effect.NoticeLevel;

/// Collects the effects of the current step, in order of execution.
public interface Effects {
    void add(Effect effect);

    default void info(NoticeCode code, String text) {
        add(new Effect.Notice(code, NoticeLevel.INFO, text));
    }

    default void warn(NoticeCode code, String text) {
        add(new Effect.Notice(code, NoticeLevel.WARN, text));
    }

    default void error(NoticeCode code, String text) {
        add(new Effect.Notice(code, NoticeLevel.ERROR, text));
    }

    default void debug(NoticeCode code, String text) {
        add(new Effect.Notice(code, NoticeLevel.DEBUG, text));
    }

    default void answerOperator(long client, boolean done, String text) {
        add(new Effect.ControlReply(client, done, text));
    }
}
