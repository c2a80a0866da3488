package org.pgwatchdog.bridge.health;

import java.util.OptionalLong;
import org.pgwatchdog.bridge.engine.BackendRole;
import org.pgwatchdog.bridge.engine.Following;

/// Finds out what a backend is to a primary that was asked at the same time. Each promotion begins a new timeline, which the
/// standbys of the new primary take over. Pure.
final class TimelineRelation {
    private TimelineRelation() {}

    static Following of(BackendSighting backend, BackendSighting primary) {
        boolean answers = primary.role() == BackendRole.PRIMARY;
        int order = answers ? compare(backend.timeline(), primary.timeline()) : 0;
        return switch (backend.role()) {
            case UNKNOWN -> Following.UNKNOWN;
            case PRIMARY ->
                    backend.id() == primary.id() ? Following.PRIMARY : ofPrimary(answers, order);
            case STANDBY -> ofStandby(backend, answers, order);
        };
    }

    /// Zero also if one of them is not known.
    private static int compare(OptionalLong one, OptionalLong other) {
        return one.isEmpty() || other.isEmpty()
                ? 0
                : Long.compare(one.getAsLong(), other.getAsLong());
    }

    private static Following ofPrimary(boolean otherAnswers, int order) {
        if (!otherAnswers) {
            return Following.LONE_PRIMARY;
        }
        if (order == 0) {
            return Following.SECOND_PRIMARY;
        }
        return order > 0 ? Following.LATER_PRIMARY : Following.EARLIER_PRIMARY;
    }

    private static Following ofStandby(BackendSighting backend, boolean primaryAnswers, int order) {
        if (order < 0) {
            return Following.LEFT_BEHIND;
        }
        boolean receives =
                backend.timeline().isPresent()
                        && backend.receiver().filter(WalReceiver::streams).isPresent();
        return primaryAnswers && order == 0 && receives ? Following.FOLLOWS : Following.STANDBY;
    }
}
