package org.pgwatchdog.daemon.http;

import io.netty.channel.EventLoop;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.daemon.failover.ServerRole;
import org.pgwatchdog.replication.rules.Report;

/// The port of `database_check_listen`. It answers each [DatabaseCheck] with 200 or 503, and reveals nothing else.
public final class DatabaseCheckPort implements AutoCloseable {
    private static final HttpAnswer YES = HttpAnswer.text(200, "yes");
    private static final HttpAnswer NO = HttpAnswer.text(503, "no");

    private final Supplier<Optional<ServerRole>> role;
    private final Function<Report, OptionalLong> lag;
    private final HttpEndpoint endpoint;

    /// @param role the role of this host's server, or nothing if it has none; may block briefly
    /// @param lag the replay lag of a standby in bytes; may block briefly
    public DatabaseCheckPort(
            EventLoop loop,
            Supplier<Optional<ServerRole>> role,
            Function<Report, OptionalLong> lag) {
        this.role = role;
        this.lag = lag;
        this.endpoint = new HttpEndpoint(loop, Map.of(HttpEndpoint.ANY_PATH, new Page()));
    }

    /// Opens the port.
    ///
    /// @return the bound address, with the actual port if port 0 was requested
    /// @throws IOException naming the address that cannot be bound
    public InetSocketAddress start(InetSocketAddress address) throws IOException {
        return endpoint.start(address, "database_check_listen");
    }

    @Override
    public void close() {
        endpoint.close();
    }

    private HttpAnswer decide(DatabaseCheck check) {
        return role.get()
                        .filter(now -> check.succeeds(now, () -> lag.apply(now.report())))
                        .isPresent()
                ? YES
                : NO;
    }

    private final class Page implements HttpPage {
        @Override
        public CompletionStage<HttpAnswer> answer(String accept) {
            return answer("/", accept);
        }

        @Override
        public CompletionStage<HttpAnswer> answer(String target, String accept) {
            CompletableFuture<HttpAnswer> answer = new CompletableFuture<>();
            try {
                DatabaseCheck check = DatabaseCheck.parse(target);
                Runnable deciding =
                        () -> {
                            try {
                                answer.complete(decide(check));
                            } finally {
                                answer.complete(NO);
                            }
                        };
                if (!Task.tryRun("database check", HttpEndpoint.CONNECTIONS_MAX, deciding)) {
                    answer.complete(NO);
                }
            } catch (DatabaseCheck.Invalid invalid) {
                answer.complete(invalid.answer());
            }
            return answer;
        }
    }
}
