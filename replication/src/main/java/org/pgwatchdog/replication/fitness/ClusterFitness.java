package org.pgwatchdog.replication.fitness;

import java.util.List;
import java.util.stream.Stream;
import org.pgwatchdog.replication.rules.Details;
import org.pgwatchdog.replication.rules.Details.Flag;
import org.pgwatchdog.replication.rules.Evidence;
import org.pgwatchdog.replication.rules.Evidence.Host;
import org.pgwatchdog.replication.rules.HostFinding;
import org.pgwatchdog.replication.rules.HostFinding.Step;
import org.pgwatchdog.replication.rules.Report;

/// Assesses the hosts for each role from the findings of all nodes. Both the decisions and their prediction use these methods.
///
/// A host without findings is fit, even if it could not be checked.
public record ClusterFitness(Evidence evidence) {
    /// Assesses a node as the leader for the current primary.
    public Assessment asLeader(int node) {
        return asLeader(node, evidence.view().primary());
    }

    /// Assesses a node as the leader while this backend is the primary.
    public Assessment asLeader(int node, int primary) {
        return asLeader(
                evidence.hosts().stream()
                        .filter(host -> host.node() == node)
                        .flatMap(host -> host.findings().stream())
                        .toList(),
                primary);
    }

    /// The same for the findings of one node.
    public static Assessment asLeader(List<HostFinding> findings, int primary) {
        return Assessment.of(
                findings.stream()
                        .filter(one -> !isAboutPoolAndBackend(one) || one.backend() == primary),
                FindingKind::asLeader);
    }

    /// Whether a node is fit to lead while this backend is the primary, and at least as suitable as the current leader.
    public boolean canReplaceLeader(int node, int leader, int primary) {
        Assessment candidate = asLeader(node, primary);
        return !candidate.isUnfit()
                && candidate.suitability().compareTo(asLeader(leader, primary).suitability()) <= 0;
    }

    /// Assesses a backend as the primary while all hosts run: the current primary, or the target of a switchover.
    public Assessment asPrimary(int backend) {
        return asPrimary(backend, evidence.hosts());
    }

    /// Assesses a standby as the primary after the loss of the current primary's host.
    public Assessment asSuccessor(int backend) {
        return asPrimary(backend, remaining());
    }

    public Assessment asSynchronousStandby(int backend) {
        return Assessment.of(
                evidence.hosts().stream().flatMap(host -> about(backend, host)),
                FindingKind::asSynchronousStandby);
    }

    /// Adds the assessment of a standby to its report, from which a failover and its prediction read it.
    public Report mark(Report report) {
        if (!report.is(Report.State.STANDBY)) {
            return report;
        }
        Details details =
                switch (asSuccessor(report.backend()).suitability()) {
                    case FIT -> report.details();
                    case LESS_SUITABLE -> report.details().with(Flag.LESS_SUITABLE);
                    case UNFIT -> report.details().with(Flag.NOT_READY);
                };
        boolean unwritable =
                evidence.hosts().stream()
                        .flatMap(host -> about(report.backend(), host))
                        .anyMatch(one ->
                                one.kind() == FindingKind.DISK_FULL
                                        || one.kind() == FindingKind.DISK_BROKEN);
        return report.with(unwritable ? details.with(Flag.UNWRITABLE) : details);
    }

    /// A problem between a Pgpool-II and a backend counts against the backend only if that node could lead, or if none could.
    private Assessment asPrimary(int backend, List<Host> available) {
        List<Host> leaders =
                available.stream()
                        .filter(host -> host.mayLead() && !asLeader(host.node()).isUnfit())
                        .toList();
        return Assessment.of(
                available.stream()
                        .flatMap(host ->
                                about(backend, host)
                                        .filter(one ->
                                                !isAboutPoolAndBackend(one)
                                                        || leaders.isEmpty()
                                                        || leaders.contains(host))),
                FindingKind::asPrimary);
    }

    /// The hosts other than that of the primary.
    List<Host> remaining() {
        return evidence.hosts().stream()
                .filter(host -> !host.backends().contains(evidence.view().primary()))
                .toList();
    }

    /// The findings of this host that concern the backend.
    private static Stream<HostFinding> about(int backend, Host host) {
        return host.findings().stream()
                .filter(one ->
                        one.backend() == HostFinding.ANY
                                ? host.backends().contains(backend)
                                : one.backend() == backend);
    }

    private static boolean isAboutPoolAndBackend(HostFinding finding) {
        return finding.step() == Step.SERVE && finding.backend() != HostFinding.ANY;
    }
}
