package org.pgwatchdog.daemon.parameters;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.pgwatchdog.replication.fitness.FindingKind;
import org.pgwatchdog.replication.rules.HostFinding;

/// Determines the cluster's value of each parameter, and the nodes that differ from it. The cluster's value is the most frequent one.
///
/// @param nodes by node ID
/// @param preferred the node whose value counts if several values are equally frequent
record ParameterComparison(Map<Integer, NodeParameters> nodes, int preferred) {
    ParameterComparison {
        nodes = Collections.unmodifiableMap(new TreeMap<>(nodes));
    }

    Map<String, String> clusterValues() {
        Map<String, String> values = new TreeMap<>();
        nodes.values()
                .forEach(node ->
                        node.values()
                                .forEach((name, value) ->
                                        values.merge(
                                                name,
                                                value,
                                                (first, second) ->
                                                        weight(name, second) > weight(name, first)
                                                                ? second
                                                                : first)));
        return values;
    }

    private int weight(String name, String value) {
        List<Integer> with = nodesWith(name, value);
        return 2 * with.size() + (with.contains(preferred) ? 1 : 0);
    }

    private List<Integer> nodesWith(String name, String value) {
        return nodes.entrySet().stream()
                .filter(node -> value.equals(node.getValue().values().get(name)))
                .map(Map.Entry::getKey)
                .toList();
    }

    List<ParameterDifference> differences() {
        Map<String, String> cluster = clusterValues();
        List<ParameterDifference> found = new ArrayList<>();
        nodes.forEach((id, node) ->
                node.values()
                        .forEach((name, value) -> {
                            String expected = cluster.getOrDefault(name, value);
                            if (!expected.equals(value)) {
                                found.add(
                                        new ParameterDifference(
                                                id,
                                                name,
                                                value,
                                                expected,
                                                nodesWith(name, expected)));
                            }
                        }));
        return found;
    }

    /// The findings about one node, with at most one of each kind.
    List<HostFinding> findings(int node) {
        Map<String, String> cluster = clusterValues();
        Map<FindingKind, String> causes = new TreeMap<>();
        for (ParameterDifference difference : differences()) {
            if (difference.node() == node) {
                difference
                        .kinds(cluster)
                        .forEach(kind ->
                                causes.merge(
                                        kind,
                                        difference.cause(),
                                        (first, second) -> first + "; " + second));
            }
        }
        return causes.entrySet().stream()
                .map(one -> one.getKey().onHost(one.getValue(), ParameterDifference.REMEDY))
                .toList();
    }

    /// Why this node would not move the virtual IP in AWS as the cluster does; empty if it would.
    Optional<String> wrongMethod(int node) {
        return differences().stream()
                .filter(one ->
                        one.node() == node
                                && one.isAboutMethod()
                                && one.kinds(clusterValues())
                                        .contains(FindingKind.VIP_PARAMETER_DIFFERS))
                .map(ParameterDifference::cause)
                .findFirst();
    }

    ParameterReport report() {
        List<Integer> compared =
                nodes.entrySet().stream()
                        .filter(node -> !node.getValue().values().isEmpty())
                        .map(Map.Entry::getKey)
                        .toList();
        return new ParameterReport(
                compared, compared.stream().flatMap(node -> findings(node).stream()).toList());
    }

    /// What a joining host takes over.
    NodeParameters forNewHost() {
        return new NodeParameters(
                clusterValues(),
                nodes.values().stream()
                        .flatMap(node -> node.written().stream())
                        .collect(Collectors.toSet()));
    }
}
