package org.pgwatchdog.daemon.roles;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.core.effect.NoticeLevel;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.NodeSnapshot;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.failover.ManagedReplication;
import org.pgwatchdog.daemon.loop.CoreAnswers;
import org.pgwatchdog.replication.fitness.Handover;
import org.pgwatchdog.replication.fitness.Role;
import org.pgwatchdog.replication.rules.HostFinding;

/// Carries out the handovers of one role that its [Handover] rule calls for, one at a time. Thread-safe; never blocks.
final class RoleTransfer {
    private static final String NO_TARGET = "no other host is known to be able to serve clients";

    private final Role role;
    private final RoleNode node;
    private final Handover rule;
    private volatile String reported = "";

    RoleTransfer(Role role, RoleNode node) {
        this.role = role;
        this.node = node;
        this.rule = new Handover(role);
    }

    /// See [Handover#observe].
    void observe(
            ClusterSnapshot cluster, boolean holds, boolean mayMove, List<HostFinding> findings) {
        if (rule.observe(now(), holds, mayMove, findings)) {
            boolean _ = Task.tryRun("handover-" + role, 1, () -> attempt(cluster));
        } else if (rule.cause().isEmpty()) {
            reported = "";
        }
    }

    void startCooldown() {
        rule.handedOver(now());
    }

    Handover.History history() {
        return rule.history(now());
    }

    private static Duration now() {
        return Duration.ofNanos(System.nanoTime());
    }

    private void attempt(ClusterSnapshot cluster) {
        Optional<String> obstacle =
                role == Role.LEADER ? moveLeader(cluster) : movePrimary(cluster);
        if (obstacle.isPresent() && !obstacle.get().equals(reported) && rule.cause().isPresent()) {
            reported = obstacle.get();
            String subject = role == Role.LEADER ? "the leadership" : "the primary";
            node.notices()
                    .tell(
                            "ROLE_KEPT",
                            NoticeLevel.WARN,
                            cause() + "; " + subject + " stays here: " + reported);
        }
    }

    private String cause() {
        return rule.cause()
                .map(one -> one.trouble().cause())
                .orElse("this host could not serve clients");
    }

    private Optional<String> moveLeader(ClusterSnapshot cluster) {
        List<Handover.Candidate> targets =
                targets(possibleLeaders(cluster), _ -> Stream.of(RoleNode.primaryOf(cluster)));
        if (targets.isEmpty()) {
            return Optional.of(NO_TARGET);
        }
        return CoreAnswers.await(
                        node.handOver().apply(NodeId.of(targets.getFirst().node()), cause()))
                .filter(answer -> !answer.done())
                .map(ControlAnswer::text);
    }

    /// The standby nodes of the local leader that may stand for election, by priority.
    static List<NodeSnapshot> possibleLeaders(ClusterSnapshot cluster) {
        return cluster.nodes().stream()
                .filter(one -> one.joined() && one.priority() >= 0)
                .sorted(Comparator.comparingInt(one -> -one.priority()))
                .toList();
    }

    private Optional<String> movePrimary(ClusterSnapshot cluster) {
        if (!node.settings().get().autoSwitchover()) {
            return Optional.of(
                    "replication_auto_switchover is off; run: pgwatchdog database switchover");
        }
        ManagedReplication replication = node.replication().orElseThrow();
        Set<Integer> attached = replication.view().attached();
        List<Handover.Candidate> targets =
                targets(
                        cluster.nodes().stream()
                                .filter(one -> one.reachable() && !one.id().equals(cluster.local()))
                                .toList(),
                        id ->
                                attached.stream()
                                        .sorted()
                                        .filter(backend -> node.nodesBeside(backend).contains(id)));
        return targets.isEmpty()
                ? Optional.of(NO_TARGET)
                : new AutomaticSwitchover(replication::carryOut, rule::cause, this::announce)
                        .run(
                                RoleNode.primaryOf(cluster),
                                targets.stream().map(Handover.Candidate::primary).toList());
    }

    private void announce(int successor) {
        node.notices()
                .tell(
                        "REPLICATION",
                        NoticeLevel.WARN,
                        "automatic switchover to backend " + successor + ": " + cause());
    }

    /// @param primaries the backends that could be the primary while a node has the role
    private List<Handover.Candidate> targets(
            List<NodeSnapshot> nodes, Function<NodeId, Stream<Integer>> primaries) {
        List<Handover.Candidate> candidates = new ArrayList<>();
        var answers = new RoleRequests(node.peers()).ask(nodes, role, true).get();
        answers.forEach((id, answer) -> {
            if (answer.verified()) {
                primaries
                        .apply(id)
                        .map(primary ->
                                new Handover.Candidate(
                                        id.value(), primary, answer.findings(), answer.history()))
                        .forEach(candidates::add);
            }
        });
        return rule.targets(candidates);
    }
}
