package org.pgwatchdog.daemon.configuration;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.daemon.failover.OrderJson;
import org.pgwatchdog.daemon.peer.PeerRequests;
import org.pgwatchdog.daemon.peer.RequestFailure;
import org.pgwatchdog.daemon.peer.RequestFailure.Reason;
import org.pgwatchdog.daemon.peer.RequestType;
import org.pgwatchdog.daemon.peer.RequestType.Codec;
import org.pgwatchdog.daemon.peer.RequestType.Tls;
import org.pgwatchdog.daemon.witness.WitnessStore;
import org.pgwatchdog.replication.configuration.StoredChange;
import org.pgwatchdog.replication.configuration.StoredChanges;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Merges the [ConfigurationStore] with those of the other nodes, including nodes without a database. Blocks, with a limit.
/// Thread-safe.
///
/// The witness store of two nodes gets only the highest version, because the changes can contain passwords. That tells a node
/// which returns alone that it has missed something.
final class StoreExchange {
    private static final Logger LOG = LoggerFactory.getLogger(StoreExchange.class);

    /// How often equal copies are compared again, and how often a node without its peer reads the witness store.
    private static final Duration IDLE = Duration.ofMinutes(1);

    private static final Duration RETRY = Duration.ofSeconds(5);
    private static final String PREFIX = "stored-configuration ";

    /// The sender's digest. If it differs, the receiver reads the sender's copy before it replies.
    private static final RequestType<String, Merged> MERGE =
            type("merge ", Merged.class, Duration.ofSeconds(10));

    private static final RequestType<String, StoredChanges> READ =
            type("read", StoredChanges.class, Duration.ofSeconds(5));

    private final ConfigurationStore store;
    private final PeerRequests peers;
    private final Supplier<List<NodeId>> voters;
    private final NodeId local;
    private final Optional<WitnessStore> witness;
    private final Map<NodeId, Contact> contacts = new ConcurrentHashMap<>();
    private volatile TimeLimit witnessRead = new TimeLimit(Duration.ZERO);
    private volatile long witnessed;

    /// @param durable whether the receiver has the result on its disk
    /// @param changes empty if the sender has them all
    private record Merged(boolean durable, List<StoredChange> changes) {
        Merged {
            changes = List.copyOf(changes);
        }
    }

    /// The last attempt with a peer, and the digest that it has offered.
    private record Contact(String digest, TimeLimit valid) {}

    /// @param voters the nodes whose copies count toward a majority
    StoreExchange(
            ConfigurationStore store,
            PeerRequests peers,
            NodeId local,
            Supplier<List<NodeId>> voters,
            Optional<WitnessStore> witness) {
        this.store = store;
        this.peers = peers;
        this.local = local;
        this.voters = voters;
        this.witness = witness;
        peers.register(READ, (_, _) -> Optional.of(store.changes()));
        peers.register(MERGE, this::answer);
    }

    private static <R extends Record> RequestType<String, R> type(
            String verb, Class<R> reply, Duration timeout) {
        return new RequestType<>(
                PREFIX + verb,
                Codec.TEXT,
                OrderJson.codec(reply).withPrefix(PREFIX),
                _ -> "",
                _ -> timeout,
                Tls.REQUIRED);
    }

    private Optional<Merged> answer(NodeId sender, String digest) throws RequestFailure {
        boolean durable =
                store.merge(
                        store.changes().digest().equals(digest)
                                ? List.of()
                                : peers.ask(sender, READ, "").changes());
        StoredChanges own = store.changes();
        return Optional.of(
                new Merged(durable, own.digest().equals(digest) ? List.of() : own.changes()));
    }

    /// Merges with these peers, and returns those that have this node's changes on their disks.
    List<NodeId> mergeWith(List<NodeId> others) {
        String digest = store.changes().digest();
        List<NodeId> holders = new ArrayList<>();
        for (var reply : peers.askAll(others, MERGE, digest)) {
            Duration pause = IDLE;
            try {
                Merged merged = reply.await();
                boolean _ = store.merge(merged.changes());
                if (merged.durable()) {
                    holders.add(reply.node());
                }
            } catch (RequestFailure e) {
                LOG.debug("could not merge the stored configuration: {}", e.getMessage());
                pause = e.reason() == Reason.MALFORMED ? IDLE : RETRY;
            }
            contacts.put(reply.node(), new Contact(digest, new TimeLimit(pause)));
        }
        return holders;
    }

    /// Merges with the peers that have returned, or that may lack a change.
    void keepUp(List<NodeId> reachable) {
        contacts.keySet().retainAll(reachable);
        String digest = store.changes().digest();
        var _ = mergeWith(reachable.stream().filter(peer -> isDue(peer, digest)).toList());
        if (!reachable.isEmpty()) {
            witnessed = 0;
            witnessRead = new TimeLimit(Duration.ZERO);
        } else if (witnessRead.spent()) {
            witnessRead = new TimeLimit(raiseWitness(0) ? IDLE : RETRY);
        }
    }

    private boolean isDue(NodeId peer, String digest) {
        Contact last = contacts.get(peer);
        return last == null || last.valid().spent() || !last.digest().equals(digest);
    }

    /// Those of these peers that have not been asked since they became reachable. Returns at once.
    List<NodeId> notAsked(List<NodeId> reachable) {
        return reachable.stream().filter(peer -> !contacts.containsKey(peer)).toList();
    }

    /// Whether a majority has this node's changes. Uses the witness store if the peers are not sufficient.
    ///
    /// @param holders the result of [#mergeWith]
    boolean completeMajority(List<NodeId> holders) {
        List<NodeId> all = voters.get();
        long copies =
                holders.stream().filter(all::contains).count()
                        + (store.merge(List.of()) && all.contains(local) ? 1 : 0);
        return copies > all.size() / 2
                || (copies > 0 && raiseWitness(store.changes().highestVersion()));
    }

    /// The version in the witness store while the other node cannot be reached, and otherwise zero. Returns at once.
    long witnessedVersion() {
        return witnessed;
    }

    private boolean raiseWitness(long version) {
        Optional<Long> found =
                witness.flatMap(it ->
                                Task.start("configuration-witness", () -> raise(it, version))
                                        .await(RETRY.multipliedBy(2)))
                        .filter(one -> one >= 0);
        found.ifPresent(one -> witnessed = one);
        return found.isPresent();
    }

    private static long raise(WitnessStore witness, long version) {
        try {
            return witness.raiseConfigurationVersion(version);
        } catch (IOException e) {
            LOG.debug("could not use the witness store: {}", WitnessStore.why(e));
            return -1;
        }
    }
}
