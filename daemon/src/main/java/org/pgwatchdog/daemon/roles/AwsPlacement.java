package org.pgwatchdog.daemon.roles;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.NodeSnapshot;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.drift.DriftWatch;
import org.pgwatchdog.daemon.loop.CoreAnswers;
import org.pgwatchdog.daemon.peer.PeerRequests;
import org.pgwatchdog.replication.fitness.Role;
import org.pgwatchdog.vip.known.KnownTargets;

/// Keeps one role together with its address in AWS while the API fails (docs/aws/aws.md). [#review] needs external synchronization,
/// and never blocks.
final class AwsPlacement {
    /// How long after the loss of the role an address that no other node has taken is withdrawn. The role may return until then.
    private static final Duration WITHDRAWAL_DELAY = Duration.ofMinutes(1);

    /// The shortest time between two requests for a check, which must not add to throttling.
    private static final Duration RECHECK_PAUSE = Duration.ofSeconds(15);

    private static final Duration RETURN_PAUSE = Duration.ofSeconds(2);

    private final Role role;
    private final RoleNode node;
    private final DriftWatch monitors;
    private final KnownTargets targets;
    private final TargetExchange exchange;
    private final Runnable cooldown;
    private TimeLimit withdrawal = new TimeLimit(WITHDRAWAL_DELAY);
    private TimeLimit recheckPause = new TimeLimit(Duration.ZERO);
    private TimeLimit returnPause = new TimeLimit(Duration.ZERO);
    private boolean apiFailed;
    private boolean hadRole;

    /// @param cooldown keeps automatic moves of the leadership away from this node for a while
    AwsPlacement(
            Role role,
            RoleNode node,
            DriftWatch monitors,
            KnownTargets targets,
            Runnable cooldown) {
        this.role = role;
        this.node = node;
        this.monitors = monitors;
        this.targets = targets;
        this.cooldown = cooldown;
        WatchdogSettings settings = node.settings().get();
        String name = role.name().toLowerCase(Locale.ROOT);
        Path file =
                settings.control()
                        .stateDirectory()
                        .resolve(
                                "pgwatchdog-aws-"
                                        + name
                                        + "-"
                                        + settings.cluster().localAddress().wdPort());
        this.exchange = new TargetExchange(name, targets, file, node.peers(), monitors::recheck);
    }

    /// Whether the address works on this host without the API.
    boolean pointsHere() {
        return targets.allPointHere();
    }

    /// Call it about once a second.
    void review(ClusterSnapshot cluster, boolean mayMove) {
        List<NodeId> peers = PeerRequests.reachableIn(cluster);
        exchange.update(peers);
        if (!hasRole(cluster)) {
            if (hadRole && withdrawal.spent()) {
                withdrawal = new TimeLimit(WITHDRAWAL_DELAY);
                monitors.withdraw();
            }
            return;
        }
        hadRole = true;
        withdrawal = new TimeLimit(WITHDRAWAL_DELAY);
        // The holder calls the API every few seconds, and the others only once a minute.
        if (apiFailed != targets.isApiFailing() && recheckPause.spent()) {
            apiFailed = !apiFailed;
            recheckPause = new TimeLimit(RECHECK_PAUSE);
            exchange.requestRecheck(peers);
        }
        if (role == Role.LEADER && mayMove && cannotMoveAddress(cluster) && returnPause.spent()) {
            returnPause = new TimeLimit(RETURN_PAUSE);
            boolean _ =
                    Task.tryRun(
                            "return-leadership-" + node.id(),
                            1,
                            () -> returnLeadership(cluster, peers));
        }
    }

    /// A primary that is suspended or stopped keeps its role until another server has it.
    private boolean hasRole(ClusterSnapshot cluster) {
        if (role == Role.LEADER) {
            return cluster.vip() != ClusterSnapshot.VipPhase.IDLE;
        }
        int primary = RoleNode.primaryOf(cluster);
        return primary < 0 || node.nodesBeside(primary).contains(cluster.local());
    }

    private boolean cannotMoveAddress(ClusterSnapshot cluster) {
        return targets.hasFailed()
                || (cluster.vip() == ClusterSnapshot.VipPhase.ESCALATING
                        && !monitors.lastingProblems().isEmpty());
    }

    /// A node with priority 0 could not serve the address although AWS points to it.
    private void returnLeadership(ClusterSnapshot cluster, List<NodeId> peers) {
        var answers = exchange.exchange(peers);
        boolean undetected = monitors.lastingProblems().isEmpty();
        boolean moved =
                RoleTransfer.possibleLeaders(cluster).stream()
                        .filter(one -> one.priority() > 0)
                        .map(NodeSnapshot::id)
                        .filter(id -> targets.othersPointTo(answers.getOrDefault(id, Map.of())))
                        .findFirst()
                        .flatMap(id ->
                                CoreAnswers.await(
                                        node.handOver()
                                                .apply(
                                                        id,
                                                        "AWS directs the virtual IP to that node, and this node cannot change that")))
                        .filter(ControlAnswer::done)
                        .isPresent();
        // The check before the next automatic move would not find this failure either.
        if (moved && undetected) {
            cooldown.run();
        }
    }
}
