package org.pgwatchdog.daemon.readiness;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.NodeSnapshot;
import org.pgwatchdog.core.model.WatchdogState;
import org.pgwatchdog.daemon.peer.PeerRequests;
import org.pgwatchdog.daemon.peer.RequestFailure;
import org.pgwatchdog.replication.rules.ClusterView;
import org.pgwatchdog.replication.rules.Evidence;
import org.pgwatchdog.replication.rules.HostFinding;

/// Collects the results of all nodes once. A login depends on two hosts, so every node first sends its fingerprint, and then
/// repeats its checks if any of the fingerprints has changed. Blocks, with a limit. One thread.
final class EvidenceRound {
    /// A node that has been asked, and has not been heard for this long, may be lost.
    private static final Duration SILENCE = Duration.ofSeconds(3);

    private final Scope scope;
    private final PeerRequests peers;
    private final Map<NodeId, HostAnswer> answers = new HashMap<>();
    private final Map<NodeId, String> failures = new HashMap<>();
    private String basis = "";
    private Optional<ClientAccess> served;

    /// The state of the cluster for which evidence is valid.
    ///
    /// @param joined the nodes that take part in the cluster, in the order of their numbers
    /// @param builtIn those of them that are not known to run pgwatchdog
    record Scope(
            ClusterView view,
            NodeId leader,
            List<NodeId> joined,
            List<NodeId> builtIn,
            int storesRequired) {
        static Scope of(ClusterView view, ClusterSnapshot cluster) {
            List<NodeSnapshot> joined =
                    cluster.nodes().stream()
                            .filter(one ->
                                    one.state() == WatchdogState.LEADER
                                            || one.state() == WatchdogState.STANDBY)
                            .sorted(Comparator.comparingInt(one -> one.id().value()))
                            .toList();
            return new Scope(
                    view,
                    cluster.leader().orElse(cluster.local()),
                    joined.stream().map(NodeSnapshot::id).toList(),
                    joined.stream()
                            .filter(one -> one.kind() != NodeSnapshot.Kind.PGWATCHDOG)
                            .map(NodeSnapshot::id)
                            .toList(),
                    cluster.votesRequired() - (cluster.witness().isPresent() ? 1 : 0));
        }

        /// Whether one of these nodes has fallen silent. A lost one counts as joined until `wd_heartbeat_deadtime` has passed.
        boolean hasSilentAmong(List<NodeSnapshot> nodes) {
            return nodes.stream()
                    .filter(one -> joined.contains(one.id()))
                    .flatMap(one -> one.lastHeard().stream())
                    .anyMatch(time -> time.compareTo(SILENCE) >= 0);
        }
    }

    /// @param served the result of [#served] in the previous round
    EvidenceRound(Scope scope, PeerRequests peers, Optional<ClientAccess> served) {
        this.served = served;
        this.scope = scope;
        this.peers = peers;
        scope.builtIn().forEach(id -> failures.put(id, "it runs the built-in watchdog"));
    }

    /// The first phase. All nodes compute the same basis, so that they share the results of the checks.
    String findBasis() {
        askAll(HostQuestion.Kind.FINGERPRINT);
        List<String> fingerprints =
                scope.joined().stream()
                        .map(id -> answer(id).map(HostAnswer::fingerprint).orElse(""))
                        .toList();
        ClusterView view = scope.view();
        basis =
                Digests.of(
                        List.of(
                                        view.primary(),
                                        view.paused(),
                                        new TreeSet<>(view.attached()),
                                        fingerprints)
                                .toString());
        return basis;
    }

    /// The second phase.
    ///
    /// @param lost the nodes on the primary's host
    Evidence collect(HostQuestion.Kind kind, Set<NodeId> lost) {
        askAll(kind);
        served = answer(scope.leader()).map(HostAnswer::access).or(this::served);
        return new Evidence(
                scope.view(),
                scope.joined().stream().map(id -> host(id, lost.contains(id))).toList(),
                scope.leader().value(),
                scope.storesRequired(),
                true);
    }

    /// The clients that the leader accepts. If its host has just failed, the choice of a successor needs its last answer.
    Optional<ClientAccess> served() {
        return served;
    }

    private Evidence.Host host(NodeId id, boolean lost) {
        Set<Integer> backends = new TreeSet<>(lost ? Set.of(scope.view().primary()) : Set.of());
        HostAnswer answer = answers.get(id);
        if (answer == null) {
            return new Evidence.Host(id.value(), backends, true, List.of(), unchecked(id));
        }
        backends.addAll(answer.backends());
        List<HostFinding> findings = new ArrayList<>(answer.findings());
        ClientAccess access = answer.access();
        if (access != null) {
            served.ifPresent(leader -> findings.addAll(access.lockouts(leader, id.value())));
        }
        // Without the leader's answer, nothing shows which clients this node has to accept.
        String missing = failures.containsKey(scope.leader()) ? unchecked(scope.leader()) : "";
        return new Evidence.Host(id.value(), backends, answer.mayLead(), findings, missing);
    }

    private String unchecked(NodeId id) {
        return "node " + id + " could not be checked, because " + failures.get(id);
    }

    private Optional<HostAnswer> answer(NodeId id) {
        return Optional.ofNullable(answers.get(id));
    }

    private void askAll(HostQuestion.Kind kind) {
        HostQuestion question = new HostQuestion(kind, scope.view(), basis);
        List<NodeId> asked =
                scope.joined().stream().filter(id -> !failures.containsKey(id)).toList();
        answers.clear();
        for (var reply : peers.askAll(asked, ReadinessRequests.QUESTION, question)) {
            try {
                answers.put(reply.node(), reply.await());
            } catch (RequestFailure e) {
                failures.put(reply.node(), e.explanation());
            }
        }
    }
}
