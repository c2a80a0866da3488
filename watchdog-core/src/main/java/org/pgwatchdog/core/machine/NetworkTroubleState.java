package org.pgwatchdog.core.machine;

import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.model.WatchdogState;

/// The host has no usable network (`WD_IN_NW_TROUBLE`; protocol v4, 9.10 and 11.5). A native node exits and takes its
/// pgpool down. This one drops the VIP and rejoins when the network is back (deviation 1).
final class NetworkTroubleState extends LocalState {
    private final String why;

    NetworkTroubleState(CommonRules rules, String why) {
        super(rules);
        this.why = why;
    }

    @Override
    WatchdogState name() {
        return WatchdogState.IN_NETWORK_TROUBLE;
    }

    @Override
    void enter() {
        cluster.out()
                .error(
                        NoticeCode.NETWORK_TROUBLE,
                        "network trouble: "
                                + why
                                + "; the virtual IP is released until the network is usable again");
        cluster.liveness().partWithAll();
    }

    @Override
    Next on(Signal signal) {
        return switch (signal) {
            case Signal.NetworkUsable _ -> {
                cluster.out()
                        .info(
                                NoticeCode.NETWORK_BACK,
                                "the network is usable again; rejoining the cluster");
                yield rules.startOver();
            }
            case Signal.Shutdown _ -> rules.standard(signal);
            default -> Next.stay();
        };
    }
}
