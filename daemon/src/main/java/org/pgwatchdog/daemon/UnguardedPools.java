package org.pgwatchdog.daemon;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.NodeAddress;
import org.pgwatchdog.core.model.NodeSnapshot;
import org.pgwatchdog.lifecheck.probe.GreetingProbe;
import org.pgwatchdog.lifecheck.probe.ProbeOutcome;

/// Finds pgpools that answer clients although their watchdog takes no part in the cluster. During the second stage of an
/// online recovery nobody can ask them to hold their clients back, and the recovered backend would miss what those write.
final class UnguardedPools {
    private static final Duration ANSWER_MAX = Duration.ofSeconds(2);

    private UnguardedPools() {}

    /// What is wrong and what to do, in one line; empty if there is none. Blocks for two seconds per silent host.
    static Optional<String> find(ClusterSnapshot now) {
        List<NodeSnapshot> found =
                now.nodes().stream()
                        .filter(node -> !node.id().equals(now.local()) && !node.state().isActive())
                        .filter(node -> answersClients(node.address()))
                        .toList();
        if (found.isEmpty()) {
            return Optional.empty();
        }
        String names =
                found.stream()
                        .map(node -> "node " + node.id() + " (" + node.address().host() + ")")
                        .collect(Collectors.joining(", "));
        return Optional.of(
                "online recovery did not start: Pgpool-II still serves clients on "
                        + names
                        + ", where no watchdog is running to block them; start the watchdog there, or stop that Pgpool-II");
    }

    private static boolean answersClients(NodeAddress node) {
        return new GreetingProbe(ANSWER_MAX).ask(node) instanceof ProbeOutcome.Answered;
    }
}
