package org.pgwatchdog.daemon.legacy;

import io.netty.channel.EventLoop;
import io.netty.util.NetUtil;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.daemon.peer.PeerMesh;
import org.pgwatchdog.session.HostNames;

/// Resolves host names without blocking the event loop. Like natives, it prefers the first IPv4 address (protocol v3,
/// 2.1).
final class Names {
    private final EventLoop loop;

    Names(EventLoop loop) {
        this.loop = loop;
    }

    /// Resolves a name and calls one of the two callbacks on the event loop. A numeric address is passed on at once.
    void resolve(String host, Consumer<InetAddress> found, Runnable unknown) {
        if (NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host)) {
            found.accept(NetUtil.createInetAddressFromIpAddressString(host));
            return;
        }
        Task.run("resolve " + host, () -> lookUp(host, found, unknown));
    }

    private void lookUp(String host, Consumer<InetAddress> found, Runnable unknown) {
        Runnable outcome;
        try {
            InetAddress address = choose(HostNames.resolve(host, PeerMesh.RESOLVE_TIMEOUT));
            outcome = () -> found.accept(address);
        } catch (UnknownHostException _) {
            outcome = unknown;
        }
        try {
            loop.execute(outcome);
        } catch (RejectedExecutionException _) {
            // The event loop has ended with the node.
            return;
        }
    }

    private static InetAddress choose(List<InetAddress> all) {
        for (InetAddress one : all) {
            if (one instanceof Inet4Address) {
                return one;
            }
        }
        return all.getFirst();
    }
}
