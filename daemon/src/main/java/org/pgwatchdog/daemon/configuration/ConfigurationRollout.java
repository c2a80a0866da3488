package org.pgwatchdog.daemon.configuration;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.replication.ConfigurationChange;
import org.pgwatchdog.replication.ConfigurationChange.Effect;
import org.pgwatchdog.replication.ConfigurationChange.Outcome;
import org.pgwatchdog.replication.configuration.ServerResult;
import org.pgwatchdog.replication.configuration.StoredChange;

/// Directs one run of `pgwatchdog database set`, `reset` or `apply-rules`. One thread.
///
/// No server is changed unless all servers that can be reached accept the change. Some errors show only when the files are
/// loaded, so the first server decides: if it fails, nothing is stored. Otherwise the change applies to the whole cluster.
final class ConfigurationRollout {
    private final Topology cluster;
    private final ConfigurationRequests requests;
    private final ConfigurationStore store;
    private final StoreExchange exchange;
    private final ChangeWarnings consequences;
    private final Map<Integer, ServerResult> results = new TreeMap<>();

    /// The cluster at the start of the run.
    ///
    /// @param reachable the other nodes that run pgwatchdog
    /// @param hosts the nodes on the host of each backend
    record Topology(
            NodeId local, List<NodeId> reachable, Map<Integer, Set<NodeId>> hosts, int primary) {
        boolean reaches(NodeId node) {
            return node.equals(local) || reachable.contains(node);
        }

        List<Integer> backendsOf(NodeId node) {
            return hosts.entrySet().stream()
                    .filter(host -> host.getValue().contains(node))
                    .map(Map.Entry::getKey)
                    .toList();
        }

        /// The nodes with a backend, that of the primary last.
        List<NodeId> nodes() {
            return hosts.values().stream()
                    .flatMap(Set::stream)
                    .distinct()
                    .sorted(
                            Comparator.comparing(
                                            (NodeId node) -> backendsOf(node).contains(primary))
                                    .thenComparingInt(NodeId::value))
                    .toList();
        }
    }

    ConfigurationRollout(
            Topology cluster,
            ConfigurationRequests requests,
            ConfigurationStore store,
            StoreExchange exchange,
            ChangeWarnings consequences) {
        this.cluster = cluster;
        this.requests = requests;
        this.store = store;
        this.exchange = exchange;
        this.consequences = consequences;
    }

    /// Blocks, with a limit for each node.
    ///
    /// @throws IOException if the change is too large to be stored
    ConfigurationResult run(ConfigurationChange change, boolean apply) throws IOException {
        var _ = exchange.mergeWith(cluster.reachable());
        check(change);
        StoredChange stored =
                store.next(
                        change,
                        cluster.nodes().stream().flatMap(this::resultsOf).toList(),
                        exchange.witnessedVersion());
        store.requireSpaceFor(stored);
        if (!apply || !applyInOrder(stored)) {
            return result(isRefused() ? List.of() : warnings(change), false, List.of());
        }
        List<String> warnings = new ArrayList<>(warnings(change));
        List<NodeId> holders = exchange.mergeWith(cluster.reachable());
        if (!store.changes().changes().contains(stored)) {
            warnings.add("a later command has changed " + change + " again");
        }
        if (!exchange.completeMajority(holders)) {
            warnings.add(
                    "the change is not stored on a majority yet, because too many nodes are down, cannot write, or run an earlier release");
            return result(warnings, false, List.of());
        }
        List<Integer> deferred =
                cluster.nodes().stream()
                        .filter(node ->
                                holders.contains(node) || !cluster.reachable().contains(node))
                        .flatMap(this::resultsOf)
                        .map(ServerResult::outcome)
                        .filter(one ->
                                one.effect() == Effect.SKIPPED
                                        && !one.equals(unmanaged(one.backend())))
                        .map(Outcome::backend)
                        .distinct()
                        .sorted()
                        .toList();
        return result(warnings, true, deferred);
    }

