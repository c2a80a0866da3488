package org.pgwatchdog.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.control.ControlRequest;
import org.pgwatchdog.daemon.control.ControlServer;
import org.pgwatchdog.daemon.control.ControlSocketPath;
import picocli.CommandLine;

/// What `switchover` says of the new leader, node 1, is what that node has told. The daemon is node 0.
@Tag("slow")
class SwitchoverCommandTest {
    @TempDir Path directory;

    private final MultiThreadIoEventLoopGroup group =
            new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private final Node node = new Node();
    private ControlServer server;
    private Path socket;

    @BeforeEach
    void start() throws IOException {
        socket = ControlSocketPath.of(directory, 9000);
        server = new ControlServer(group.next(), socket, Optional.empty(), node);
        server.start();
    }

    @AfterEach
    void end() {
        server.close();
        group.shutdownGracefully(0, 100, TimeUnit.MILLISECONDS).awaitUninterruptibly(2_000);
    }

    @Test
    void aLeaderThatToldOfItsVipHasIt() {
        node.story = story(5, "{acquire: 83000}", "{id: 1}");
        assertThat(switchover()).isZero();
        assertThat(out.toString()).contains("node 1 leads and has the VIP");
    }

    @Test
    void aLeaderThatDoesNotRaiseTheVipIsAFailure() {
        node.story = story(5, "{}", "{id: 1}");
        assertThat(switchover()).isEqualTo(1);
        assertThat(err.toString())
                .contains("node 1 is the leader, but has not assigned the virtual IP");
    }

    @Test
    void anEarlierTakeoverOfTheSameNodeProvesNothing() {
        node.story = story(3, "{acquire: 83000}", "{id: 1}");
        assertThat(switchover()).isEqualTo(1);
    }

    @Test
    void nothingIsSaidOfTheVipOfANative() {
        node.story = story(5, "{}", "{id: 1, missing: 'a native'}");
        assertThat(switchover()).isZero();
        assertThat(out.toString()).contains("node 1 leads").doesNotContain("VIP");
    }

    private int switchover() {
        return new CommandLine(new SwitchoverCommand())
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute("--socket", socket.toString(), "--timeout", "2");
    }

    private static String story(int term, String phases, String peerHistory) {
        return "{from: 0, to: 1, term: "
                + term
                + ", phasesUs: "
                + phases
                + ", nodes: [{id: 0}, "
                + peerHistory
                + "]}";
    }

    /// Leads until it is asked to hand over to node 1.
    private static final class Node implements ControlServer.Handler {
        private volatile boolean handedOver;
        private volatile String story = "";

        @Override
        public CompletionStage<ControlAnswer> answer(ControlRequest request) {
            return CompletableFuture.completedFuture(
                    switch (request) {
                        case ControlRequest.Status _ -> json(status());
                        case ControlRequest.Explain _ -> json(story);
                        case ControlRequest.Switchover _ -> {
                            handedOver = true;
                            yield ControlAnswer.done("handing over");
                        }
                        default -> ControlAnswer.failed("not expected: " + request);
                    });
        }

        @Override
        public Runnable follow(Consumer<JsonObject> follower) {
            return () -> {};
        }

        private String status() {
            return "{local: {id: 0}, quorum: {code: 1}, leader: {id: "
                    + (handedOver ? 1 : 0)
                    + ", term: "
                    + (handedOver ? 5 : 4)
                    + "}, vip: {method: 'command', phase: 'idle', held: "
                    + !handedOver
                    + "}}";
        }

        private static ControlAnswer json(String text) {
            return ControlAnswer.of(JsonParser.parseString(text));
        }
    }
}
