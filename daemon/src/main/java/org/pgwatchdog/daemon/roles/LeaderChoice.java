package org.pgwatchdog.daemon.roles;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.replication.fitness.Assessment;
import org.pgwatchdog.replication.fitness.Handover;
import org.pgwatchdog.replication.fitness.Role;
import org.pgwatchdog.replication.fitness.Suitability;
import org.pgwatchdog.replication.rules.Trouble;

/// The target of a planned move of the leadership.
///
/// @param target empty if the core chooses it
/// @param refusal why the leadership must not move; empty if it may
public record LeaderChoice(Optional<NodeId> target, Optional<String> refusal) {
    public static LeaderChoice accept(Optional<NodeId> target) {
        return new LeaderChoice(target, Optional.empty());
    }

    /// Chooses the most suitable node. One that has not answered is accepted, because an upgrade needs such a move.
    ///
    /// @param candidates the wanted node, or else all standby nodes by priority
    /// @param automatic whether no operator has asked for the move, which then must not undo a handover
    static LeaderChoice of(
            Optional<NodeId> wanted,
            List<NodeId> candidates,
            Map<NodeId, RoleRequests.Answer> answers,
            int primary,
            boolean automatic) {
        Function<NodeId, Assessment> fitness =
                id ->
                        Optional.ofNullable(answers.get(id))
                                .map(one -> assess(one, primary, automatic && wanted.isPresent()))
                                .orElse(Assessment.FIT);
        if (candidates.stream().map(fitness).allMatch(Assessment.FIT::equals)) {
            return accept(wanted);
        }
        NodeId best =
                candidates.stream()
                        .min(Comparator.comparing(id -> fitness.apply(id).suitability()))
                        .orElseThrow();
        Assessment result = fitness.apply(best);
        String subject = wanted.isPresent() ? "node " + best + " is not" : "no other node is";
        return result.isUnfit()
                ? new LeaderChoice(
                        wanted, Optional.of(subject + " fit to lead: " + result.reason()))
                : accept(Optional.of(best));
    }

    private static Assessment assess(
            RoleRequests.Answer answer, int primary, boolean cooldownApplies) {
        return cooldownApplies && answer.history() == Handover.History.HANDED_OVER
                ? new Assessment(
                        Suitability.UNFIT,
                        new Trouble(
                                Trouble.Code.CANNOT_LEAD,
                                "it could not serve clients a few minutes ago",
                                ""))
                : Role.LEADER.assess(answer.findings(), primary);
    }
}
