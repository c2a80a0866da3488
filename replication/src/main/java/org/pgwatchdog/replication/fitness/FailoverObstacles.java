package org.pgwatchdog.replication.fitness;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.pgwatchdog.replication.rules.ClusterView;
import org.pgwatchdog.replication.rules.Evidence;
import org.pgwatchdog.replication.rules.Evidence.Host;
import org.pgwatchdog.replication.rules.Forecast;
import org.pgwatchdog.replication.rules.HostFinding;
import org.pgwatchdog.replication.rules.HostFinding.Result;
import org.pgwatchdog.replication.rules.HostFinding.Step;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.replication.rules.Trouble.Code;

/// Finds what would keep clients from being served after a change of the primary: a successor or a leader that [ClusterFitness]
/// finds unfit, a step that needs several hosts, or a step that could not be checked.
public final class FailoverObstacles {
    private final Evidence evidence;
    private final ClusterFitness fitness;
    private final ClusterView view;
    private final List<Host> hosts;
    private final int leader;

    public FailoverObstacles(Evidence evidence) {
        this.evidence = evidence;
        this.fitness = new ClusterFitness(evidence);
        this.view = evidence.view();
        this.hosts = evidence.hosts();
        this.leader = evidence.leader();
    }

    /// The most serious obstacle to a switchover.
    ///
    /// No host is lost, so the old primary must be able to follow, and no election is needed. A node without results is no
    /// objection, because a rolling upgrade needs a switchover. Neither is an expired certificate if clients get one already.
    public Optional<Trouble> toSwitchover(int successor) {
        boolean expiredNow =
                hosts.stream()
                        .filter(host -> host.node() == leader)
                        .flatMap(host -> problems(host, Step.SERVE))
                        .anyMatch(one -> one.trouble().code() == Code.CERTIFICATE_EXPIRY);
        Stream<HostFinding> pools =
                hosts.stream()
                        .filter(host -> canLead(host) && isLikelyLeader(host, successor))
                        .flatMap(host -> problems(host, Step.SERVE, successor))
                        .filter(one ->
                                !expiredNow || one.trouble().code() != Code.CERTIFICATE_EXPIRY);
        return worst(
                        Stream.of(
                                        replication(),
                                        storage(hosts),
                                        pools,
                                        unfit(fitness.asPrimary(successor)),
                                        followers(hosts, successor))
                                .flatMap(Function.identity())
                                .filter(one ->
                                        one.result() == Result.FAILS || one.step() == Step.FOLLOW))
                .map(HostFinding::trouble);
    }

    /// The most serious obstacle after the loss of the primary's host.
    public Optional<HostFinding> toFailover(int successor) {
        return worst(
                Stream.of(
                                replication(),
                                election(),
                                consensus(),
                                storage(fitness.remaining()),
                                ofPools(successor),
                                unfit(fitness.asSuccessor(successor)),
                                followers(fitness.remaining(), successor),
                                ofServers(successor),
                                witnessOfLostHost(),
                                gaps(successor))
                        .flatMap(Function.identity()));
    }

    private static Optional<HostFinding> worst(Stream<HostFinding> findings) {
        return findings.min(Comparator.comparing(HostFinding::result));
    }

    private static Stream<HostFinding> problems(Host host, Step step) {
        return host.findings().stream()
                .filter(one -> one.step() == step && one.result() != Result.WARNS);
    }

    private static Stream<HostFinding> problems(Host host, Step step, int successor) {
        return problems(host, step)
                .filter(one -> one.backend() == successor || one.backend() == HostFinding.ANY);
    }

    private static boolean canLead(Host host) {
        return host.mayLead() && problems(host, Step.LEAD).findAny().isEmpty();
    }

    /// An unfit node loses an election against a fit one, but may keep the leadership that it has.
    private List<Host> possibleLeaders() {
        List<Host> able = fitness.remaining().stream().filter(FailoverObstacles::canLead).toList();
        List<Host> preferred =
                able.stream()
                        .filter(host ->
                                host.node() == leader || !fitness.asLeader(host.node()).isUnfit())
                        .toList();
        return preferred.isEmpty() ? able : preferred;
    }

