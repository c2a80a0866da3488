package org.pgwatchdog.daemon.reach;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.bridge.conf.WatchdogSettings.Partition;
import org.pgwatchdog.bridge.conf.WatchdogSettings.PartitionAction;
import org.pgwatchdog.core.effect.NoticeLevel;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.daemon.status.ReachReport;
import org.pgwatchdog.lifecheck.OutsideCheck;
import org.pgwatchdog.lifecheck.OutsideSettings;
import org.pgwatchdog.lifecheck.OutsideTarget;

/// Monitors the hosts outside the cluster (`np_targets`) and acts according to `np_action`. With `warn` it reports when
/// none answers, and when one answers again. With `step-down` it informs the core, which reports the same, hands
/// leadership over, and does not stand for election until a host answers. Thread-safe.
final class OutsideWatch implements AutoCloseable {
    private final WatchedNode node;
    private Partition settings;
    private @Nullable OutsideCheck check;
    private boolean coreToldOfLoss;
    private ReachReport.Outside view = new ReachReport.Outside(true, Optional.empty(), "");

    OutsideWatch(Partition settings, WatchedNode node) {
        this.settings = settings;
        this.node = node;
    }

    /// Starts the checks and returns at once. Silent hosts do not stop the start.
    synchronized void start() {
        if (settings.targets().isEmpty()) {
            return;
        }
        var started = new Check();
        check = started.check;
        started.check.start();
    }

    /// Applies new settings and discards the results under the old ones.
    synchronized void use(Partition next) {
        if (next.equals(settings)) {
            return;
        }
        close();
        settings = next;
        view = new ReachReport.Outside(true, Optional.empty(), "");
        if (coreToldOfLoss) {
            coreToldOfLoss = false;
            var _ = node.offer().test(new Event.OutsideReported(true, "np_targets have changed"));
        }
        start();
    }

    /// The last result; empty without targets.
    synchronized Optional<ReachReport.Outside> view() {
        return settings.targets().isEmpty() ? Optional.empty() : Optional.of(view);
    }

    @Override
    public synchronized void close() {
        OutsideCheck running = check;
        check = null;
        if (running != null) {
            running.close();
        }
    }

    private synchronized void changed(OutsideCheck by, boolean reached, String detail) {
        if (by != check) {
            return;
        }
        view = new ReachReport.Outside(reached, Optional.of(Instant.now()), detail);
        if (settings.action() == PartitionAction.STEP_DOWN) {
            coreToldOfLoss = !reached;
            var _ = node.offer().test(new Event.OutsideReported(reached, detail));
        } else if (reached) {
            node.notices().tell("OUTSIDE_REACHED", NoticeLevel.INFO, detail);
        } else {
            node.notices()
                    .tell(
                            "OUTSIDE_LOST",
                            NoticeLevel.WARN,
                            detail + "; no action is taken because np_action = 'warn'");
        }
    }

    private static OutsideSettings settingsOf(List<Partition.Target> targets) {
        return OutsideSettings.of(
                targets.stream()
                        .<OutsideTarget>map(target ->
                                switch (target) {
                                    case Partition.Target.Ping(String host) ->
                                            new OutsideTarget.Ping(host);
                                    case Partition.Target.Tcp(String host, int port) ->
                                            new OutsideTarget.Tcp(host, port);
                                })
                        .toList());
    }

    /// A check whose results carry its identity, so that results of a replaced check can be ignored.
    private final class Check {
        private final OutsideCheck check =
                new OutsideCheck(settingsOf(settings.targets()), this::heard);

        private void heard(boolean reached, String detail) {
            changed(check, reached, detail);
        }
    }
}
