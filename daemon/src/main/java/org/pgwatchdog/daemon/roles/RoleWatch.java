package org.pgwatchdog.daemon.roles;

import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.command.time.PeriodicWatch;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.NodeSnapshot;
import org.pgwatchdog.daemon.pool.PoolSupervisor;
import org.pgwatchdog.daemon.pool.QueryCache;
import org.pgwatchdog.replication.fitness.Assessment;
import org.pgwatchdog.replication.fitness.FindingKind;
import org.pgwatchdog.replication.fitness.Role;
import org.pgwatchdog.replication.rules.HostFinding;

/// Applies the findings of this host to its roles: an unfit node ranks last in elections, and a holder that serves no client
/// hands over. It does nothing with the protocol of Pgpool-II 3.3 and 3.4. Thread-safe.
public final class RoleWatch implements AutoCloseable {
    private static final Duration PERIOD = Duration.ofSeconds(1);
    private static final Duration IDLE_PERIOD = Duration.ofSeconds(10);

    /// The core learns of these at once. Reporting them again would lower the priority for a moment after their end.
    private static final Set<FindingKind> KNOWN_TO_CORE =
            Set.of(FindingKind.POOL_STOPPED, FindingKind.STANDS_ASIDE);

    private final RoleNode node;
    private final LocalChecks checks;
    private final PoolSupervisor pool;
    private final QueryCache cache;
    private final RoleRequests requests;
    private final RoleTransfer leader;
    private final RoleTransfer primary;
    private final boolean active;
    private final PeriodicWatch watch;
    private final Map<Role, AwsPlacement> placements = new EnumMap<>(Role.class);
    private Assessment announced = Assessment.FIT;

    /// Starts nothing.
    public RoleWatch(RoleNode node) {
        this.node = node;
        this.watch =
                node.notices().activity().watch("roles", this::review, PERIOD, this::idlePause);
        this.checks = new LocalChecks(node);
        this.requests = new RoleRequests(node.peers());
        this.leader = new RoleTransfer(Role.LEADER, node);
        this.primary = new RoleTransfer(Role.PRIMARY, node);
        this.active = node.settings().get().peers().protocol() == WatchdogSettings.Protocol.V4;
        this.pool = new PoolSupervisor(node.settings(), node.options().files(), node.notices());
        this.cache = new QueryCache(node.settings(), node.options(), node.notices());
        node.readiness().contribute(checks::findings);
        node.readiness().contribute(pool::findings);
        node.readiness().contribute(cache::findings);
        node.peers().register(RoleRequests.TYPE, (_, question) -> Optional.of(answer(question)));
        if (active) {
            node.addresses().forEach(this::addPlacement);
        }
    }

    private void addPlacement(Role role, RoleNode.Address address) {
        address.monitors()
                .rememberTargets()
                .map(targets ->
                        new AwsPlacement(
                                role, node, address.monitors(), targets, leader::startCooldown))
                .ifPresent(placement -> placements.put(role, placement));
    }

    public void start() {
        watch.runIf(active);
    }

    public QueryCache queryCache() {
        return cache;
    }

    /// Reacts to a changed finding without the usual delay. Returns at once.
    public void reviewNow() {
        watch.lookNow();
    }

    /// A handover needs an uninterrupted series of observations, and the state in AWS can change without an event.
    private Duration idlePause() {
        return !placements.isEmpty()
                        || checks.all().stream()
                                .anyMatch(one -> one.result() == HostFinding.Result.FAILS)
                ? PERIOD
                : IDLE_PERIOD;
    }

