package org.pgwatchdog.replication.rules;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.pgwatchdog.replication.rules.HostFinding.Result;
import org.pgwatchdog.replication.rules.HostFinding.Step;
import org.pgwatchdog.replication.rules.Trouble.Code;

/// What the nodes have found on their hosts, and what that means for a change of the primary.
///
/// A failover only prefers the standbys against which there is no evidence. The prediction and a switchover require one.
///
/// @param view the primary and the attached backends for which the checks were made
/// @param hosts one for each node that has joined the cluster
/// @param leader the node that leads now
/// @param storesRequired how many nodes must be able to store their votes and the cluster record
/// @param current false if something has changed since the checks
public record Evidence(
        ClusterView view, List<Host> hosts, int leader, int storesRequired, boolean current) {
    /// The evidence of a node that has not checked anything yet.
    public static final Evidence NONE =
            new Evidence(ClusterView.OUT_OF_TOUCH, List.of(), -1, 0, false);

    /// The results of one node.
    ///
    /// @param backends the backends on its host
    /// @param mayLead false for a witness
    /// @param missing why the node has sent no results; empty if it has
    public record Host(
            int node,
            Set<Integer> backends,
            boolean mayLead,
            List<HostFinding> findings,
            String missing) {
        public Host {
            backends = Set.copyOf(backends);
            findings = List.copyOf(findings);
        }

        private Stream<HostFinding> problems(Step step) {
            return findings.stream()
                    .filter(one -> one.step() == step && one.result() != Result.WARNS);
        }

        private Stream<HostFinding> problems(Step step, int successor) {
            return problems(step)
                    .filter(one -> one.backend() == successor || one.backend() == HostFinding.ANY);
        }

        private boolean can(Step step) {
            return problems(step).findAny().isEmpty() && (mayLead || step != Step.LEAD);
        }
    }

    public Evidence {
        hosts = List.copyOf(hosts);
    }

    /// The same results after something has changed.
    public Evidence outdated() {
        return new Evidence(view, hosts, leader, storesRequired, false);
    }

    /// Adds [Details.Flag#NOT_READY] to the report of a standby whose promotion is known to harm applications.
    public Report mark(Report report) {
        int id = report.backend();
        if (!report.is(Report.State.STANDBY)) {
            return report;
        }
        Stream<HostFinding> pools =
                possibleLeaders().stream()
                        .flatMap(host ->
                                host.problems(Step.SERVE, id)
                                        .filter(one ->
                                                one.backend() == id
                                                        || host.backends().contains(id)));
        boolean harmful =
                Stream.concat(ofServers(remaining(), id).filter(one -> one.backend() == id), pools)
                        .anyMatch(one -> one.result() == Result.FAILS);
        return harmful ? report.with(report.details().with(Details.Flag.NOT_READY)) : report;
    }

    /// Completes the result of a [Rehearsal]. Every finding that is not the obstacle becomes a warning.
    public Forecast applyTo(Forecast forecast) {
        if (!current || forecast.primary() != view.primary()) {
            return forecast.isReady() ? forecast.undecided(Forecast.PENDING) : forecast;
        }
        Optional<HostFinding> obstacle =
                forecast.isReady() ? obstacle(forecast.successor()) : Optional.empty();
        String text = obstacle.map(one -> one.trouble().toString()).orElse("");
        Forecast warned =
                forecast.with(
                        warnings().stream()
                                .filter(one -> !text.endsWith(one.trouble().toString()))
                                .toList());
        return obstacle.map(one ->
                        one.result() == Result.FAILS
                                ? warned.blockedBy(text)
                                : warned.undecided(text))
                .orElse(warned);
    }

    /// Why a switchover to this standby would harm applications; empty if nothing shows that.
    ///
    /// No host is lost, so the old primary must be able to follow, and no election is needed. A node without results is no
    /// objection, because a rolling upgrade needs a switchover. Neither is an expired certificate if clients get one already.
    public Optional<Trouble> objectionToSwitchover(int successor) {
        boolean expiredNow =
                hosts.stream()
                        .filter(host -> host.node() == leader)
                        .flatMap(host -> host.problems(Step.SERVE))
                        .anyMatch(one -> one.trouble().code() == Code.CERTIFICATE_EXPIRY);
        Stream<HostFinding> pools =
                hosts.stream()
                        .filter(host -> host.can(Step.LEAD) && isLikelyLeader(host, successor))
                        .flatMap(host -> host.problems(Step.SERVE, successor))
                        .filter(one ->
                                !expiredNow || one.trouble().code() != Code.CERTIFICATE_EXPIRY);
        return worst(
                        Stream.of(replication(), storage(hosts), pools, ofServers(hosts, successor))
                                .flatMap(Function.identity())
                                .filter(one ->
                                        one.step() != Step.ADMIT || one.backend() == successor)
                                .filter(one ->
                                        one.result() == Result.FAILS || one.step() == Step.FOLLOW))
                .map(HostFinding::trouble);
    }

    /// Whether a volume of this backend has no space left.
    public boolean hasFullDisk(int backend) {
        return hosts.stream()
                .flatMap(host -> host.findings().stream())
                .anyMatch(
                        one -> one.backend() == backend && one.trouble().code() == Code.DISK_FULL);
    }

    private Optional<HostFinding> obstacle(int successor) {
        return worst(
                Stream.of(
                                replication(),
                                election(),
                                storage(remaining()),
                                ofPools(successor),
                                ofServers(remaining(), successor),
                                remaining().stream().flatMap(host -> host.problems(Step.BOOT)),
                                gaps(successor))
                        .flatMap(Function.identity()));
    }

    private static Optional<HostFinding> worst(Stream<HostFinding> findings) {
        return findings.min(Comparator.comparing(HostFinding::result));
    }

    private List<Host> remaining() {
        return hosts.stream().filter(host -> !host.backends().contains(view.primary())).toList();
    }

    private List<Host> possibleLeaders() {
        return remaining().stream().filter(host -> host.can(Step.LEAD)).toList();
    }

    /// The leadership stays where it is, or follows the primary.
    private boolean isLikelyLeader(Host host, int successor) {
        return host.node() == leader || host.backends().contains(successor);
    }

    /// Only the primary's host can check this step.
    private Stream<HostFinding> replication() {
        return hosts.stream().flatMap(host -> host.problems(Step.REPLICATE));
    }

    private Stream<HostFinding> election() {
        if (!possibleLeaders().isEmpty()) {
            return Stream.empty();
        }
        HostFinding reason =
                worst(remaining().stream().flatMap(host -> host.problems(Step.LEAD)))
                        .orElseGet(() ->
                                HostFinding.fails(
                                        Step.LEAD,
                                        HostFinding.ANY,
                                        Code.CANNOT_LEAD,
                                        "they are all witnesses",
                                        "run Pgpool-II on another host"));
        return Stream.of(prefixed("none of the remaining nodes could become the leader: ", reason));
    }

    private Stream<HostFinding> storage(List<Host> available) {
        return available.stream().filter(host -> host.can(Step.STORE)).count() >= storesRequired
                ? Stream.empty()
                : available.stream()
                        .flatMap(host -> host.problems(Step.STORE))
                        .map(one ->
                                prefixed(
                                        "too few nodes could store their votes and the cluster record: ",
                                        one));
    }

    /// Only the leader's Pgpool-II serves clients. If the leader is lost too, the result can depend on the election.
    private Stream<HostFinding> ofPools(int successor) {
        List<Host> possible = possibleLeaders();
        boolean leaderRemains = possible.stream().anyMatch(host -> host.node() == leader);
        boolean noneServes =
                possible.stream()
                        .allMatch(
                                host -> host.problems(Step.SERVE, successor).findAny().isPresent());
        return possible.stream()
                .flatMap(host -> {
                    Stream<HostFinding> found = host.problems(Step.SERVE, successor);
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

    private static Stream<HostFinding> ofServers(List<Host> available, int successor) {
        return available.stream()
                .flatMap(host ->
                        Stream.of(
                                host.problems(Step.PROMOTE, successor),
                                host.problems(Step.FOLLOW, successor),
                                host.problems(Step.ADMIT)))
                .flatMap(Function.identity());
    }

    private Stream<HostFinding> gaps(int successor) {
        List<String> reasons = new ArrayList<>();
        remaining().stream()
                .map(Host::missing)
                .filter(text -> !text.isEmpty())
                .forEach(reasons::add);
        if (!view.isAttached(successor)) {
            reasons.add(
                    "backend "
                            + successor
                            + " would be promoted, but it is checked only while it is attached");
        }
        for (int id : new TreeSet<>(view.attached())) {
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
    private Collection<Forecast.Warning> warnings() {
        Map<List<Object>, Forecast.Warning> distinct = new LinkedHashMap<>();
        for (Host host : Stream.concat(remaining().stream(), hosts.stream()).toList()) {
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
                finding.backend() < 0 ? own : finding.backend(), finding.trouble());
    }
}
