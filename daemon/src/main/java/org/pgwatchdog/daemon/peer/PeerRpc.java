package org.pgwatchdog.daemon.peer;

import io.netty.channel.EventLoop;
import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.wire.peer.HistoryPackets;
import org.pgwatchdog.wire.peer.OrderPackets;
import org.pgwatchdog.wire.peer.PeerPacket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Questions of one kind to peers, and their answers, over the connections on which nodes have identified themselves.
/// Beside the messages of the cluster, and never in their way: questions wait on no thread of theirs, answers are small,
/// and a peer that has too many questions open gets no answer to the next. Lives on the mesh's event loop.
final class PeerRpc {
    private static final Logger LOG = LoggerFactory.getLogger(PeerRpc.class);

    /// How long a peer may take to tell its history; it is then named as one that did not answer.
    static final Duration HISTORY_TIMEOUT = Duration.ofSeconds(2);

    /// Questions that wait for answers; one more fails at once.
    private static final int QUESTIONS_MAX = 1_024;

    /// Bytes of a question; a longer one stays unanswered.
    static final int QUESTION_BYTES_MAX = 16 << 10;

    private final EventLoop loop;
    private final Kind kind;
    private final BiFunction<NodeId, byte[], byte[]> answers;
    private final Post post;
    private final Map<Integer, Waiting> waiting = new HashMap<>();
    private final Map<NodeId, Integer> answering = new HashMap<>();
    private final Map<NodeId, Long> processes = new HashMap<>();
    private int lastId;

    /// What is asked for.
    enum Kind {
        HISTORY(HistoryPackets.QUESTION, HistoryPackets.ANSWER, 1),
        ORDER(OrderPackets.ORDER, OrderPackets.REPLY, 32);

        private final int question;
        private final int answer;

        /// Questions of one peer that are answered at the same time.
        private final int atOnce;

        Kind(int question, int answer, int atOnce) {
            this.question = question;
            this.answer = answer;
            this.atOnce = atOnce;
        }
    }

    /// @param process the peer's process that was asked, if it is known
    private record Waiting(NodeId peer, Optional<Long> process, CompletableFuture<byte[]> answer) {}

    /// How packets leave: `undelivered` is run if no connection takes it.
    @FunctionalInterface
    interface Post {
        void send(NodeId to, PeerPacket packet, Runnable undelivered);
    }

    /// @param answers answers a peer's question on a thread of its own; if it throws, the question stays unanswered
    PeerRpc(EventLoop loop, Kind kind, BiFunction<NodeId, byte[], byte[]> answers, Post post) {
        this.loop = loop;
        this.kind = kind;
        this.answers = answers;
        this.post = post;
    }

    /// Asks; completes `answer` within `limit`. Without an answer it fails with an [IOException], which is a
    /// [ConnectException] if the question has not left.
    void ask(NodeId peer, byte[] question, Duration limit, CompletableFuture<byte[]> answer) {
        if (waiting.size() >= QUESTIONS_MAX) {
            answer.completeExceptionally(
                    new IOException(QUESTIONS_MAX + " questions wait already"));
            return;
        }
        int id = ++lastId;
        waiting.put(id, new Waiting(peer, Optional.ofNullable(processes.get(peer)), answer));
        var _ =
                loop.schedule(
                        () ->
                                giveUp(
                                        id,
                                        () ->
                                                new IOException(
                                                        "no answer within "
                                                                + limit.toMillis()
                                                                + " ms")),
                        limit.toMillis(),
                        TimeUnit.MILLISECONDS);
        post.send(
                peer,
                new PeerPacket(kind.question, id, question),
                () -> giveUp(id, () -> new ConnectException("not connected")));
    }

    /// Notes which process of a peer is running, and fails the questions to an earlier one. A quick restart is not reported as a loss.
    void heardFrom(NodeId peer, long process) {
        if (Objects.equals(processes.put(peer, process), process)) {
            return;
        }
        Map.copyOf(waiting)
                .forEach((id, question) -> {
                    if (question.peer().equals(peer)
                            && question.process().orElse(process) != process) {
                        giveUp(id, () -> new IOException("the node has restarted"));
                    }
                });
    }

    /// Notes that a connection has closed, so the next question may reach another process.
    void disconnected(NodeId peer) {
        processes.remove(peer);
    }

    /// Takes a packet of an identified peer.
    ///
    /// @return false if it is of another kind
    boolean received(NodeId peer, PeerPacket packet) {
        if (packet.typeCode() == kind.question) {
            answer(peer, packet);
            return true;
        }
        if (packet.typeCode() != kind.answer) {
            return false;
        }
        Waiting question = waiting.get(packet.commandId());
        if (question != null && question.peer().equals(peer)) {
            waiting.remove(packet.commandId());
            question.answer().complete(packet.payload());
        }
        return true;
    }

    private void answer(NodeId peer, PeerPacket question) {
        if (question.payload().length > QUESTION_BYTES_MAX
                || answering.getOrDefault(peer, 0) >= kind.atOnce) {
            return;
        }
        answering.merge(peer, 1, Integer::sum);
        Task.run(
                "answer for " + peer,
                () -> {
                    CompletableFuture<byte[]> answer = new CompletableFuture<>();
                    try {
                        answer.complete(answers.apply(peer, question.payload()));
                    } catch (RuntimeException failed) {
                        answer.completeExceptionally(failed);
                    }
                    try {
                        loop.execute(() -> reply(peer, question.commandId(), answer));
                    } catch (RejectedExecutionException _) {
                        LOG.debug("the peer connections are closed already");
                    }
                });
    }

    private void reply(NodeId peer, int id, CompletableFuture<byte[]> answer) {
        answering.merge(peer, -1, Integer::sum);
        if (answer.isCompletedExceptionally()) {
            LOG.debug(
                    "node {} asked a question that could not be answered: {}",
                    peer,
                    answer.exceptionNow());
            return;
        }
        post.send(peer, new PeerPacket(kind.answer, id, answer.resultNow()), () -> {});
    }

    private void giveUp(int id, Supplier<IOException> why) {
        Waiting question = waiting.remove(id);
        if (question != null) {
            question.answer().completeExceptionally(why.get());
        }
    }
}