    private synchronized void review() {
        ClusterSnapshot cluster = node.cluster().orElse(null);
        if (cluster == null) {
            return;
        }
        int backend = RoleNode.primaryOf(cluster);
        boolean leads = cluster.leader().equals(Optional.of(cluster.local()));
        checks.update(backend, leads);
        List<HostFinding> findings = checks.all();
        announce(
                Role.LEADER.assess(
                        findings.stream()
                                .filter(one -> !KNOWN_TO_CORE.contains(one.kind()))
                                .toList(),
                        backend));
        boolean automatic =
                !cluster.paused()
                        && node.replication().filter(one -> one.maintenance().isOn()).isEmpty();
        pool.update(automatic);
        cache.update(cluster, automatic);
        boolean mayMove = automatic && cluster.quorum().permitsEscalation();
        placements.values().forEach(one -> one.review(cluster, mayMove));
        leader.observe(cluster, leads, mayMove, findings);
        primary.observe(
                cluster, node.nodesBeside(backend).contains(cluster.local()), mayMove, findings);
    }

    /// A new reason is reported too, because the core then abandons an assignment that is in progress.
    private void announce(Assessment fitness) {
        Assessment next = fitness.isUnfit() ? fitness : Assessment.FIT;
        if (!next.equals(announced)
                && node.core().test(new Event.VipReadinessReported(!next.isUnfit()))) {
            announced = next;
        }
    }

    private RoleRequests.Answer answer(RoleRequests.Question question) {
        Role role = question.role();
        boolean verified = question.recheck() && checks.repeat(role);
        if (verified) {
            // The leader needs the new priority before this answer, so wait for the core.
            review();
            var _ = node.cluster();
        }
        return new RoleRequests.Answer(
                checks.all(),
                (role == Role.LEADER ? leader : primary).history(),
                verified,
                checks.outage(role).orElse(""));
    }

    /// Checks a planned move of the leadership. A leader that serves no client has nothing to lose by one. Blocks, with a limit.
    ///
    /// @param wanted empty for the best standby node
    /// @param automatic false for an operator, who may just have removed the cause of a refusal
    public LeaderChoice choose(Optional<NodeId> wanted, boolean automatic) {
        ClusterSnapshot cluster = active ? node.cluster().orElse(null) : null;
        if (cluster == null || checks.outage(Role.LEADER).isPresent()) {
            return LeaderChoice.accept(wanted);
        }
        List<NodeSnapshot> nodes =
                wanted.isEmpty()
                        ? RoleTransfer.possibleLeaders(cluster)
                        : cluster.node(wanted.get().value()).filter(NodeSnapshot::joined).stream()
                                .toList();
        List<NodeId> candidates = nodes.stream().map(NodeSnapshot::id).toList();
        Function<Map<NodeId, RoleRequests.Answer>, LeaderChoice> choice =
                answers ->
                        LeaderChoice.of(
                                wanted,
                                candidates,
                                answers,
                                RoleNode.primaryOf(cluster),
                                automatic);
        AwsPlacement placement = placements.get(Role.LEADER);
        if (placement != null && placement.pointsHere()) {
            return choice.apply(requests.verify(nodes));
        }
        LeaderChoice first = choice.apply(requests.ask(nodes, Role.LEADER, false).get());
        // A busy node can miss the first question, but its priority shows that it may be unfit.
        boolean doubtful =
                first.refusal().isPresent() || nodes.stream().allMatch(one -> one.priority() == 0);
        return doubtful && !automatic
                ? choice.apply(requests.ask(nodes, Role.LEADER, true).get())
                : first;
    }

    /// Asks the holder of a role why its address serves no client, and returns at once. The result blocks for half a second at most.
    public Supplier<Optional<String>> outage(Role role, ClusterSnapshot cluster) {
        if (!active || !node.addresses().containsKey(role)) {
            return Optional::empty;
        }
        Set<NodeId> holders =
                role == Role.LEADER
                        ? cluster.leader().map(Set::of).orElse(Set.of())
                        : node.nodesBeside(RoleNode.primaryOf(cluster));
        if (holders.contains(cluster.local())) {
            return () -> checks.outage(role);
        }
        var answers =
                requests.ask(
                        cluster.nodes().stream().filter(one -> holders.contains(one.id())).toList(),
                        role,
                        false);
        return () ->
                answers.get().values().stream()
                        .map(RoleRequests.Answer::outage)
                        .filter(text -> !text.isEmpty())
                        .findFirst();
    }

    @Override
    public void close() {
        watch.close();
    }
}
