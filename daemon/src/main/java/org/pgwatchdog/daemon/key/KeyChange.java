package org.pgwatchdog.daemon.key;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.NodeSnapshot;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.control.ControlRequest;
import org.pgwatchdog.daemon.json.JsonOut;
import org.pgwatchdog.daemon.peer.PeerRequests;
import org.pgwatchdog.daemon.peer.RequestFailure;
import org.pgwatchdog.replication.membership.Objection;

/// Directs one run of `pgwatchdog change-key`: takes all nodes through each [KeyStep]. It keeps no state of its own, so any
/// node can resume an interrupted change.
///
/// A node refuses a second new key until it has finished with the first. The node with the lowest number is the first to
/// accept a key and the last to finish, so two changes that begin on different hosts cannot mix.
///
/// @param cluster the nodes at the start of the run
/// @param expelled the hosts that `force-quorum` has declared lost, and that are no longer members
public record KeyChange(
        WatchdogSettings settings,
        ClusterSnapshot cluster,
        PeerRequests peers,
        List<String> expelled) {
    /// Blocks, with a limit for each step. The data of a successful answer are `{"key": …}`.
    public ControlAnswer run(ControlRequest.ChangeKey request) {
        List<KeyState> states = new ArrayList<>();
        String key;
        try {
            requirePermitted(request);
            if (!request.despiteLostHosts()) {
                requireNoLostHosts();
            }
            for (NodeSnapshot node : cluster.nodes()) {
                requireCapable(node);
            }
            for (NodeSnapshot node : cluster.nodes()) {
                states.add(take(node, KeyStep.INSPECT, ""));
            }
            key = newKey(request.newKey(), states);
        } catch (IOException refused) {
            return ControlAnswer.failed("nothing was changed: " + refused.getMessage());
        }
        try {
            for (KeyStep step : KeyStep.values()) {
                if (step != KeyStep.INSPECT) {
                    takeOnAll(step, key);
                }
            }
        } catch (IOException failed) {
            return ControlAnswer.failed(
                    "the change is not complete: "
                            + failed.getMessage()
                            + ". The cluster keeps working. Run this command again, on any host, to complete the change");
        }
        return new ControlAnswer(true, summary(states), new JsonOut().put("key", key).tree());
    }

    /// The control socket may be open to a group whose members must not learn or choose the key.
    private void requirePermitted(ControlRequest.ChangeKey request) throws IOException {
        if (settings.peers().protocol() != WatchdogSettings.Protocol.V4) {
            throw new IOException("this command does not work with watchdog_protocol = '3'");
        }
        if (settings.auth().key().isEmpty()) {
            throw new IOException(
                    "the cluster has no key; to set one, stop all nodes and run pgwatchdog setup --authkey on each");
        }
        if (!settings.auth().authentication().isKey(request.currentKey())) {
            throw new IOException(
                    "the configuration does not contain the key that the local daemon uses");
        }
        Optional<String> objection = request.newKey().flatMap(Keys::objection);
        if (objection.isPresent()) {
            throw new IOException("the new key is refused: " + objection.get());
        }
    }

    /// A lost host learns of the forced change only from a node that has its key.
    private void requireNoLostHosts() throws IOException {
        if (!expelled.isEmpty()) {
            throw new IOException(
                    "force-quorum has declared these hosts lost: "
                            + String.join(", ", expelled)
                            + ". With the old key, they could no longer learn that, and would form a second cluster if they returned."
                            + " Make sure that pgwatchdog and PostgreSQL can never start there again"
                            + Objection.LOST_HOSTS.toOverride("confirm that"));
        }
    }

    private void requireCapable(NodeSnapshot node) throws IOException {
        if (node.id().equals(cluster.local())) {
            return;
        }
        if (!node.reachable()) {
            throw new IOException(nameOf(node) + " is not connected; all nodes must be running");
        }
        if (node.kind() == NodeSnapshot.Kind.NATIVE) {
            throw new IOException(
                    nameOf(node)
                            + " runs the built-in watchdog of Pgpool-II; change the key by hand (docs/pgpool/migration.md)");
        }
        if (!peers.isSecure(node.id())) {
            throw new IOException(
                    nameOf(node)
                            + " may connect without TLS; upgrade its pgwatchdog, and do not set peer_tls = 'optional'");
        }
    }

    private static String newKey(Optional<String> wanted, List<KeyState> states)
            throws IOException {
        if (any(states, KeyState.Password.DERIVED) && any(states, KeyState.Password.CHOSEN)) {
            throw new IOException("the nodes differ in replication_user or replication_password");
        }
        List<String> pending =
                states.stream()
                        .map(KeyState::pendingKey)
                        .filter(key -> !key.isEmpty())
                        .distinct()
                        .toList();
        if (pending.size() > 1) {
            throw new IOException("the key files of the nodes contain different new keys");
        }
        if (pending.isEmpty()) {
            return wanted.orElseGet(Keys::generate);
        }
        if (wanted.isPresent() && !pending.contains(wanted.get())) {
            throw new IOException(
                    "a change to another key is not complete; run this command without --new-key first");
        }
        return pending.getFirst();
    }

    private void takeOnAll(KeyStep step, String key) throws IOException {
        for (NodeSnapshot node :
                step == KeyStep.FINISH ? cluster.nodes().reversed() : cluster.nodes()) {
            KeyState _ = take(node, step, key);
        }
    }

    private KeyState take(NodeSnapshot node, KeyStep step, String key) throws IOException {
        try {
            return peers.ask(node.id(), KeyRequests.STEP, new KeyRequests.Step(step, key));
        } catch (RequestFailure failed) {
            throw new IOException(nameOf(node) + ": " + failed.explanation(), failed);
        }
    }

    private String summary(List<KeyState> states) {
        List<String> lines = new ArrayList<>();
        if (states.stream().anyMatch(state -> !state.pendingKey().isEmpty())) {
            lines.add("An interrupted change was completed.");
        }
        lines.add("All " + states.size() + " nodes use the new key and refuse the old one.");
        String password = "The password of the role " + settings.replication().user();
        if (any(states, KeyState.Password.DERIVED)) {
            lines.add(password + " was changed.");
        } else if (any(states, KeyState.Password.CHOSEN)) {
            lines.add(password + " was not changed, because setup did not choose it.");
        }
        if (states.stream().anyMatch(KeyState::usesCheckRole)) {
            lines.add(
                    "Pgpool-II's checks keep their unprivileged role, whose password is derived"
                            + " from the old key. To replace that role too, run pgwatchdog setup"
                            + " --update-roles on each host.");
        }
        return String.join("\n", lines);
    }

    private static boolean any(List<KeyState> states, KeyState.Password kind) {
        return states.stream().anyMatch(state -> state.password() == kind);
    }

    private static String nameOf(NodeSnapshot node) {
        return "node " + node.id() + " (" + node.address().host() + ")";
    }
}
