package org.pgwatchdog.daemon.roles;

import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.NodeSnapshot;
import org.pgwatchdog.daemon.failover.OrderJson;
import org.pgwatchdog.daemon.peer.PeerRequests;
import org.pgwatchdog.daemon.peer.PendingReply;
import org.pgwatchdog.daemon.peer.RequestFailure;
import org.pgwatchdog.daemon.peer.RequestType;
import org.pgwatchdog.replication.fitness.FindingKind;
import org.pgwatchdog.replication.fitness.Handover;
import org.pgwatchdog.replication.fitness.Role;
import org.pgwatchdog.replication.rules.HostFinding;

/// Asks other nodes whether they could serve clients in a role. Unlike the checks for a failover, this also works without
/// `manage_replication` and without a primary.
record RoleRequests(PeerRequests peers) {
    /// How long a node may take to repeat its checks.
    static final Duration RECHECK_MAX = Duration.ofSeconds(10);

    private static final Duration ANSWER_MAX = Duration.ofMillis(500);
    private static final String PREFIX = "role ";

    static final RequestType<Question, Answer> TYPE =
            new RequestType<>(
                    PREFIX,
                    OrderJson.codec(Question.class),
                    OrderJson.codec(Answer.class).withPrefix(PREFIX),
                    _ -> "",
                    Question::limit,
                    RequestType.Tls.OPTIONAL);

    /// @param recheck whether the node first repeats its checks
    record Question(Role role, boolean recheck) {
        Question {
            Objects.requireNonNull(role);
        }

        Duration limit() {
            return recheck ? RECHECK_MAX.plus(ANSWER_MAX) : ANSWER_MAX;
        }
    }

    /// @param verified whether the checks were repeated, and the node could assign the address of the role
    /// @param outage why that address serves no client on this host; empty if nothing shows that
    record Answer(
            List<HostFinding> findings, Handover.History history, boolean verified, String outage) {
        /// Only this many of the most serious findings are kept.
        private static final int FINDINGS_MAX = 32;

        Answer {
            findings =
                    findings.stream()
                            .sorted(Comparator.comparing(HostFinding::result))
                            .limit(FINDINGS_MAX)
                            .toList();
            Objects.requireNonNull(history);
            Objects.requireNonNull(outage);
        }

        /// The same answer, but unfit to lead unless it is verified.
        Answer requiringVerification(NodeId node) {
            HostFinding failure =
                    FindingKind.VIP_UNASSIGNABLE.onHost(
                            "node "
                                    + node
                                    + " could not confirm that it can move the virtual IP in AWS",
                            "run pgwatchdog doctor on its host");
            return verified
                    ? this
                    : new Answer(
                            Stream.concat(findings.stream(), Stream.of(failure)).toList(),
                            history,
                            false,
                            outage);
        }
    }

    /// Sends the question, and returns at once.
    ///
    /// @return waits for the answers, which keep the order of the nodes. Built-in watchdogs, earlier releases and nodes that are
    ///     late are left out
    Supplier<Map<NodeId, Answer>> ask(List<NodeSnapshot> nodes, Role role, boolean recheck) {
        var question = new Question(role, recheck);
        var time = new TimeLimit(question.limit());
        List<PendingReply<Answer>> replies =
                peers.askAll(
                        nodes.stream()
                                .filter(one -> one.kind() == NodeSnapshot.Kind.PGWATCHDOG)
                                .map(NodeSnapshot::id)
                                .toList(),
                        TYPE,
                        question);
        return () -> {
            Map<NodeId, Answer> answers = new LinkedHashMap<>();
            replies.forEach(
                    reply -> await(reply, time).ifPresent(one -> answers.put(reply.node(), one)));
            return answers;
        };
    }

    /// Has the nodes repeat their checks for the leadership, because an outage of the AWS API may have just begun. A node that
    /// knows the request but does not finish them is unfit. Blocks, with a limit.
    Map<NodeId, Answer> verify(List<NodeSnapshot> nodes) {
        var repeated = ask(nodes, Role.LEADER, true);
        Map<NodeId, Answer> answers = ask(nodes, Role.LEADER, false).get();
        answers.putAll(repeated.get());
        answers.replaceAll((node, answer) -> answer.requiringVerification(node));
        return answers;
    }

    private static Optional<Answer> await(PendingReply<Answer> reply, TimeLimit time) {
        try {
            return reply.endsWithin(time.remaining())
                    ? Optional.of(reply.await())
                    : Optional.empty();
        } catch (RequestFailure _) {
            return Optional.empty();
        }
    }
}
