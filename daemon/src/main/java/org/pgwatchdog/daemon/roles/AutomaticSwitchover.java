package org.pgwatchdog.daemon.roles;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.pgwatchdog.replication.Order;
import org.pgwatchdog.replication.Reply;
import org.pgwatchdog.replication.fitness.FindingKind;
import org.pgwatchdog.replication.order.Request;
import org.pgwatchdog.replication.planned.Preparation;
import org.pgwatchdog.replication.rules.HostFinding;
import org.pgwatchdog.replication.rules.LogicalSlots;

/// Replaces the primary with the same requests, and therefore the same checks, as `database switchover`. Blocks.
///
/// @param node executes a request
/// @param cause why the primary should move; empty as soon as it need not or must not
/// @param announce is called with the successor before any session is ended
record AutomaticSwitchover(
        Function<Order, Reply> node,
        Supplier<Optional<HostFinding>> cause,
        Consumer<Integer> announce) {
    /// How long it waits for a standby and repeats checkpoints. A Spot Instance ends two minutes after its notice.
    private static final Duration PREPARATION = Duration.ofSeconds(30);

    /// Switches over to the first target that passes the checks, beginning with the choice of the leader.
    ///
    /// @param targets the standbys whose hosts could serve clients; at least one
    /// @return why the primary has not moved; empty if it has, or no longer needs to
    Optional<String> run(int primary, List<Integer> targets) {
        int preferred =
                node.apply(Order.of(Order.Kind.CHECK_SWITCHOVER, primary)).report().backend();
        Optional<String> obstacle = Optional.empty();
        for (int target :
                targets.stream().sorted(Comparator.comparing(id -> id != preferred)).toList()) {
            obstacle = objection(primary, target);
            if (obstacle.isPresent()) {
                continue;
            }
            try {
                return execute(
                        new Preparation(node, _ -> {}, PREPARATION, false)
                                .prepare(new Request.SwitchOver(primary, target, false).order()));
            } catch (Preparation.Failure e) {
                obstacle = Optional.of(e.trouble().toString());
            }
        }
        return obstacle;
    }

    private Optional<String> execute(Order prepared) {
        if (cause.get().isEmpty()) {
            return Optional.empty();
        }
        announce.accept(prepared.other());
        Reply reply = node.apply(prepared);
        return reply.succeeded() ? Optional.empty() : Optional.of(reply.failure().toString());
    }

    /// Only an operator may give up logical slots, unless the end of the host would lose them anyway.
    private Optional<String> objection(int primary, int target) {
        Reply check = node.apply(new Request.CheckSwitchover(primary, target, false).order());
        Reply.LastPrimary current = check.lastPrimary();
        if (current == null || !current.report().answers()) {
            return Optional.of(check.succeeded() ? check.text() : check.failure().toString());
        }
        boolean ends = cause.get().filter(one -> one.kind() == FindingKind.HOST_ENDING).isPresent();
        return ends || LogicalSlots.missingOn(check.report(), current.report()).isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "a switchover would lose logical replication slots; to accept that, run: pgwatchdog database switchover");
    }
}
