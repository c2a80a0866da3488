package org.pgwatchdog.bridge.engine;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.effect.NoticeLevel;
import org.pgwatchdog.core.model.BackendState;

/// Detaches one of two attached primaries, on the leader. Otherwise pgpool writes to whichever it finds last, and the other
/// one's standbys never get these writes.
///
/// The true primary is the one that was promoted later, if it is the cluster's: after a failover a standby may still follow the
/// old one. Otherwise it is the one that all attached standbys follow. If none is, a backend that has just been attached is
/// detached again; it mostly is an old primary that nobody has made a standby. Natives do neither, unless `detach_false_primary`
/// is on.
final class SecondPrimary {
    /// What an operator has to do about a second primary.
    static final String REMEDY = "Make it a standby (pcp_recovery_node, pg_rewind), then attach it";

    private final EngineState state;
    private @Nullable Finding finding;
    private long token = -1;
    private boolean told;

    /// @param attachedNow whether it was attached a moment ago
    private record Finding(int backend, boolean attachedNow) {}

    SecondPrimary(EngineState state) {
        this.state = state;
    }

    /// This backend says that it is a primary, and so does the cluster's primary.
    void found(int backend, boolean attachedNow) {
        if (finding == null) {
            finding = new Finding(backend, attachedNow);
            token = -1;
        }
    }

    /// The cluster's primary is the only one.
    void none() {
        told = false;
    }

    /// Called in each step, after the requests that the cluster's backend status fulfils have ended: a request to attach
    /// the backend would otherwise be repeated.
    void tick() {
        Finding second = finding;
        if (second == null || token >= 0) {
            return;
        }
        int primary = state.backends().primary();
        if (!isBesidePrimary(second)) {
            finding = null;
            return;
        }
        token = state.freshToken();
        state.act(new BridgeAction.AskFollowing(token, primary, List.of(second.backend())));
    }

    /// @param answers what the second primary is to the cluster's
    void compared(long answer, List<Following> answers) {
        Finding second = finding;
        if (second == null || token < 0 || answer != token) {
            return;
        }
        int primary = state.backends().primary();
        if (!isBesidePrimary(second)) {
            finding = null;
            return;
        }
        Following seen = Following.of(answers, second.backend());
        if (seen == Following.EARLIER_PRIMARY) {
            finding = null;
            detach(second.backend(), primary, "backend " + primary + " was promoted after it");
            return;
        }
        List<Integer> standbys = state.backends().upBesides(primary, second.backend());
        boolean successor =
                seen == Following.LATER_PRIMARY
                        && state.mayHaveMissedFailover()
                        && state.settings().hooks().promotes();
        if (standbys.isEmpty() && successor) {
            finding = null;
            detach(primary, second.backend(), "it was replaced before all hosts went down");
        } else if (standbys.isEmpty()) {
            decide(second, Optional.empty());
        } else {
            token = state.freshToken();
            state.act(
                    new BridgeAction.FindFollowed(
                            token, standbys, List.of(primary, second.backend())));
        }
    }

    private boolean isBesidePrimary(Finding second) {
        int primary = state.backends().primary();
        return state.leads()
                && state.infersPrimary()
                && state.backends().isUp(primary)
                && state.backends().isUp(second.backend())
                && second.backend() != primary;
    }

    /// @param followed the primary that all attached standbys follow, or -1
    void answered(long answer, int followed) {
        Finding second = finding;
        if (second != null && token >= 0 && answer == token) {
            decide(second, Optional.of(followed).filter(id -> id >= 0));
        }
    }

    private void decide(Finding second, Optional<Integer> followed) {
        finding = null;
        int primary = state.backends().primary();
        if (!isBesidePrimary(second)) {
            return;
        }
        if (followed.isPresent()) {
            int other = followed.get() == primary ? second.backend() : primary;
            detach(other, followed.get(), "all standbys follow backend " + followed.get());
        } else if (second.attachedNow()) {
            detach(second.backend(), primary, "backend " + primary + " was the primary first");
        } else if (!told) {
            told = true;
            state.tell(
                    NoticeLevel.ERROR,
                    "backends "
                            + primary
                            + " and "
                            + second.backend()
                            + " are both primaries, and the standbys do not show which is the right"
                            + " one: Pgpool-II may write to either. Stop the wrong one");
        }
    }

    private void detach(int wrong, int primary, String why) {
        state.tell(
                NoticeLevel.ERROR,
                "backend "
                        + wrong
                        + " is detached: it is a second primary, and "
                        + why
                        + ". "
                        + REMEDY);
        state.publish(List.of(wrong), BackendState.DOWN, primary);
    }
}