    /// Returns the evidence with a gap for each unfit node that could win an election all the same. A node of an earlier release
    /// does not lower its priority, and a fit node may be configured with the lowest one.
    ///
    /// @param priorities the priority that each node announces
    public Evidence withPriorities(Map<Integer, Integer> priorities) {
        List<Host> possible = possibleLeaders();
        int best =
                possible.stream()
                        .mapToInt(host -> priorities.getOrDefault(host.node(), 0))
                        .max()
                        .orElse(0);
        List<Host> rivals =
                fitness.remaining().stream()
                        .filter(host -> canLead(host) && !possible.contains(host))
                        .filter(host -> priorities.getOrDefault(host.node(), 0) >= best)
                        .toList();
        return new Evidence(
                view,
                hosts.stream().map(host -> rivals.contains(host) ? mayWin(host) : host).toList(),
                leader,
                evidence.storesRequired(),
                evidence.current());
    }

    private Host mayWin(Host host) {
        String gap =
                "node "
                        + host.node()
                        + " may become the leader, but "
                        + fitness.asLeader(host.node()).reason();
        return new Host(host.node(), host.backends(), host.mayLead(), host.findings(), gap);
    }

    /// The leadership stays where it is, or follows the primary.
    private boolean isLikelyLeader(Host host, int successor) {
        return host.node() == leader || host.backends().contains(successor);
    }

    /// Only the primary's host can check this step.
    private Stream<HostFinding> replication() {
        return hosts.stream().flatMap(host -> problems(host, Step.REPLICATE));
    }

    private Stream<HostFinding> election() {
        if (!possibleLeaders().isEmpty()) {
            return Stream.empty();
        }
        HostFinding reason =
                worst(fitness.remaining().stream().flatMap(host -> problems(host, Step.LEAD)))
                        .orElseGet(() ->
                                FindingKind.POOL_STOPPED.onHost(
                                        "they are all witnesses", "run Pgpool-II on another host"));
        return Stream.of(prefixed("none of the remaining nodes could become the leader: ", reason));
    }

    /// A failover needs as many votes as the cluster record needs copies.
    private Stream<HostFinding> consensus() {
        List<HostFinding> abstentions =
                fitness.remaining().stream()
                        .flatMap(host -> host.findings().stream())
                        .filter(one -> one.kind() == FindingKind.WITNESS_ABSTAINS)
                        .toList();
        return fitness.remaining().size() - abstentions.size() >= evidence.storesRequired()
                ? Stream.empty()
                : abstentions.stream()
                        .map(one -> prefixed("too few nodes could vote for a failover: ", one));
    }

    private static Stream<HostFinding> storageProblems(Host host) {
        return problems(host, Step.STORE).filter(one -> one.kind() != FindingKind.WITNESS_ABSTAINS);
    }

    /// A witness store counts only if all these hosts can use it.
    private Stream<HostFinding> storage(List<Host> available) {
        long stores =
                available.stream()
                        .filter(host ->
                                storageProblems(host)
                                        .allMatch(
                                                one -> one.kind() == FindingKind.WITNESS_UNUSABLE))
                        .count();
        int required =
                evidence.storesRequired()
                        + (witnessProblems(available).findAny().isPresent() ? 1 : 0);
        return stores >= required
                ? Stream.empty()
                : available.stream()
                        .flatMap(FailoverObstacles::storageProblems)
                        .map(one ->
                                prefixed(
                                        "too few nodes could store their votes and the cluster record: ",
                                        one));
    }

    /// The store may say that the primary's node has led alone, which prevents a failover until that node can write again.
    private Stream<HostFinding> witnessOfLostHost() {
        return witnessProblems(hosts).map(one -> one.with(Result.UNCHECKED));
    }

