package org.pgwatchdog.bridge.engine;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.pgwatchdog.core.model.MonotonicTime;

/// Finds out whether a detached backend may be attached. Not if it is a primary beside the cluster's own: clients would write
/// to both in turns, and lose what they wrote to one of them. It is the new primary, though, if it was promoted later and all
/// attached standbys follow it.
final class AttachChecks {
    enum Verdict {
        /// It is a standby and may be one of the cluster's primary, or there is no other primary.
        FITS,
        /// It does not answer, or it is a standby of an earlier primary.
        UNCLEAR,
        /// It is a primary, and the cluster's does not answer.
        LONE_PRIMARY,
        /// It is a second primary.
        SECOND_PRIMARY
    }

    private final EngineState state;
    private final Map<Long, Question> open = new TreeMap<>();

    private record Question(int backend, Consumer<Verdict> then, MonotonicTime until) {}

    AttachChecks(EngineState state) {
        this.state = state;
    }

    /// Calls `then` exactly once, at once if there is nothing to ask.
    void ask(int backend, Consumer<Verdict> then) {
        int primary = state.backends().primary();
        boolean contested =
                state.settings().primaryMayMove()
                        && primary != backend
                        && !state.isRecordedPrimarySilent()
                        && state.backends().isUp(primary);
        if (contested) {
            long token = remember(backend, then);
            state.act(new BridgeAction.AskFollowing(token, primary, List.of(backend)));
        } else {
            then.accept(Verdict.FITS);
        }
    }

    private long remember(int backend, Consumer<Verdict> then) {
        long token = state.freshToken();
        open.put(
                token, new Question(backend, then, state.now().plus(EngineLimits.SURVEY_PATIENCE)));
        return token;
    }

    void answered(long token, List<Following> answers) {
        Question question = open.remove(token);
        if (question == null) {
            return;
        }
        switch (Following.of(answers, question.backend())) {
            case PRIMARY, FOLLOWS, STANDBY -> question.then().accept(Verdict.FITS);
            case LEFT_BEHIND, UNKNOWN -> question.then().accept(Verdict.UNCLEAR);
            case LONE_PRIMARY -> question.then().accept(Verdict.LONE_PRIMARY);
            case EARLIER_PRIMARY, SECOND_PRIMARY -> question.then().accept(Verdict.SECOND_PRIMARY);
            case LATER_PRIMARY -> askStandbys(question);
        }
    }

    private void askStandbys(Question question) {
        List<Integer> standbys =
                state.backends().upBesides(state.backends().primary(), question.backend());
        if (standbys.isEmpty()) {
            question.then().accept(Verdict.SECOND_PRIMARY);
        } else {
            long token = remember(question.backend(), question.then());
            state.act(new BridgeAction.FindFollowed(token, standbys, List.of(question.backend())));
        }
    }

    /// @param followed the backend if all attached standbys follow it, otherwise -1
    void followedFound(long token, int followed) {
        Question question = open.remove(token);
        if (question != null) {
            question.then()
                    .accept(followed == question.backend() ? Verdict.FITS : Verdict.SECOND_PRIMARY);
        }
    }

    /// Called in each step.
    void tick() {
        for (Map.Entry<Long, Question> one : List.copyOf(open.entrySet())) {
            if (state.now().hasReached(one.getValue().until())) {
                open.remove(one.getKey());
                one.getValue().then().accept(Verdict.UNCLEAR);
            }
        }
    }

    MonotonicTime deadline() {
        MonotonicTime earliest = MonotonicTime.NEVER;
        for (Question question : open.values()) {
            earliest = earliest.earlierOf(question.until());
        }
        return earliest;
    }
}
