package org.pgwatchdog.lifecheck.probe;

import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import org.pgwatchdog.lifecheck.detect.VipSight;
import org.pgwatchdog.session.ServerAddresses;

/// Tests whether a client would reach pgpool through the virtual IP, and reports at which step an attempt failed: name
/// look-up, host, port, or pgpool's answer. Blocks: call it from its own thread.
public final class VipProbe {
    private final Duration limit;
    private final int millis;
    private final QuietGreeting greeting = new QuietGreeting();

    /// @param limit the time limit for connecting, and again for the answer; a look-up by a silent name server takes as
    /// long as the resolver allows
    public VipProbe(Duration limit) {
        this.limit = limit;
        this.millis = (int) Math.max(1, limit.toMillis());
    }

    /// Makes one attempt.
    ///
    /// @param host the address or name that leads to the leader's pgpool
    public VipSight ask(String host, int port) {
        long begun = System.nanoTime();
        List<InetAddress> addresses;
        try {
            // Not the last known address: a record that is missing is a finding.
            addresses = List.of(InetAddress.getAllByName(host));
        } catch (UnknownHostException _) {
            return new VipSight.Missed("could not resolve the name " + host);
        }
        try (Socket socket = ServerAddresses.connect(host, port, addresses, limit)) {
            return greet(socket, new InetSocketAddress(socket.getInetAddress(), port), begun);
        } catch (ServerAddresses.Unreached e) {
            return missed(
                    InetSocketAddress.createUnresolved(host, port),
                    switch (e.failure()) {
                        case SocketTimeoutException _ ->
                                "no answer within "
                                        + millis
                                        + " ms: no route, or no host has the address";
                        case ConnectException _ ->
                                "connection refused: the host is up, but Pgpool-II is not"
                                        + " listening";
                        case IOException other -> String.valueOf(other.getMessage());
                    });
        } catch (IOException e) {
            return missed(
                    InetSocketAddress.createUnresolved(host, port), String.valueOf(e.getMessage()));
        }
    }

    private VipSight greet(Socket socket, InetSocketAddress address, long begun) {
        try {
            socket.setSoTimeout(millis);
            int answer = greeting.exchange(socket);
            if (GreetingProbe.isGreeting(answer)) {
                return new VipSight.Answered(
                        Duration.ofNanos(System.nanoTime() - begun),
                        NetUtil.toAddressString(address.getAddress()));
            }
            return missed(
                    address,
                    answer < 0
                            ? "connected, but the connection was closed without a response"
                            : "connected, but the server is not Pgpool-II");
        } catch (SocketTimeoutException _) {
            return missed(
                    address,
                    "connected, but no response within "
                            + millis
                            + " ms: Pgpool-II hangs or has no free process");
        } catch (IOException e) {
            return missed(address, "connected, but the connection then failed: " + e.getMessage());
        }
    }

    private static VipSight missed(InetSocketAddress address, String why) {
        return new VipSight.Missed(
                address.getHostString() + " port " + address.getPort() + ": " + why);
    }
}
