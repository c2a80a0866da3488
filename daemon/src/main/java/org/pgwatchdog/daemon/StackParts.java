package org.pgwatchdog.daemon;

import io.netty.channel.EventLoop;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.daemon.pool.FullPool;
import org.pgwatchdog.daemon.reach.PeerPoolReports;
import org.pgwatchdog.daemon.reach.PeerVipReports;
import org.pgwatchdog.daemon.reach.Suspects;
import org.pgwatchdog.daemon.wiring.LifecheckWiring;
import org.pgwatchdog.daemon.wiring.RunOptions;
import org.pgwatchdog.lifecheck.HeartbeatDialect;
import org.pgwatchdog.lifecheck.Lifecheck;

/// What both protocol stacks get from the daemon.
///
/// @param clock the core's clock
/// @param peerLoop the Netty thread for connections to peers
/// @param drivers carry out the effects that both generations have
/// @param nodeHistory adds time stamps to packets for pgwatchdog peers and answers their questions
/// @param peerReports what the nodes report to each other about the virtual IP
/// @param pools what the nodes report to each other about their pgpools
/// @param suspects is told when a peer's heartbeats stop
/// @param watchers log, takeover log and counters
/// @param onFault is called once if the core or a driver fails
record StackParts(
        RunOptions options,
        Supplier<MonotonicTime> clock,
        EventLoop peerLoop,
        EffectRouter.Drivers drivers,
        NodeHistory nodeHistory,
        PeerVipReports peerReports,
        PeerPoolReports pools,
        Suspects suspects,
        EffectRouter.Watchers watchers,
        Consumer<Throwable> onFault) {
    /// The life check, with the heartbeats of one generation; not started yet.
    ///
    /// @param core takes its verdicts
    Lifecheck lifecheck(
            WatchdogSettings settings, HeartbeatDialect dialect, Predicate<Event> core) {
        var lifecheck =
                new Lifecheck(
                        LifecheckWiring.settingsOf(settings, options, dialect),
                        new LifecheckReports(core, suspects, pools));
        lifecheck.recognizeFullPool(new FullPool(settings));
        return lifecheck;
    }
}
