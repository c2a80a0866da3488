package org.pgwatchdog.simulator.replication;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.model.BackendStatuses;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.NodeSnapshot;
import org.pgwatchdog.core.model.WatchdogState;
import org.pgwatchdog.replication.fitness.Handover;
import org.pgwatchdog.replication.fitness.Role;
import org.pgwatchdog.replication.rules.ClusterView;
import org.pgwatchdog.replication.rules.Evidence;
import org.pgwatchdog.replication.rules.Forecast;
import org.pgwatchdog.replication.rules.HostFinding;
import org.pgwatchdog.replication.rules.Rehearsal;
import org.pgwatchdog.replication.rules.Report;

/// Collects the findings of all hosts and runs the real [Handover] rules in one daemon, as `FailoverReadiness`, `RoleWatch` and
/// `RoleTransfer` do with `replication_auto_switchover`.
final class SimRoles {
    private static final long PERIOD = 1000;

    private final World world;
    private final JointWatchdogs cluster;
    private final JointNode node;
    private final SimHost host;
    private final Handover leader = new Handover(Role.LEADER);
    private final Handover primary = new Handover(Role.PRIMARY);
    private boolean announcedFit = true;

    SimRoles(World world, JointNode node) {
        this.world = world;
        this.cluster = world.cluster;
        this.node = node;
        this.host = node.daemon.host;
        if (world.hasFindings) {
            node.daemon.after(world.latency(), this::review);
        }
    }

    private void review() {
        node.daemon.after(PERIOD, this::review);
        ClusterSnapshot state = node.core.state();
        int backend = state.backends().map(BackendStatuses::primaryNodeId).orElse(-1);
        List<HostFinding> findings = host.defects.findings(backend);
        collectEvidence();
        boolean fit = !Role.LEADER.assess(findings, backend).isUnfit();
        if (fit != announcedFit) {
            announcedFit = fit;
            node.core.offer(new Event.VipReadinessReported(fit));
        }
        boolean mayMove =
                state.quorum().permitsEscalation() && world.mutant != Mutant.NEVER_HANDS_OVER;
        boolean leads = state.leader().filter(state.local()::equals).isPresent();
        if (leader.observe(now(), leads, mayMove, findings)) {
            targets(Role.LEADER, backend).stream().findFirst().ifPresent(node.core::handOverTo);
        }
        if (primary.observe(now(), backend == host.id, mayMove, findings)) {
            cluster.leadingNode()
                    .filter(other -> host.reaches(other.daemon.host))
                    .ifPresent(other ->
                            other.roles.switchOver(backend, targets(Role.PRIMARY, backend)));
        }
    }

    /// The evidence does not change while there is no primary.
    private void collectEvidence() {
        ClusterView view = node.view();
        if (view.primary() < 0) {
            return;
        }
        ClusterSnapshot state = node.core.state();
        List<Evidence.Host> hosts = new ArrayList<>();
        for (NodeSnapshot other : state.nodes()) {
            SimHost its = world.hosts.get(other.id().value());
            boolean answers = its.daemon.isPresent() && host.reaches(its);
            if (other.state() == WatchdogState.LEADER || other.state() == WatchdogState.STANDBY) {
                hosts.add(
                        new Evidence.Host(
                                its.id,
                                Set.of(its.id),
                                true,
                                answers ? its.defects.findings(view.primary()) : List.of(),
                                answers ? "" : "a node does not answer"));
            }
        }
        int stores = state.votesRequired() - (state.witness().isPresent() ? 1 : 0);
        node.daemon.evidence =
                new Evidence(view, hosts, state.leader().orElseThrow().value(), stores, true);
    }

    private List<Integer> targets(Role role, int backend) {
        List<Handover.Candidate> candidates = new ArrayList<>();
        for (JointNode other : cluster.nodes()) {
            SimHost its = other.daemon.host;
            if (!its.equals(host) && host.reaches(its)) {
                int itsPrimary = role == Role.LEADER ? backend : its.id;
                candidates.add(
                        world.mutant == Mutant.HANDS_OVER_TO_ANY_HOST
                                ? new Handover.Candidate(
                                        its.id, itsPrimary, List.of(), Handover.History.NONE)
                                : new Handover.Candidate(
                                        its.id,
                                        itsPrimary,
                                        its.defects.findings(backend),
                                        other.roles.rule(role).history(now())));
            }
        }
        return rule(role).targets(candidates).stream().map(Handover.Candidate::node).toList();
    }

    /// On the leader, moves the primary to the first target that `SwitchoverCheck` would accept.
    private void switchOver(int old, List<Integer> targets) {
        collectEvidence();
        ClusterView view = node.view();
        targets.stream()
                .filter(id -> view.primary() == old && view.isAttached(id))
                .filter(id -> world.databases.get(id).streamsFrom(old))
                .filter(id -> node.daemon.evidence.objectionToSwitchover(id).isEmpty())
                .findFirst()
                .ifPresent(node::switchOver);
    }

    /// The prediction that `status` would show on this node, while all hosts run.
    Forecast forecast() {
        Evidence evidence = node.daemon.evidence;
        List<Report> reports =
                cluster.nodes().stream()
                        .map(one -> evidence.mark(world.databases.get(one.daemon.host.id).answer()))
                        .toList();
        Forecast forecast =
                Rehearsal.forecast(
                        world.plan.names(), world.limits(), node.view(), reports, host.record());
        return world.mutant == Mutant.PREDICTS_WITHOUT_FINDINGS
                ? forecast
                : evidence.applyTo(forecast);
    }

    private Handover rule(Role role) {
        return role == Role.LEADER ? leader : primary;
    }

    private Duration now() {
        return Duration.ofMillis(world.now());
    }
}