    private static Stream<HostFinding> witnessProblems(List<Host> some) {
        return some.stream()
                .flatMap(host -> host.findings().stream())
                .filter(one -> one.kind() == FindingKind.WITNESS_UNUSABLE);
    }

    /// Only the leader's Pgpool-II serves clients. If the leader is lost too, the result can depend on the election.
    private Stream<HostFinding> ofPools(int successor) {
        List<Host> possible = possibleLeaders();
        boolean leaderRemains = possible.stream().anyMatch(host -> host.node() == leader);
        boolean noneServes =
                possible.stream()
                        .allMatch(host ->
                                problems(host, Step.SERVE, successor).findAny().isPresent());
        return possible.stream()
                .flatMap(host -> {
                    Stream<HostFinding> found = problems(host, Step.SERVE, successor);
                    if (noneServes || isLikelyLeader(host, successor)) {
                        return found;
                    }
                    return leaderRemains
                            ? Stream.empty()
                            : found.map(one ->
                                    prefixed(
                                            "node " + host.node() + " may become the leader, but ",
                                            one.with(Result.UNCHECKED)));
                });
    }

    private static Stream<HostFinding> unfit(Assessment successor) {
        return Stream.of(successor)
                .filter(Assessment::isUnfit)
                .map(one ->
                        new HostFinding(Step.PROMOTE, Result.FAILS, HostFinding.ANY, one.reason()));
    }

    private static Stream<HostFinding> followers(List<Host> available, int successor) {
        return available.stream().flatMap(host -> problems(host, Step.FOLLOW, successor));
    }

    /// The checks of the successor that have no result, and the logins to the other attached backends.
    private Stream<HostFinding> ofServers(int successor) {
        return fitness.remaining().stream()
                .flatMap(host ->
                        Stream.concat(
                                problems(host, Step.PROMOTE, successor)
                                        .filter(one -> one.result() == Result.UNCHECKED),
                                problems(host, Step.ADMIT)));
    }

    private Stream<HostFinding> gaps(int successor) {
        List<String> reasons = new ArrayList<>();
        fitness.remaining().stream()
                .map(Host::missing)
                .filter(text -> !text.isEmpty())
                .forEach(reasons::add);
        if (!view.isAttached(successor)) {
            reasons.add(
                    "backend "
                            + successor
                            + " would be promoted, but it is checked only while it is attached");
        }
        for (int id : view.attached()) {
            if (id != view.primary()
                    && hosts.stream().noneMatch(host -> host.backends().contains(id))) {
                reasons.add(
                        "backend "
                                + id
                                + " could not be checked, because no pgwatchdog manages it on its host");
            }
        }
        return reasons.stream().map(text -> HostFinding.unchecked(Step.PROMOTE, successor, text));
    }

    private static HostFinding prefixed(String text, HostFinding finding) {
        Trouble trouble = finding.trouble();
        return new HostFinding(
                finding.step(),
                finding.result(),
                finding.backend(),
                new Trouble(trouble.code(), text + trouble.cause(), trouble.remedy()));
    }

    /// Several nodes can find the same problem of a backend, which is then listed once.
    public Collection<Forecast.Warning> warnings() {
        Map<List<Object>, Forecast.Warning> distinct = new LinkedHashMap<>();
        for (Host host : Stream.concat(fitness.remaining().stream(), hosts.stream()).toList()) {
            for (HostFinding finding : host.findings()) {
                Forecast.Warning one = warning(host, finding);
                distinct.putIfAbsent(
                        List.of(
                                one.backend(),
                                one.trouble().code(),
                                one.difference().isPresent()
                                        ? one.trouble().cause()
                                        : one.trouble().remedy()),
                        one);
            }
        }
        return distinct.values();
    }

    /// A warning belongs to a backend. That of a node without a database is listed with the primary.
    private Forecast.Warning warning(Host host, HostFinding finding) {
        int own = host.backends().stream().min(Comparator.naturalOrder()).orElse(view.primary());
        return new Forecast.Warning(
                finding.backend() < 0 ? own : finding.backend(),
                finding.trouble(),
                finding.subject());
    }
}