    private static Outcome unmanaged(int backend) {
        return Outcome.skipped(backend, "no pgwatchdog manages it on its host");
    }

    private void check(ConfigurationChange change) {
        cluster.hosts().keySet().forEach(id -> put(ServerResult.of(unmanaged(id))));
        cluster.nodes().stream()
                .filter(node -> !cluster.reaches(node))
                .flatMap(node -> skipped(node, "pgwatchdog on its host cannot be reached").stream())
                .map(ServerResult::of)
                .forEach(this::put);
        requests.check(
                        cluster.nodes().stream().filter(cluster::reaches).toList(),
                        change,
                        this::skipped)
                .forEach(this::put);
        // An unknown name can be reset if it is in any file or in the store.
        List<ServerResult> accepted =
                results.values().stream().filter(ServerResult::isAccepted).toList();
        if (accepted.stream().allMatch(one -> one.parameter().unknown())
                && store.changes().replacedBy(change).isEmpty()) {
            accepted.forEach(one ->
                    put(
                            ServerResult.of(
                                    Outcome.refused(
                                            one.outcome().backend(),
                                            "unrecognized configuration parameter \""
                                                    + change
                                                    + "\""))));
        }
    }

    /// Returns whether any server has accepted the change. Running servers come first, because they can check more. The host
    /// that supplies the rules comes last, because it has no previous version to return to.
    private boolean applyInOrder(StoredChange stored) {
        List<NodeId> nodes =
                cluster.nodes().stream()
                        .filter(node ->
                                cluster.reaches(node)
                                        && resultsOf(node).anyMatch(ServerResult::isAccepted))
                        .sorted(
                                Comparator.comparing(node ->
                                        stored.isOfRules()
                                                ? node.equals(cluster.local())
                                                : resultsOf(node).allMatch(ServerResult::offline)))
                        .toList();
        boolean accepted = false;
        for (NodeId node : nodes) {
            if (!accepted && isRefused()) {
                resultsOf(node)
                        .map(ServerResult::outcome)
                        .filter(one -> one.effect() == Effect.CHANGED)
                        .forEach(one ->
                                put(
                                        ServerResult.of(
                                                Outcome.skipped(
                                                        one.backend(),
                                                        "another server has refused the change"))));
                continue;
            }
            for (ServerResult result : requests.apply(node, stored, this::skipped)) {
                accepted |= result.isAccepted();
                // A node may have taken the change from another one since it was checked.
                results.merge(
                        result.outcome().backend(),
                        result,
                        (planned, now) ->
                                planned.isAccepted() && now.outcome().effect() == Effect.UNCHANGED
                                        ? planned
                                        : now);
            }
            if (accepted) {
                boolean _ = store.merge(List.of(stored));
            }
        }
        return accepted;
    }

    private List<String> warnings(ConfigurationChange change) {
        return results.values().stream()
                .map(ServerResult::parameter)
                .flatMap(one ->
                        Stream.concat(
                                consequences.about(change.name(), one.value()).stream(),
                                one.warnings().stream()))
                .distinct()
                .toList();
    }

    private ConfigurationResult result(
            List<String> warnings, boolean stored, List<Integer> deferred) {
        return new ConfigurationResult(
                results.values().stream().map(ServerResult::outcome).toList(),
                warnings,
                stored,
                deferred,
                results.values().stream()
                        .filter(ServerResult::offline)
                        .map(one -> one.outcome().backend())
                        .toList());
    }

    private boolean isRefused() {
        return results.values().stream().anyMatch(one -> one.outcome().effect() == Effect.REFUSED);
    }

    private void put(ServerResult result) {
        results.put(result.outcome().backend(), result);
    }

    private Stream<ServerResult> resultsOf(NodeId node) {
        return cluster.backendsOf(node).stream().map(results::get).filter(Objects::nonNull);
    }

    private List<Outcome> skipped(NodeId node, String reason) {
        return cluster.backendsOf(node).stream().map(id -> Outcome.skipped(id, reason)).toList();
    }
}
