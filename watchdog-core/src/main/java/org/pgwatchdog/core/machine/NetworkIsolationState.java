package org.pgwatchdog.core.machine;

import java.time.Duration;
import org.pgwatchdog.core.cluster.CoreLimits;
import org.pgwatchdog.core.model.WatchdogState;

/// This node was rejected by a cluster whose leader it cannot hear, and waits before it tries again
/// (`WD_NETWORK_ISOLATION`, `watchdog_state_machine_nw_isolation`; protocol v4, 9.9).
final class NetworkIsolationState extends LocalState.Timed {
    /// Length of NETWORK ISOLATION if the peer that rejected this node runs pgwatchdog (deviation 3).
    private static final Duration FAST_ISOLATION_TIMER = Duration.ofSeconds(1);

    private final Duration wait;

    /// @param soon whether to try again sooner than native nodes do, which does a pgwatchdog peer no harm
    NetworkIsolationState(CommonRules rules, boolean soon) {
        super(rules);
        this.wait = soon ? FAST_ISOLATION_TIMER : CoreLimits.IDLE_TIMER;
    }

    @Override
    WatchdogState name() {
        return WatchdogState.NETWORK_ISOLATION;
    }

    @Override
    void enter() {
        setTimer(wait);
    }

    @Override
    Next on(Signal signal) {
        return switch (signal) {
            case Signal.Timeout _,
                    Signal.RemoteNodeFound _,
                    Signal.ReloadRequired _,
                    Signal.RemoteFoundUs _,
                    Signal.AddressAssigned _ ->
                    rules.startOver();
            case Signal.Candidacy _ when cluster.leader().isPresent() -> rules.startOver();
            case Signal.PacketReceived _ -> {
                Next next = rules.standard(signal);
                yield next.isStay() && cluster.leader().isPresent() ? rules.startOver() : next;
            }
            default -> rules.standard(signal);
        };
    }
}
