package org.pgwatchdog.daemon.record;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.pgwatchdog.bridge.conf.SynchronousSetting;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.bridge.conf.WitnessSettings;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.NodeSnapshot;
import org.pgwatchdog.daemon.peer.PeerRequests;
import org.pgwatchdog.daemon.peer.RequestFailure;
import org.pgwatchdog.daemon.peer.RequestFailure.Reason;
import org.pgwatchdog.daemon.peer.RequestType;
import org.pgwatchdog.daemon.peer.RequestType.Codec;
import org.pgwatchdog.daemon.peer.RequestType.Tls;
import org.pgwatchdog.daemon.witness.WitnessStore;
import org.pgwatchdog.replication.RecordMember;
import org.pgwatchdog.replication.epoch.FullCopy;
import org.pgwatchdog.replication.member.FullMember;
import org.pgwatchdog.replication.membership.Members;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The members that store the cluster record: every node, with or without a database, and the witness store. Answers the
/// requests for this node's copy. Thread-safe.
public final class RecordMembers implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RecordMembers.class);

    private static final Duration ANSWER_MAX = Duration.ofSeconds(2);

    /// The reply if the copy cannot be stored. An empty reply would make the peer repeat the request in format 1.
    private static final String FAILED = "failed";

    private static final RequestType<FullCopy, FullCopy> FORMAT_1 =
            type("record ", copy -> copy.base().inFormat1().format());

    /// An earlier release takes this for a malformed request in format 1, and sends an empty reply.
    private static final RequestType<FullCopy, FullCopy> FORMAT_2 =
            type("record 2 ", copy -> copy.base().format());

    /// An earlier release treats this in the same way.
    private static final RequestType<FullCopy, FullCopy> FORMAT_3 =
            type("record 3 ", FullCopy::format);

    private final PeerRequests peers;
    private final List<NodeId> remotes;
    private final boolean optsOut;
    private final RecordFile file;
    private final Optional<WitnessStore> witness;

    /// Reads this node's copy, and registers the handlers.
    public RecordMembers(WatchdogSettings settings, PeerRequests peers) {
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
        peers.register(FORMAT_1, (_, request) -> answer(request));
        peers.register(FORMAT_2, (_, request) -> answer(request));
        peers.register(FORMAT_3, (_, request) -> answer(request));
    }

    private static RequestType<FullCopy, FullCopy> type(
            String prefix, Function<FullCopy, String> format) {
        return new RequestType<>(
                prefix,
                new Codec<>(
                        format,
                        text ->
                                FullCopy.parse(text)
                                        .orElseThrow(() ->
                                                new IllegalArgumentException("invalid record"))),
                new Codec<>(
                        format,
                        text ->
                                FullCopy.parse(text)
                                        .orElseThrow(() -> new IOException("it stores no record"))),
                failure -> failure.reason() == Reason.FAILED ? FAILED : "",
                _ -> ANSWER_MAX,
                Tls.OPTIONAL);
    }

    /// This node's copy. Returns at once.
    public FullCopy local() {
        return file.copy();
    }

    /// Sets the members that this node has installed, which decide whose record it stores.
    public void use(Members installed) {
        file.use(installed);
    }

    /// The witness store, if it is a member.
    public Optional<WitnessStore> witness() {
        return witness;
    }

    /// The nodes that understand requests; none without a snapshot.
    public static Predicate<NodeId> pgwatchdogsIn(Optional<ClusterSnapshot> cluster) {
        return id ->
                cluster.flatMap(now -> now.node(id.value()))
                        .filter(one -> one.kind() == NodeSnapshot.Kind.PGWATCHDOG)
                        .isPresent();
    }

    /// All members.
    ///
    /// @param mayAsk whether a node understands requests; a built-in watchdog must not get any
    public List<RecordMember> all(Predicate<NodeId> mayAsk) {
        List<FullMember> members = new ArrayList<>(List.of(file));
        remotes.forEach(peer -> members.add(remote(peer, mayAsk)));
        witness.ifPresent(members::add);
        return List.copyOf(members);
    }

    /// The members for these settings by node number, which the witness store follows.
    public SortedMap<Integer, RecordMember> byNode(
            WatchdogSettings settings, Predicate<NodeId> mayAsk) {
        SortedMap<Integer, RecordMember> members = new TreeMap<>();
        members.put(settings.cluster().localId().value(), file);
        settings.cluster()
                .remotes()
                .forEach(node -> members.put(node.id().value(), remote(node.id(), mayAsk)));
        witness.filter(_ -> settings.cluster().membership().witnessStore())
                .ifPresent(store -> members.put(NodeId.MAX + 1, store));
        return members;
    }

    private FullMember remote(NodeId peer, Predicate<NodeId> mayAsk) {
        return request -> {
            if (!mayAsk.test(peer)) {
                throw new IOException("node " + peer + " is not known to be a pgwatchdog");
            }
            return ask(peer, request);
        };
    }

    private FullCopy ask(NodeId peer, FullCopy request) throws IOException {
        for (RequestType<FullCopy, FullCopy> format : List.of(FORMAT_3, FORMAT_2)) {
            try {
                FullCopy answer = peers.ask(peer, format, request);
                return format.equals(FORMAT_3) ? answer : FullCopy.ofEarlierRelease(answer.base());
            } catch (RequestFailure e) {
                if (e.reason() != Reason.EMPTY_REPLY) {
                    throw e;
                }
            }
        }
        return FullCopy.ofEarlierRelease(peers.ask(peer, FORMAT_1, request).base());
    }

    private Optional<FullCopy> answer(FullCopy request) throws IOException {
        try {
            return takesPart(request) ? Optional.of(file.exchangeFull(request)) : Optional.empty();
        } catch (IOException e) {
            LOG.warn("could not store the cluster record: {}", e.toString());
            throw e;
        }
    }

    /// The first record needs a promise from every member. A node with `replication_synchronous = off` withholds it, so that
    /// a single host with another setting cannot change how the whole cluster replicates.
    private boolean takesPart(FullCopy request) {
        boolean preparesUse = request.base().isBlank() && request.record().base().isInUse();
        return !preparesUse || !optsOut || local().record().base().isInUse();
    }

    @Override
    public void close() {
        witness.ifPresent(WitnessStore::close);
    }
}
