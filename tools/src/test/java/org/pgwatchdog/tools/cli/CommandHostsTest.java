package org.pgwatchdog.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.control.ControlRequest;
import org.pgwatchdog.daemon.control.ControlServer;
import org.pgwatchdog.daemon.control.ControlSocketPath;
import org.pgwatchdog.daemon.control.NotifyArguments;
import org.pgwatchdog.replication.Order;

/// Commands with host names. The daemon is of release 0.1.0, its nodes and backends are in opposite order, and the
/// backends in the file were exchanged after it started.
class CommandHostsTest {
    private static final String STATUS =
            """
            {leader: {id: 1},
             nodes: [{id: 0, host: 'pg1', wdPort: 9001}, {id: 1, host: 'pg2', wdPort: 9000}],
             backends: [{id: 0, host: 'pg2', port: 5432}, {id: 1, host: 'pg1', port: 5432}]}
            """;

    @TempDir Path directory;

    private final MultiThreadIoEventLoopGroup group =
            new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final List<Order> requests = new CopyOnWriteArrayList<>();
    private final StringWriter output = new StringWriter();
    private ControlServer server;
    private Path file;

    @BeforeEach
    void start() throws IOException {
        file =
                Files.writeString(
                        directory.resolve("pgpool.conf"),
                        """
                        control_socket_dir = '.'
                        hostname0 = 'pg1'
                        wd_port0 = 9001
                        hostname1 = 'pg2'
                        wd_port1 = 9000
                        backend_hostname0 = 'pg1'
                        backend_hostname1 = 'pg2'
                        """);
        server =
                new ControlServer(
                        group.next(),
                        ControlSocketPath.of(directory, 9000),
                        Optional.empty(),
                        new Node());
        server.start();
    }

    @AfterEach
    void end() {
        server.close();
        group.shutdownGracefully(0, 100, TimeUnit.MILLISECONDS).awaitUninterruptibly(2_000);
    }

    @Test
    void aBackendGetsTheNumberThatTheDaemonUses() {
        execute("database copy pg2");
        execute("database follow pg1");
        execute("database promote --detached pg1 --old-primary 1 --to PG2");
        execute("database promote --detached 0 --old-primary 0 --to -1");
        assertThat(requests)
                .containsExactly(
                        Order.of(Order.Kind.COPY, 0),
                        Order.of(Order.Kind.REJOIN, 1),
                        Order.of(Order.Kind.REPLACE_PRIMARY, 1, 0),
                        Order.of(Order.Kind.REPLACE_PRIMARY, 0, -1));
    }

    @Test
    void nodesAreNumberedIndependently() {
        assertThat(execute("switchover --to pg2")).isZero();
        assertThat(output).hasToString("node 1 (pg2) is already the leader\n");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "database copy --discard",
                "database copy --dry-run",
                "database follow",
                "database switchover --to",
                "database promote --force --to",
                "switchover --to"
            })
    void anUnknownHostChangesNothing(String command) {
        assertThat(execute(command + " pg3")).isEqualTo(Commands.USAGE);
        assertThat(output.toString())
                .contains("'pg3' matches no", "= pg1:", "= pg2:")
                .hasLineCount(1);
        assertThat(requests).isEmpty();
    }

    @Test
    void withoutADaemonTheFilesAreUsed() {
        assertThat(execute("database promote --detached pg2 --old-primary pg1 --socket /nowhere"))
                .isZero();
        assertThat(output.toString()).startsWith("backend 1 (pg2) was not the primary");
    }

    @Test
    void notifyAcceptsHosts() throws IOException {
        var named =
                NotifyArguments.parse(
                        words(
                                "failover --node pg1 --new-main pg2 --old-main pg2 --old-primary pg1"));
        named.resolveHosts();
        assertThat(named.notice())
                .isEqualTo(
                        NotifyArguments.parse(
                                        words(
                                                "failover --node 1 --new-main 0 --old-main 0 --old-primary 1"))
                                .notice());
    }

    private List<String> words(String command) {
        return Stream.concat(
                        Stream.of(command.split(" ", -1)),
                        Stream.of("-f", file.toString(), "--node-id", "pg2"))
                .toList();
    }

    private int execute(String command) {
        String[] arguments = words(command).toArray(String[]::new);
        var writer = new PrintWriter(output, true);
        return Commands.commandLineFor(arguments).setOut(writer).setErr(writer).execute(arguments);
    }

    private final class Node implements ControlServer.Handler {
        @Override
        public CompletionStage<ControlAnswer> answer(ControlRequest request) {
            if (request instanceof ControlRequest.Database(Order order)) {
                requests.add(order);
            }
            return CompletableFuture.completedFuture(
                    request instanceof ControlRequest.Status
                            ? ControlAnswer.of(JsonParser.parseString(STATUS))
                            : ControlAnswer.failed("refused"));
        }

        @Override
        public Runnable follow(Consumer<JsonObject> follower) {
            return () -> {};
        }
    }
}
