package org.pgwatchdog.core.machine;

import java.time.Duration;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.WatchdogState;

/// This node was declared dead by its life check (`WD_LOST`; protocol v4, 9.10). A native node exits and takes its
/// pgpool down. This one announces that it leaves (it dropped the VIP when it left LEADER), and rejoins by itself:
/// when the life check finds it alive, or after ten seconds if the verdict came from outside (deviation 1).
final class LostState extends LocalState.Timed {
    /// How long this node stays LOST after an order of `wd_cli`, before it rejoins by itself (deviation 1).
    private static final Duration LOST_RETRY_TIMER = Duration.ofSeconds(10);

    private final String why;
    private final boolean retries;

    LostState(CommonRules rules, String why, boolean retries) {
        super(rules);
        this.why = why;
        this.retries = retries;
    }

    @Override
    WatchdogState name() {
        return WatchdogState.LOST;
    }

    @Override
    void enter() {
        deadline = retries ? cluster.now().plus(LOST_RETRY_TIMER) : MonotonicTime.NEVER;
        cluster.out()
                .error(
                        NoticeCode.LOCAL_NODE_LOST,
                        "this node is declared dead: "
                                + why
                                + "; leaving the cluster and releasing the virtual IP, "
                                + (retries
                                        ? "trying again in " + LOST_RETRY_TIMER.toSeconds() + " s"
                                        : "until the life check finds it alive"));
        cluster.liveness().partWithAll();
    }

    @Override
    Next on(Signal signal) {
        return switch (signal) {
            case Signal.Timeout _ -> rules.startOver();
            case Signal.LocalNodeFound _ -> {
                cluster.out()
                        .info(
                                NoticeCode.LOCAL_NODE_FOUND,
                                "this node is alive again; rejoining the cluster");
                yield rules.startOver();
            }
            case Signal.Shutdown _ -> rules.standard(signal);
            default -> Next.stay();
        };
    }
}
