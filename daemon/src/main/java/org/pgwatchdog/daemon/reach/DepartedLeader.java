package org.pgwatchdog.daemon.reach;

import java.io.IOException;
import java.net.Inet4Address;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.command.time.Waits;
import org.pgwatchdog.core.model.Durations;
import org.pgwatchdog.core.model.NodeSnapshot;
import org.pgwatchdog.core.model.WatchdogState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Delays a takeover until a built-in watchdog that is shutting down has released the virtual IP. A built-in leader announces
/// its shutdown first and runs `if_down_cmd` afterwards, and pgwatchdog nodes can elect a successor in between.
final class DepartedLeader {
    private static final Logger LOG = LoggerFactory.getLogger(DepartedLeader.class);

    /// How long after the announcement a takeover waits at most. A built-in watchdog sometimes exits without releasing the
    /// address. In a migration, pgwatchdog then starts on that host and removes it, which can take eight seconds on a busy host.
    static final Duration RELEASE_MAX = Duration.ofSeconds(15);

    /// How long a takeover waits for a `wd_de_escalation_command` whose effect cannot be observed. Such a command has about as much
    /// time before a built-in watchdog takes over.
    static final Duration DE_ESCALATION_MAX = Duration.ofSeconds(7);

    private final Optional<Inet4Address> vip;
    private final boolean hasDeEscalationCommand;
    private final Supplier<List<NodeSnapshot>> nodes;
    private final Probe probe;

    /// See [org.pgwatchdog.vip.ArpProbe#isAnswered].
    @FunctionalInterface
    interface Probe {
        boolean isAnswered(Inet4Address vip) throws IOException;
    }

    /// @param vip empty if ARP cannot tell where the address is
    DepartedLeader(
            Optional<Inet4Address> vip,
            boolean hasDeEscalationCommand,
            Supplier<List<NodeSnapshot>> nodes,
            Probe probe) {
        this.vip = vip;
        this.hasDeEscalationCommand = hasDeEscalationCommand;
        this.nodes = nodes;
        this.probe = probe;
    }

    /// Returns when no other host answers for the address, when the time is up, or when the thread is interrupted. Sends no
    /// probe unless a built-in watchdog has just announced its shutdown.
    void awaitRelease(Duration limit) {
        if (vip.isEmpty()) {
            awaitDeEscalation(limit);
            return;
        }
        Duration rest = RELEASE_MAX.minus(sinceShutdown().orElse(RELEASE_MAX));
        var time = new TimeLimit(Durations.shorter(rest, limit));
        try {
            boolean told = false;
            while (!time.spent()
                    && !Thread.currentThread().isInterrupted()
                    && probe.isAnswered(vip.get())) {
                if (!told) {
                    LOG.info("waiting until the built-in watchdog has released the virtual IP");
                    told = true;
                }
            }
        } catch (IOException failed) {
            LOG.debug("the release of the virtual IP cannot be checked: {}", failed.getMessage());
        }
    }

    private void awaitDeEscalation(Duration limit) {
        if (!hasDeEscalationCommand) {
            return;
        }
        Duration rest = DE_ESCALATION_MAX.minus(sinceShutdown().orElse(DE_ESCALATION_MAX));
        if (rest.isPositive()) {
            LOG.info("waiting for the wd_de_escalation_command of the built-in watchdog");
            boolean _ = Waits.sleep(Durations.shorter(rest, limit));
        }
    }

    private Optional<Duration> sinceShutdown() {
        return nodes.get().stream()
                .filter(node -> node.kind() == NodeSnapshot.Kind.NATIVE)
                .filter(node -> node.state() == WatchdogState.SHUTDOWN)
                .map(NodeSnapshot::inState)
                .min(Comparator.naturalOrder());
    }
}
