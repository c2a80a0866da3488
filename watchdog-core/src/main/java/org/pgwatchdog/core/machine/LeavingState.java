package org.pgwatchdog.core.machine;

import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.model.WatchdogState;

/// An orderly shutdown (protocol v4, 9.11). This node drops the VIP before it announces the shutdown, so that a quick
/// successor never meets the old holder. Native nodes do it the other way round and rely on their slow election
/// (deviation 5).
final class LeavingState extends LocalState {
    private final String why;
    private boolean halted;

    LeavingState(CommonRules rules, String why) {
        super(rules);
        this.why = why;
    }

    @Override
    WatchdogState name() {
        return WatchdogState.SHUTDOWN;
    }

    @Override
    void enter() {
        cluster.out().info(NoticeCode.SHUTTING_DOWN, "shutting down: " + why);
        cluster.forwards().failAll();
        cluster.escalation().disown();
        haltWhenSettled();
    }

    @Override
    Next on(Signal signal) {
        switch (signal) {
            case Signal.Shutdown _ -> cluster.escalation().down();
            case Signal.Declaration(var from, var id) when !halted ->
                    rules.agreeToDeclaration(from, id);
            default -> {
                // Nothing else matters to a node that is leaving.
            }
        }
        haltWhenSettled();
        return Next.stay();
    }

    private void haltWhenSettled() {
        if (halted || !cluster.escalation().isSettled()) {
            return;
        }
        halted = true;
        var _ = cluster.lease().releaseTerms();
        if (cluster.lease().isOn()) {
            // Sent even if the terms were released earlier: a node that does not hear of it waits
            // until the lease has ended.
            cluster.sender().announceToVoters();
        }
        cluster.sender().announceShutdown();
        cluster.out().add(new Effect.Halt(why));
    }
}
