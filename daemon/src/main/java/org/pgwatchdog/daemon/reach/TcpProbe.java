package org.pgwatchdog.daemon.reach;

import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.session.ServerAddresses;

/// The result of connecting to a port.
public sealed interface TcpProbe {
    record Answered() implements TcpProbe {}

    /// The host refused the connection, because no process listens.
    record Refused() implements TcpProbe {}

    /// There was no answer: packets are dropped, or the host is off.
    record Silent(Duration limit) implements TcpProbe {}

    /// A firewall rejected the packet, as firewalld does, or a router knows no way to the host.
    record Rejected(String reason) implements TcpProbe {}

    /// The attempt was impossible, or the network reported an error.
    record Unreachable(String reason) implements TcpProbe {}

    /// The same as [#of] with several overlapping attempts. The kernel repeats a lost packet only after a second, so a single
    /// attempt with a short limit would take a little packet loss for a silent host.
    static TcpProbe repeated(String host, int port, Duration limit) {
        int attempts = 4;
        var time = new TimeLimit(limit);
        var answer = new CompletableFuture<TcpProbe>();
        Task<TcpProbe> first = Task.start("tcp-probe", () -> of(host, port, limit));
        var _ = first.result().thenAccept(answer::complete);
        for (int attempt = 1; attempt < attempts; attempt++) {
            Optional<TcpProbe> early =
                    answer.thenApply(Optional::of)
                            .completeOnTimeout(
                                    Optional.empty(),
                                    limit.toNanos() / attempts,
                                    TimeUnit.NANOSECONDS)
                            .join();
            if (early.isPresent()) {
                return early.get();
            }
            Task.run(
                    "tcp-probe",
                    () -> {
                        TcpProbe result = of(host, port, time.asTimeout());
                        if (result instanceof Answered || result instanceof Refused) {
                            answer.complete(result);
                        }
                    });
        }
        return answer.applyToEither(first.result(), result -> result).join();
    }

    /// Connects to the first address of the host that accepts the connection, and closes it at once.
    static TcpProbe of(String host, int port, Duration limit) {
        try (Socket _ = ServerAddresses.connect(host, port, limit)) {
            return new Answered();
        } catch (ServerAddresses.Unreached e) {
            return switch (e.failure()) {
                case SocketTimeoutException _ -> new Silent(limit);
                case ConnectException _ -> new Refused();
                case NoRouteToHostException no -> new Rejected(String.valueOf(no.getMessage()));
                case IOException no -> new Unreachable(String.valueOf(no.getMessage()));
            };
        } catch (UnknownHostException _) {
            return new Unreachable("the name '" + host + "' is not resolved");
        } catch (IOException no) {
            return new Unreachable(String.valueOf(no.getMessage()));
        }
    }
}
