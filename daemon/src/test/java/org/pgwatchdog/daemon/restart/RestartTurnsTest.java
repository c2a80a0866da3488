package org.pgwatchdog.daemon.restart;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.command.time.Waits;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.daemon.peer.PeerRequests;
import org.pgwatchdog.daemon.peer.RequestChannel;

/// Three nodes whose requests go directly to each other's handlers.
class RestartTurnsTest {
    private static final Duration BRIEFLY = Duration.ofMillis(200);

    private final Map<NodeId, BiFunction<NodeId, byte[], byte[]>> running =
            new ConcurrentHashMap<>();

    @Test
    void theTurnLastsUntilTheNextProcessHasJoined() {
        RestartTurns first = joined(0);
        RestartTurns second = joined(1);
        assertThat(first.take(BRIEFLY)).isTrue();
        assertThat(second.take(BRIEFLY)).as("while it stops").isFalse();

        running.remove(NodeId.of(0));
        assertThat(second.take(BRIEFLY)).as("while it is absent").isFalse();

        RestartTurns next = started(0);
        assertThat(second.take(BRIEFLY)).as("while it starts").isFalse();

        next.joined();
        assertThat(second.take(BRIEFLY)).isTrue();
    }

    @Test
    void aFailedNodeAndAnEarlierReleaseDelayNoRestart() {
        running.put(NodeId.of(1), (_, _) -> new byte[0]);

        assertThat(joined(0).take(Duration.ZERO)).isTrue();
    }

    @Test
    void simultaneousRestartsDoNotOverlap() {
        List<RestartTurns> nodes = List.of(joined(0), joined(1), joined(2));

        List<Task<Integer>> restarts =
                Stream.of(0, 1, 2)
                        .map(id -> Task.start("restart", () -> restart(id, nodes.get(id))))
                        .toList();

        assertThat(restarts).extracting(Task::join).containsExactly(2, 2, 2);
    }

    /// Returns how many nodes were running meanwhile.
    private int restart(int id, RestartTurns node) {
        assertThat(node.take(RestartTurns.LIMIT)).isTrue();
        running.remove(NodeId.of(id));
        boolean _ = Waits.sleep(BRIEFLY);
        int others = running.size();
        started(id).joined();
        return others;
    }

    private RestartTurns joined(int id) {
        RestartTurns node = started(id);
        node.joined();
        return node;
    }

    private RestartTurns started(int id) {
        NodeId self = NodeId.of(id);
        var peers = new PeerRequests(self, () -> channelOf(self));
        var node =
                new RestartTurns(
                        peers,
                        () ->
                                running.keySet().stream()
                                        .filter(other -> !other.equals(self))
                                        .toList());
        peers.start();
        return node;
    }

    private RequestChannel channelOf(NodeId self) {
        return new RequestChannel() {
            @Override
            public CompletableFuture<byte[]> request(
                    NodeId peer, byte[] request, Duration timeout) {
                return CompletableFuture.completedFuture(
                        running.getOrDefault(peer, (_, _) -> new byte[0]).apply(self, request));
            }

            @Override
            public boolean isSecure(NodeId peer) {
                return true;
            }

            @Override
            public void answerBy(BiFunction<NodeId, byte[], byte[]> replies) {
                running.put(self, replies);
            }
        };
    }
}
