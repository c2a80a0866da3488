package org.pgwatchdog.replication;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.replication.membership.Members;

/// A host can bring an election term from another history of forced changes. If its generation is later than this cluster's, no node may
/// claim a term above it, and none may support one below it. The members must then move on to a still later generation
/// (docs/development/adr/0015-stored-members.md). Blocks, with a limit. Thread-safe; only one thread at a time may call [#review].
final class ForeignTerms {
    /// A node also sees a later generation for a moment before it installs new members.
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    private final Cluster cluster;
    private final MemberExchange exchange;
    private final BiPredicate<Members, Members> store;
    private volatile TimeLimit patience = new TimeLimit(PATIENCE);
    private boolean told;

    /// @param store replaces the first members with the second ones, and returns whether that has taken effect
    ForeignTerms(Cluster cluster, MemberExchange exchange, BiPredicate<Members, Members> store) {
        this.cluster = cluster;
        this.exchange = exchange;
        this.store = store;
    }

    boolean preventElections() {
        Members members = exchange.members();
        return members.isStored()
                && exchange.node().latestGenerationOfTerms() > members.generation();
    }

    /// Moves on if all members answer. Otherwise, the term may be that of a member whose quorum was forced, so an operator must decide.
    void review() {
        if (!preventElections()) {
            patience = new TimeLimit(PATIENCE);
            told = false;
            return;
        }
        Members members = exchange.members();
        List<Integer> current = exchange.askAll().stream().filter(exchange::isCurrent).toList();
        if (members.equals(exchange.members()) && current.containsAll(members.ids(_ -> true))) {
            boolean _ = overtake(members);
        } else if (!told) {
            Optional<String> advice = advice();
            advice.ifPresent(text -> cluster.tell(true, text));
            told = advice.isPresent();
        }
    }

    /// The message for the operator of a host at the active site; empty unless the wait has lasted. Returns at once.
    Optional<String> advice() {
        Members members = exchange.members();
        return preventElections()
                        && patience.spent()
                        && members.voters().contains(exchange.node().id())
                ? Optional.of(
                        "this host has seen an election term of a forced quorum, and not all members answer; if the missing hosts do not run as another cluster, run: pgwatchdog site start "
                                + members.activeSite())
                : Optional.empty();
    }

    /// Stores a later generation than that of all known terms, and returns whether the cluster has one now.
    boolean overtake(Members members) {
        Members next = members.laterThan(exchange.node().latestGenerationOfTerms());
        if (next.equals(members)) {
            return true;
        }
        boolean stored = store.test(members, next);
        if (stored) {
            cluster.tell(
                    true,
                    "a host has brought an election term from another cluster, so this cluster continues with later terms");
        }
        return stored;
    }
}
