package org.pgwatchdog.daemon.configuration;

import com.google.gson.JsonParser;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.pgwatchdog.bridge.conf.BridgeSettings;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.core.effect.NoticeLevel;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.NodeSnapshot;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.control.ControlRequest;
import org.pgwatchdog.daemon.failover.ManagedReplication;
import org.pgwatchdog.daemon.failover.OrderJson;
import org.pgwatchdog.daemon.status.NoticeLog;
import org.pgwatchdog.replication.ConfigurationChange;
import org.pgwatchdog.replication.ConfigurationChange.Effect;
import org.pgwatchdog.replication.ConfigurationChange.Outcome;

/// Directs one run of `pgwatchdog database set`, `reset` or `apply-rules`. No server is changed unless all servers that can be
/// reached accept the change. They are then changed one at a time, and the first failure ends the run. It keeps no state, so
/// an interrupted command is completed by repeating it.
///
/// @param cluster the nodes at the start of the run
public record ConfigurationRollout(
        WatchdogSettings settings,
        ClusterSnapshot cluster,
        ManagedReplication replication,
        ConfigurationRequests requests,
        NoticeLog notices) {

    /// Blocks, with a limit for each node. The data of a successful answer are a [ConfigurationResult].
    public ControlAnswer run(ControlRequest.Configure request) {
        ConfigurationChange change;
        try {
            requirePermitted(request.key());
            change =
                    request.change().kind() == ConfigurationChange.Kind.RULES
                            ? ownRules()
                            : request.change();
        } catch (IOException refused) {
            return ControlAnswer.failed("nothing was changed: " + refused.getMessage());
        }
        List<NodeId> nodes = inOrder(change);
        Map<Integer, Outcome> outcomes = new TreeMap<>();
        backends()
                .forEach(id ->
                        outcomes.put(
                                id, Outcome.skipped(id, "no pgwatchdog manages it on its host")));
        on(nodes, change, false).forEach(one -> outcomes.put(one.backend(), one));
        if (request.apply()) {
            apply(change, nodes, outcomes);
        }
        var result = new ConfigurationResult(List.copyOf(outcomes.values()));
        if (request.apply() && !result.with(Effect.CHANGED).isEmpty()) {
            notices.tell(
                    "REPLICATION",
                    NoticeLevel.INFO,
                    "an operator has changed "
                            + change
                            + " on backends "
                            + result.with(Effect.CHANGED));
        }
        return ControlAnswer.of(JsonParser.parseString(OrderJson.text(result)));
    }

    private void apply(
            ConfigurationChange change, List<NodeId> nodes, Map<Integer, Outcome> outcomes) {
        for (NodeId node : nodes) {
            List<Outcome> planned =
                    backendsOf(node).stream().map(outcomes::get).filter(Objects::nonNull).toList();
            if (outcomes.values().stream().anyMatch(one -> one.effect() == Effect.REFUSED)) {
                planned.stream()
                        .filter(one -> one.effect() == Effect.CHANGED)
                        .forEach(one ->
                                outcomes.put(
                                        one.backend(),
                                        Outcome.skipped(
                                                one.backend(),
                                                "another server has refused the change")));
            } else if (planned.stream().anyMatch(one -> one.effect() != Effect.SKIPPED)) {
                on(List.of(node), change, true).forEach(one -> outcomes.put(one.backend(), one));
            }
        }
    }

    /// The control socket may be open to a group whose members must not make PostgreSQL run commands.
    private void requirePermitted(String key) throws IOException {
        if (settings.auth().key().isEmpty()) {
            throw new IOException("this command needs a cluster with a key (wd_authkey)");
        }
        if (!settings.auth().authentication().isKey(key)) {
            throw new IOException(
                    "the configuration does not contain the key that the local daemon uses");
        }
    }

    private ConfigurationChange ownRules() throws IOException {
        if (replication.configurators().size() != 1) {
            throw new IOException(
                    "this command must run on a host with exactly one PostgreSQL server");
        }
        try {
            return replication.configurators().getFirst().ownRules();
        } catch (IOException e) {
            throw new IOException(
                    e.getMessage()
                            + ". Correct the file on this host now, because the next reload or start of PostgreSQL reads it",
                    e);
        }
    }

    /// The primary comes after the standbys. The host that supplies the rules comes last, because it has no previous version
    /// to return to.
    private List<NodeId> inOrder(ConfigurationChange change) {
        Set<NodeId> besidePrimary = replication.nodesBeside(replication.view().primary());
        boolean rules = change.kind() == ConfigurationChange.Kind.RULES;
        return cluster.nodes().stream()
                .map(NodeSnapshot::id)
                .filter(node -> !backendsOf(node).isEmpty())
                .sorted(
                        Comparator.comparing((NodeId node) -> rules && node.equals(cluster.local()))
                                .thenComparing(besidePrimary::contains))
                .toList();
    }

    private List<Outcome> on(List<NodeId> nodes, ConfigurationChange change, boolean apply) {
        List<Outcome> outcomes = new ArrayList<>();
        List<NodeId> reachable = new ArrayList<>();
        for (NodeId node : nodes) {
            NodeSnapshot peer = cluster.node(node.value()).orElseThrow();
            if (node.equals(cluster.local())
                    || (peer.reachable() && peer.kind() == NodeSnapshot.Kind.PGWATCHDOG)) {
                reachable.add(node);
            } else {
                outcomes.addAll(skipped(node, "pgwatchdog on its host cannot be reached"));
            }
        }
        outcomes.addAll(requests.run(reachable, change, apply, this::skipped));
        return outcomes;
    }

    private List<Outcome> skipped(NodeId node, String reason) {
        return backendsOf(node).stream().map(id -> Outcome.skipped(id, reason)).toList();
    }

    private List<Integer> backends() {
        return settings.bridge().backends().stream()
                .filter(BridgeSettings.Backend::isUsed)
                .map(BridgeSettings.Backend::id)
                .toList();
    }

    private List<Integer> backendsOf(NodeId node) {
        return backends().stream()
                .filter(id -> replication.nodesBeside(id).contains(node))
                .toList();
    }
}
