package org.pgwatchdog.vip.aws.sdk;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.command.time.Waits;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.http.SdkHttpRequest;

/// Remembers to which services requests were sent, and finds out whether a connection can be opened to each.
/// Thread-safe.
final class Contacts implements ExecutionInterceptor {
    private static final Duration PAUSE = Duration.ofMillis(200);

    private final Function<SdkHttpRequest, InetSocketAddress> way;
    private final Set<InetSocketAddress> called = ConcurrentHashMap.newKeySet();

    /// @param way returns where the connection for a request leads, to the service or its proxy; not resolved
    Contacts(Function<SdkHttpRequest, InetSocketAddress> way) {
        this.way = way;
    }

    @Override
    public void beforeTransmission(
            Context.BeforeTransmission context, ExecutionAttributes attributes) {
        called.add(way.apply(context.httpRequest()));
    }

    /// Whether no connection can be opened to one of them, for as long as the limit. Returns false when interrupted.
    boolean isOneOutOfReach(Duration limit) {
        return called.stream().anyMatch(service -> isOutOfReach(service, limit));
    }

    /// The attempts have a thread of their own, because a name lookup knows no limit.
    private static boolean isOutOfReach(InetSocketAddress service, Duration limit) {
        var time = new TimeLimit(limit);
        // One refusal may only mean that something restarts.
        Task<Boolean> trying =
                Task.startOnVirtualThread(
                        "aws-connect",
                        () -> Waits.until(limit, PAUSE, () -> connects(service, time)));
        boolean reached = trying.await(limit).orElse(false);
        trying.interrupt();
        return !reached && !Thread.currentThread().isInterrupted();
    }

    private static boolean connects(InetSocketAddress service, TimeLimit time) {
        try (var socket = new Socket()) {
            InetAddress address = InetAddress.getByName(service.getHostString());
            socket.connect(
                    new InetSocketAddress(address, service.getPort()),
                    Math.toIntExact(time.asTimeout().toMillis()));
            return true;
        } catch (IOException _) {
            return false;
        }
    }
}
