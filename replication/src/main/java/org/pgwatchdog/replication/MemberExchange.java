package org.pgwatchdog.replication;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.command.time.Waits;
import org.pgwatchdog.replication.epoch.ForcedFields;
import org.pgwatchdog.replication.member.MemberNode;
import org.pgwatchdog.replication.membership.Member;
import org.pgwatchdog.replication.membership.Members;

/// Spreads the members that have taken effect, and installs them on this node. Thread-safe.
final class MemberExchange {
    /// How long one round waits for the answers.
    private static final Duration ANSWER = Duration.ofSeconds(1);

    private static final Duration TURN = Duration.ofSeconds(3);

    private final ClusterServers databases;
    private final Cluster cluster;
    private final MemberNode node;
    private final AtomicBoolean installing = new AtomicBoolean();

    /// What each host has answered to the last question.
    private final Map<Integer, Members> answers = new ConcurrentSkipListMap<>();

    private final AtomicReference<String> told = new AtomicReference<>("");

    /// The members because of which this node has left its cluster.
    private volatile Optional<Members> leftFor = Optional.empty();

    MemberExchange(ClusterServers databases, Cluster cluster, MemberNode node) {
        this.databases = databases;
        this.cluster = cluster;
        this.node = node;
    }

    MemberNode node() {
        return node;
    }

    Members members() {
        return databases.roster().members();
    }

    /// What this node tells the others. The members that a yielding node installs are in no cluster record, so they must not spread.
    Members announced() {
        Members installed = members();
        return leftFor.orElse(installed);
    }

    /// Installs members that a majority has stored, unless this node knows later ones.
    void learn(Members other) {
        if (other.disowns(members())) {
            warn(
                    "the quorum was forced on a host that its cluster had removed (recoveries "
                            + members().recoveries()
                            + "), so this host yields to that cluster");
        } else if (members().disowns(other)) {
            warn(
                    "the quorum was forced on a host that this cluster has removed (recoveries "
                            + other.recoveries()
                            + "), which has no effect here");
        } else if (other.conflictsWith(members())) {
            warn(
                    "the quorum was forced on two groups of hosts, which are now separate clusters (recoveries "
                            + members().recoveries()
                            + " and "
                            + other.recoveries()
                            + "); stop one of them");
        }
        if (!isReplacedBy(other)
                || !Waits.until(
                        TURN, Duration.ofMillis(10), () -> installing.compareAndSet(false, true))) {
            return;
        }
        try {
            if (isReplacedBy(other)) {
                // A host that has taken part in a void change has another history, even if it is
                // still listed.
                Members next =
                        other.disowns(members()) && other.has(node.id())
                                ? other.dropping(node.id())
                                : other;
                node.install(next);
                if (!next.has(node.id())) {
                    leftFor = Optional.of(other);
                }
                databases.use(next);
            }
        } catch (IOException e) {
            warn("could not store the members of the cluster: " + e.getMessage());
        } finally {
            installing.set(false);
        }
    }

    private boolean isReplacedBy(Members other) {
        return leftFor.isEmpty() && (other.supersedes(members()) || other.disowns(members()));
    }

    /// Asks the hosts that a forced change has expelled for their members. They are told nothing at first, because an earlier release
    /// would yield even if its cluster had removed the host that has forced the change.
    void askExpelled() {
        Members own = members();
        List<Task<Boolean>> questions =
                ForcedFields.of(databases.records().known()).expelledFrom(own).stream()
                        .map(host -> Task.run("members-exchange", () -> askExpelled(host, own)))
                        .toList();
        var time = new TimeLimit(ANSWER);
        questions.forEach(question -> {
            var _ = question.await(time.remaining());
        });
    }

    private void askExpelled(Member host, Members own) {
        try {
            compareWithExpelled(host, own, node.membersOf(host));
        } catch (IOException _) {
            // That host is probably still lost, and is asked again in the next exchange.
        }
    }

    /// A cluster that still lists one of these members will ask it, and then yields. One that has never had any of them cannot ask, so it is told.
    private void compareWithExpelled(Member host, Members own, Members other) throws IOException {
        if (own.conflictsWith(other)) {
            learn(other);
            return;
        }
        if (other.all().isEmpty()
                || other.recoveries().equals(own.recoveries())
                || other.ids(_ -> true).stream().anyMatch(own::has)) {
            return;
        }
        if (own.supersedes(other) && own.ids(one -> one.id() < other.nextId()).isEmpty()) {
            Members _ = node.exchange(host, own);
            warn(
                    "hosts that were declared lost have run again without knowing any present member, and were told to stop;"
                            + " any commits that they have accepted meanwhile exist only there");
        } else {
            warn(
                    "hosts that were declared lost still run, and each side has removed the other, so they are now separate clusters; stop one of them");
        }
    }

    private void warn(String text) {
        if (!text.equals(told.getAndSet(text))) {
            cluster.tell(true, text);
        }
    }

    /// Asks the hosts that may know other members. One that is not connected may have removed this node.
    void keepUp() {
        var _ = ask(one -> !node.isConnected(one.id()) || !isCurrent(one.id()));
    }

    /// Asks all hosts, and returns those that have answered, including this one.
    List<Integer> askAll() {
        return ask(_ -> true);
    }

    private List<Integer> ask(Predicate<Member> which) {
        Members own = announced();
        Map<Integer, Task<Optional<Members>>> questions = new TreeMap<>();
        own.all().stream()
                .filter(one -> one.id() != node.id())
                .filter(which)
                .forEach(one ->
                        questions.put(
                                one.id(),
                                Task.start("members-exchange", () -> exchange(one, own))));
        var time = new TimeLimit(ANSWER);
        List<Integer> answered = new ArrayList<>(List.of(node.id()));
        questions.forEach((id, question) ->
                question.await(time.remaining())
                        .flatMap(answer -> answer)
                        .ifPresentOrElse(
                                answer -> {
                                    answers.put(id, answer);
                                    answered.add(id);
                                },
                                () -> answers.remove(id)));
        return answered;
    }

    private Optional<Members> exchange(Member host, Members own) {
        try {
            Members answer = node.exchange(host, own);
            learn(answer);
            return Optional.of(answer);
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /// Whether this host is known to have installed the same members as this node.
    boolean isCurrent(int id) {
        return id == node.id() || members().equals(answers.get(id));
    }
}
