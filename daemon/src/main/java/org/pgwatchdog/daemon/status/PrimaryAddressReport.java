package org.pgwatchdog.daemon.status;

import java.util.List;
import java.util.Optional;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.daemon.json.JsonOut;

/// The primary address, as the status shows it.
///
/// @param address `primary_ip`, or else the Route 53 record or the Elastic IP
/// @param method `vip_method`
/// @param held whether this node has the address
/// @param holder the node that has the address; empty if no node that answers has it
/// @param problem why this node does not have the address although it should, or the reverse
/// @param nodes what each node says
/// @param outage why the address serves no client; empty if nothing shows that
public record PrimaryAddressReport(
        String address,
        String method,
        boolean held,
        Optional<NodeId> holder,
        Optional<String> problem,
        List<Node> nodes,
        List<MonitorReport> monitors,
        List<ReadinessReport> readiness,
        Optional<String> outage) {

    public PrimaryAddressReport withOutage(Optional<String> reason) {
        return new PrimaryAddressReport(
                address, method, held, holder, problem, nodes, monitors, readiness, reason);
    }

    /// What one node says.
    ///
    /// @param state `absent`, `waiting`, `assigning`, `held`, `releasing`, `unconfigured` or `unknown`
    /// @param address the primary address in its configuration; empty if it has none, or does not answer
    public record Node(NodeId id, String state, String address) {
        JsonOut toJson() {
            return new JsonOut()
                    .put("id", id.value())
                    .put("state", state)
                    .putOrNull("address", HistoryEntry.plain(address));
        }
    }

    /// The monitors that are not in the state `ok`, and the methods that could not assign the address here.
    long problemCount() {
        return monitors.stream().filter(one -> !one.ok()).count()
                + readiness.stream().filter(one -> !one.ready()).count();
    }

    JsonOut toJson() {
        return new JsonOut()
                .put("address", address)
                .put("method", method)
                .put("held", held)
                .put("holder", holder.map(NodeId::value))
                .put("problem", problem)
                .put("outage", outage.map(HistoryEntry::plain))
                .put("nodes", nodes.stream().map(Node::toJson).toList())
                .put("monitors", monitors.stream().map(MonitorReport::toJson).toList())
                .put("readiness", readiness.stream().map(ReadinessReport::toJson).toList());
    }
}
