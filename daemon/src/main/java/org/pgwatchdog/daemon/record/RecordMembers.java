package org.pgwatchdog.daemon.record;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.pgwatchdog.bridge.conf.SynchronousSetting;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.bridge.conf.WitnessSettings;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.daemon.peer.PeerOrders;
import org.pgwatchdog.daemon.witness.WitnessStore;
import org.pgwatchdog.replication.RecordMember;
import org.pgwatchdog.replication.rules.RecordCopy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The members that store the cluster record: every node, with or without a database, and the witness store. Answers the
/// requests for this node's copy, and passes all other orders through. Thread-safe.
public final class RecordMembers implements PeerOrders, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RecordMembers.class);

    /// Marks a request for the cluster record. Database commands use the same channel, and are JSON objects.
    private static final String PREFIX = "record ";

    /// The same for a request and an answer in format 2. To an earlier release it is a record request that it cannot
    /// parse, to which it gives an empty answer.
    private static final String PREFIX_2 = PREFIX + "2 ";

    private static final Duration ANSWER_MAX = Duration.ofSeconds(2);

    private final PeerOrders peers;
    private final List<NodeId> remotes;
    private final boolean optsOut;
    private final RecordFile file;
    private final Optional<WitnessStore> witness;
    private volatile BiFunction<NodeId, byte[], byte[]> otherOrders = (_, _) -> new byte[0];

    /// Reads this node's copy, and begins to answer.
    public RecordMembers(WatchdogSettings settings, PeerOrders peers) {
        this.peers = peers;
        this.optsOut =
                settings.replication().managed()
                        && settings.synchronous() == SynchronousSetting.OFF;
        this.remotes = settings.cluster().remotes().stream().map(node -> node.id()).toList();
        this.file =
                new RecordFile(
                        settings.control().stateDirectory(),
                        settings.cluster().localAddress().wdPort());
        this.witness =
                WitnessSettings.of(settings)
                        .filter(_ -> remotes.size() == 1)
                        .map(place -> WitnessStore.of(place, settings, "record"));
        peers.answerBy(this::reply);
    }

    /// This node's copy. Returns at once.
    public RecordCopy local() {
        return file.copy();
    }

    /// All members.
    ///
    /// @param mayAsk whether a node understands orders; a built-in watchdog must not get any
    public List<RecordMember> all(Predicate<NodeId> mayAsk) {
        List<RecordMember> members = new ArrayList<>(List.of(file));
        for (NodeId peer : remotes) {
            members.add(request -> {
                if (!mayAsk.test(peer)) {
                    throw new IOException("node " + peer + " is not known to be a pgwatchdog");
                }
                return ask(peer, request);
            });
        }
        witness.ifPresent(store -> members.add(store::exchange));
        return members;
    }

    private RecordCopy ask(NodeId peer, RecordCopy request) throws IOException {
        try {
            byte[] reply = order(peer, bytes(PREFIX_2 + request.format()), ANSWER_MAX).get();
            if (reply.length == 0) {
                reply = order(peer, bytes(PREFIX + request.inFormat1().format()), ANSWER_MAX).get();
            }
            return RecordCopy.parse(new String(reply, StandardCharsets.UTF_8))
                    .orElseThrow(() -> new IOException("node " + peer + " stores no record"));
        } catch (ExecutionException e) {
            throw new IOException("node " + peer + " does not answer", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the daemon is stopping", e);
        }
    }

    private byte[] reply(NodeId peer, byte[] order) {
        String text = new String(order, StandardCharsets.UTF_8);
        if (!text.startsWith(PREFIX)) {
            return otherOrders.apply(peer, order);
        }
        boolean format2 = text.startsWith(PREFIX_2);
        Optional<RecordCopy> request =
                RecordCopy.parse(text.substring((format2 ? PREFIX_2 : PREFIX).length()))
                        .filter(this::takesPart);
        if (request.isEmpty()) {
            return new byte[0];
        }
        try {
            RecordCopy answer = file.exchange(request.get());
            return bytes((format2 ? answer : answer.inFormat1()).format());
        } catch (IOException e) {
            LOG.warn("could not store the cluster record: {}", e.toString());
            // An empty answer would make the peer repeat the request in format 1.
            return bytes("failed");
        }
    }

    /// The first record needs a promise from every member. A node with `replication_synchronous = off` withholds it, so that
    /// a single host with another setting cannot change how the whole cluster replicates.
    private boolean takesPart(RecordCopy request) {
        boolean preparesUse = request.isBlank() && request.record().isInUse();
        return !preparesUse || !optsOut || local().record().isInUse();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public CompletableFuture<byte[]> order(NodeId peer, byte[] order, Duration limit) {
        return peers.order(peer, order, limit);
    }

    @Override
    public boolean isSecure(NodeId peer) {
        return peers.isSecure(peer);
    }

    @Override
    public void answerBy(BiFunction<NodeId, byte[], byte[]> replies) {
        otherOrders = replies;
    }

    @Override
    public void close() {
        witness.ifPresent(WitnessStore::close);
    }
}
