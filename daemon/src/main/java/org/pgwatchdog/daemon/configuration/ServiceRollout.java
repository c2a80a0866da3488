package org.pgwatchdog.daemon.configuration;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.daemon.configuration.ServicePeers.Census;
import org.pgwatchdog.daemon.servicefiles.ServiceChange;
import org.pgwatchdog.replication.ConfigurationChange.Effect;
import org.pgwatchdog.replication.ConfigurationChange.Outcome;
import org.pgwatchdog.replication.configuration.StoredChange;

/// Directs one change of the files of pgwatchdog and Pgpool-II on all hosts. Blocks, with a limit for each node. One thread.
///
/// It follows the rules of [ConfigurationRollout]: no host is changed unless all hosts that answer accept the change, and nothing is stored
/// if the first host fails. A host that is down applies the stored change when it returns.
final class ServiceRollout {
    /// Further names are only counted in a message.
    private static final int NAMES_MAX = 5;

    private final ClusterSnapshot cluster;
    private final Census nodes;
    private final ServiceRequests requests;
    private final ConfigurationStore store;
    private final StoreExchange exchange;
    private final Map<Integer, HostResult> results = new TreeMap<>();
    private List<StoredChange> stored = List.of();

    /// Fetches the changes that only other nodes have stored.
    ///
    /// @throws IOException if a node would not apply the change
    ServiceRollout(
            ClusterSnapshot cluster,
            Census nodes,
            ServiceRequests requests,
            ConfigurationStore store,
            StoreExchange exchange)
            throws IOException {
        if (nodes.obstacle().isPresent()) {
            throw new IOException(nodes.obstacle().get());
        }
        this.cluster = cluster;
        this.nodes = nodes;
        this.requests = requests;
        this.store = store;
        this.exchange = exchange;
        var _ = exchange.mergeWith(nodes.peersIn(cluster));
    }

    /// The items of these changes, for a message.
    static String describe(List<StoredChange> changes) {
        return changes.stream()
                        .limit(NAMES_MAX)
                        .map(ServiceChange::of)
                        .flatMap(Optional::stream)
                        .map(ServiceChange::toString)
                        .collect(Collectors.joining(", "))
                + (changes.size() > NAMES_MAX
                        ? " and " + (changes.size() - NAMES_MAX) + " more"
                        : "");
    }

    /// The changes that the cluster has stored.
    List<ServiceChange> known() {
        return store.changes().changes().stream()
                .map(ServiceChange::of)
                .flatMap(Optional::stream)
                .toList();
    }

    /// The reports of the nodes that answer.
    List<HostReport> reports() {
        return requests.reports(nodes.running());
    }

    /// Has all hosts validate the changes. It replaces an earlier check.
    ///
    /// @throws IOException if they are too large to be stored
    ConfigurationResult check(List<ServiceChange> changes) throws IOException {
        List<StoredChange> unversioned = ServiceRequests.unversioned(changes);
        store.requireSpaceFor(unversioned);
        nodes.down()
                .forEach(node ->
                        put(HostResult.of(Outcome.skipped(node.value(), "it cannot be reached"))));
        requests.change(nodes.running(), unversioned, false).forEach(this::put);
        stored =
                changes.stream()
                        .map(change ->
                                store.next(
                                        change.toStored(),
                                        ServiceChange.SYSTEM_ID,
                                        results.values().stream()
                                                .map(one ->
                                                        one.present()
                                                                .getOrDefault(
                                                                        change.item().key(), ""))
                                                .toList(),
                                        exchange.witnessedVersion()))
                        .toList();
        store.requireSpaceFor(stored);
        return result(List.of(), false);
    }

    /// Makes the changes that [#check] has found valid. The first host is not the leader, if there is another one.
    ///
    /// @param isIrrevocable whether clients are locked out until the hosts have the changes, as after the change of a role's password.
    ///     All hosts then get them at once, so that none depends on another one, or on this one for long
    ConfigurationResult apply(boolean isIrrevocable) {
        List<NodeId> ready =
                nodes.running().stream()
                        .filter(node ->
                                Objects.requireNonNull(results.get(node.value())).isAccepted())
                        .sorted(
                                Comparator.comparing(
                                        node -> cluster.leader().equals(Optional.of(node))))
                        .toList();
        if (ready.isEmpty()) {
            return result(List.of(), false);
        }
        int leading = isIrrevocable ? 0 : 1;
        List<HostResult> first = requests.change(ready.subList(0, leading), stored, true);
        first.forEach(this::update);
        List<NodeId> rest = ready.subList(leading, ready.size());
        if (!first.stream().allMatch(HostResult::isAccepted)) {
            rest.forEach(node ->
                    put(
                            HostResult.of(
                                    Outcome.skipped(
                                            node.value(),
                                            "the first host has not confirmed the change"))));
            return result(List.of(), false);
        }
        boolean _ = store.merge(stored);
        requests.change(rest, stored, true).forEach(this::update);
        boolean isStored = exchange.completeMajority(exchange.mergeWith(nodes.peersIn(cluster)));
        List<String> warnings = new ArrayList<>();
        if (!new HashSet<>(store.changes().changes()).containsAll(stored)) {
            warnings.add("a later command has changed " + describe(stored) + " again");
        }
        if (!isStored) {
            warnings.add(
                    "the change is not stored on a majority yet, because too many nodes are down or cannot write");
        }
        return result(warnings, isStored);
    }

    /// The items of the last check, for a message.
    String describe() {
        return describe(stored);
    }

    /// A node may have taken the change from another one since it was checked.
    private void update(HostResult result) {
        results.merge(
                result.outcome().backend(),
                result,
                (planned, now) -> now.outcome().effect() == Effect.UNCHANGED ? planned : now);
    }

    private void put(HostResult result) {
        results.put(result.outcome().backend(), result);
    }

    private ConfigurationResult result(List<String> warnings, boolean isStored) {
        List<Outcome> outcomes = results.values().stream().map(HostResult::outcome).toList();
        return new ConfigurationResult(
                outcomes,
                Stream.concat(
                                results.values().stream().flatMap(one -> one.warnings().stream()),
                                warnings.stream())
                        .distinct()
                        .toList(),
                isStored,
                outcomes.stream()
                        .filter(one -> isStored && one.effect() == Effect.SKIPPED)
                        .map(Outcome::backend)
                        .toList(),
                List.of());
    }
}
