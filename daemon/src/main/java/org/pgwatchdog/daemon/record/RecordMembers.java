package org.pgwatchdog.daemon.record;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.pgwatchdog.bridge.conf.SynchronousSetting;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.bridge.conf.WitnessSettings;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.daemon.peer.PeerRequests;
import org.pgwatchdog.daemon.peer.RequestFailure;
import org.pgwatchdog.daemon.peer.RequestFailure.Reason;
import org.pgwatchdog.daemon.peer.RequestType;
import org.pgwatchdog.daemon.peer.RequestType.Codec;
import org.pgwatchdog.daemon.peer.RequestType.Tls;
import org.pgwatchdog.daemon.witness.WitnessStore;
import org.pgwatchdog.replication.RecordMember;
import org.pgwatchdog.replication.rules.RecordCopy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The members that store the cluster record: every node, with or without a database, and the witness store. Answers the
/// requests for this node's copy. Thread-safe.
public final class RecordMembers implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RecordMembers.class);

    private static final Duration ANSWER_MAX = Duration.ofSeconds(2);

    /// The reply if the copy cannot be stored. An empty reply would make the peer repeat the request in format 1.
    private static final String FAILED = "failed";

    private static final RequestType<RecordCopy, RecordCopy> FORMAT_1 =
            type("record ", copy -> copy.inFormat1().format());

    /// An earlier release takes this for a malformed request in format 1, and sends an empty reply.
    private static final RequestType<RecordCopy, RecordCopy> FORMAT_2 =
            type("record 2 ", RecordCopy::format);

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
    }

    private static RequestType<RecordCopy, RecordCopy> type(
            String prefix, Function<RecordCopy, String> format) {
        return new RequestType<>(
                prefix,
                new Codec<>(
                        format,
                        text ->
                                RecordCopy.parse(text)
                                        .orElseThrow(() ->
                                                new IllegalArgumentException("invalid record"))),
                new Codec<>(
                        format,
                        text ->
                                RecordCopy.parse(text)
                                        .orElseThrow(() -> new IOException("it stores no record"))),
                failure -> failure.reason() == Reason.FAILED ? FAILED : "",
                _ -> ANSWER_MAX,
                Tls.OPTIONAL);
    }

    /// This node's copy. Returns at once.
    public RecordCopy local() {
        return file.copy();
    }

    /// The witness store, if it is a member.
    public Optional<WitnessStore> witness() {
        return witness;
    }

    /// All members.
    ///
    /// @param mayAsk whether a node understands requests; a built-in watchdog must not get any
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
            return peers.ask(peer, FORMAT_2, request);
        } catch (RequestFailure e) {
            if (e.reason() != Reason.EMPTY_REPLY) {
                throw e;
            }
            return peers.ask(peer, FORMAT_1, request);
        }
    }

    private Optional<RecordCopy> answer(RecordCopy request) throws IOException {
        try {
            return takesPart(request) ? Optional.of(file.exchange(request)) : Optional.empty();
        } catch (IOException e) {
            LOG.warn("could not store the cluster record: {}", e.toString());
            throw e;
        }
    }

    /// The first record needs a promise from every member. A node with `replication_synchronous = off` withholds it, so that
    /// a single host with another setting cannot change how the whole cluster replicates.
    private boolean takesPart(RecordCopy request) {
        boolean preparesUse = request.isBlank() && request.record().isInUse();
        return !preparesUse || !optsOut || local().record().isInUse();
    }

    @Override
    public void close() {
        witness.ifPresent(WitnessStore::close);
    }
}
