package org.pgwatchdog.daemon.reach;

import java.time.Duration;
import java.util.Optional;
import org.pgwatchdog.command.time.PeriodicWatch;
import org.pgwatchdog.core.effect.NoticeLevel;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.daemon.status.ClusterProblem;
import org.pgwatchdog.daemon.status.DelegateIps;

/// Reports once when the nodes announce different `delegate_ip`s, again when the differences change, and once when all
/// agree. A difference must be seen twice in a row, because nodes are restarted one after the other. It only reports.
final class DelegateIpWatch implements AutoCloseable {
    /// How often the nodes' `delegate_ip`s are compared.
    private static final Duration DELEGATE_IP_PERIOD = Duration.ofSeconds(5);

    private final WatchedNode node;
    private final PeriodicWatch watch =
            new PeriodicWatch("delegate-ip-watch", this::ask, DELEGATE_IP_PERIOD);
    private Optional<ClusterProblem> seen = Optional.empty();
    private Optional<ClusterProblem> told = Optional.empty();

    DelegateIpWatch(WatchedNode node) {
        this.node = node;
    }

    void start() {
        watch.startAfter(DELEGATE_IP_PERIOD);
    }

    private void ask() {
        node.snapshot().ifPresent(this::look);
    }

    /// Compares the addresses once.
    void look(ClusterSnapshot cluster) {
        Optional<ClusterProblem> now = DelegateIps.disagreement(cluster);
        boolean confirmed = now.equals(seen);
        seen = now;
        if (!confirmed || now.equals(told)) {
            return;
        }
        told = now;
        now.ifPresentOrElse(
                trouble ->
                        node.notices()
                                .tell("DELEGATE_IP_DIFFERS", NoticeLevel.WARN, trouble.toString()),
                () ->
                        node.notices()
                                .tell(
                                        "DELEGATE_IP_AGREES",
                                        NoticeLevel.INFO,
                                        "delegate_ip is the same on all nodes again"));
    }

    @Override
    public void close() {
        watch.close();
    }
}
