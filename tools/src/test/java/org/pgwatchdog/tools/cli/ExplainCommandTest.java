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
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.control.ControlRequest;
import org.pgwatchdog.daemon.control.ControlServer;
import org.pgwatchdog.daemon.control.ControlSocketPath;
import picocli.CommandLine;

/// Which change `explain` describes.
class ExplainCommandTest {
    @TempDir Path directory;

    private final MultiThreadIoEventLoopGroup group =
            new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private volatile ControlAnswer takeover = takeover("{primaryChangedSince: true}");
    private volatile ControlAnswer promotion = ControlAnswer.done("the promotion");
    private ControlServer server;
    private Path socket;

    @BeforeEach
    void start() throws IOException {
        socket = ControlSocketPath.of(directory, 9000);
        server = new ControlServer(group.next(), socket, Optional.empty(), new Node());
        server.start();
    }

    @AfterEach
    void end() {
        server.close();
        group.shutdownGracefully(0, 100, TimeUnit.MILLISECONDS).awaitUninterruptibly(2_000);
    }

    @Test
    void theMoreRecentChangeIsExplained() {
        assertThat(explain())
                .contains("the promotion", "pgwatchdog explain last")
                .doesNotContain("the takeover");
        takeover = takeover("{}");
        assertThat(explain()).isEqualTo("the takeover\n");
        takeover = ControlAnswer.failed("no takeover");
        assertThat(explain()).endsWith("the promotion\n");
    }

    @Test
    void aLeaderThatFollowsThePrimaryDoesNotHideTheFailover() {
        takeover = takeover("{primaryChangedJustBefore: true}");
        assertThat(explain()).contains("the promotion", "pgwatchdog explain last");
    }

    @Test
    void jsonAndAnArgumentAlwaysMeanATakeover() {
        assertThat(explain("--json")).isEqualTo(takeover.data() + "\n");
        assertThat(explain("last")).isEqualTo("the takeover\n");
    }

    @Test
    void theTakeoverIsExplainedIfThePromotionCannotBe() {
        promotion = ControlAnswer.failed("no details");
        assertThat(explain()).isEqualTo("the takeover\n");
    }

    private static ControlAnswer takeover(String json) {
        return new ControlAnswer(true, "the takeover", JsonParser.parseString(json));
    }

    private String explain(String... arguments) {
        var out = new StringWriter();
        String[] all =
                Stream.concat(Stream.of("--socket", socket.toString()), Stream.of(arguments))
                        .toArray(String[]::new);
        assertThat(
                        new CommandLine(new ExplainCommand())
                                .setOut(new PrintWriter(out, true))
                                .execute(all))
                .isZero();
        return out.toString();
    }

    private final class Node implements ControlServer.Handler {
        @Override
        public CompletionStage<ControlAnswer> answer(ControlRequest request) {
            return CompletableFuture.completedFuture(
                    request.command().equals("explain-primary") ? promotion : takeover);
        }

        @Override
        public Runnable follow(Consumer<JsonObject> follower) {
            return () -> {};
        }
    }
}
