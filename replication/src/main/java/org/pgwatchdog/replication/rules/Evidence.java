package org.pgwatchdog.replication.rules;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.pgwatchdog.replication.fitness.ClusterFitness;
import org.pgwatchdog.replication.fitness.FailoverObstacles;
import org.pgwatchdog.replication.rules.HostFinding.Result;
import org.pgwatchdog.replication.rules.Trouble.Code;

/// What the nodes have found on their hosts, and what that means for a change of the primary.
///
/// A failover only prefers the standbys against which there is no evidence. The prediction and a switchover require one.
///
/// @param view the primary and the attached backends for which the checks were made
/// @param hosts one for each node that has joined the cluster
/// @param leader the node that leads now
/// @param storesRequired how many nodes must be able to store their votes and the cluster record, besides a witness store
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
    }

    public Evidence {
        hosts = List.copyOf(hosts);
    }

    /// The same results after something has changed.
    public Evidence outdated() {
        return new Evidence(view, hosts, leader, storesRequired, false);
    }

    /// Adds [Details.Flag#NOT_READY] to the report of a standby whose promotion is known to harm applications, and
    /// the flags for its other findings.
    public Report mark(Report report) {
        return new ClusterFitness(this).mark(report);
    }

    /// Completes the result of a [Rehearsal]. Every finding that is not the obstacle becomes a warning.
    public Forecast applyTo(Forecast forecast) {
        if (!current || forecast.primary() != view.primary()) {
            return forecast.isReady() ? forecast.undecided(Forecast.PENDING) : forecast;
        }
        var found = new FailoverObstacles(this);
        Optional<HostFinding> obstacle =
                forecast.isReady() ? found.toFailover(forecast.successor()) : Optional.empty();
        String text = obstacle.map(one -> one.trouble().toString()).orElse("");
        Forecast warned =
                forecast.with(
                        found.warnings().stream()
                                .filter(one -> !forecast.warnings().contains(one))
                                .filter(one -> !text.endsWith(one.trouble().toString()))
                                .toList());
        return obstacle.map(one ->
                        one.result() == Result.FAILS
                                ? warned.blockedBy(text)
                                : warned.undecided(text))
                .orElse(warned);
    }

    /// Why a switchover to this standby would harm applications; empty if nothing shows that.
    public Optional<Trouble> objectionToSwitchover(int successor) {
        return new FailoverObstacles(this).toSwitchover(successor);
    }

    /// Whether a volume of this backend has no space left.
    public boolean hasFullDisk(int backend) {
        return hosts.stream()
                .flatMap(host -> host.findings().stream())
                .anyMatch(
                        one -> one.backend() == backend && one.trouble().code() == Code.DISK_FULL);
    }
}
