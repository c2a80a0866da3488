package org.pgwatchdog.daemon.peer;

import io.netty.channel.EventLoop;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.core.model.Durations;
import org.pgwatchdog.core.model.NodeAddress;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.session.ServerAddresses;

/// Opens connections to peers. A name may have several addresses, and a watchdog may listen on one of them only, or be reached
/// by one only, so they are tried one after the other, first the one that worked last.
///
/// If the cluster has a key, each connection begins with a TLS handshake. A watchdog without TLS closes it without an answer,
/// and the same address is then dialed again without TLS, provided that the peer may do without.
final class PeerDialer {
    /// A process that is just ending leaves one handshake unanswered, so only this many are reported.
    private static final int UNANSWERED_REPORTED = 3;

    private final EventLoop loop;
    private final SafeExecutor guarded;
    private final Names names;
    private final Function<NodeId, PeerConnection> connections;

    private final PeerSecurity security;

    /// For each peer that must use TLS, how many handshakes in a row it has left unanswered. Event loop only.
    private final Map<NodeId, Integer> unanswered = new HashMap<>();

    /// Peers that refused the last attempt where they were connected before. Event loop only.
    private final Set<NodeId> refusing = new HashSet<>();

    /// Looks a name up; may block for [PeerMesh#RESOLVE_TIMEOUT].
    interface Names {
        List<InetAddress> resolve(String host) throws UnknownHostException;
    }

    /// How an attempt ended.
    sealed interface Outcome {
        record Opened(PeerConnection connection) implements Outcome {}

        /// No address took the connection.
        ///
        /// @param refused whether the host answered that nobody listens: at the address where the peer was connected before, or
        /// if it never was, at each address of its name to which a route leads
        record Failed(boolean refused, String reason) implements Outcome {}
    }

    /// @param guarded runs on `loop`
    /// @param connections makes the outbound connection to a peer
    PeerDialer(
            EventLoop loop,
            SafeExecutor guarded,
            Names names,
            Function<NodeId, PeerConnection> connections,
            PeerSecurity security) {
        this.security = security;
        this.loop = loop;
        this.guarded = guarded;
        this.names = names;
        this.connections = connections;
    }

    /// The longest time until [#dial] says how it ended.
    static Duration limit() {
        return PeerMesh.RESOLVE_TIMEOUT.plus(
                Durations.times(PeerSockets.CONNECT_TIMEOUT, ServerAddresses.TRIED_MAX));
    }

    /// Connects to a peer.
    ///
    /// @param then is told the outcome, on the event loop
    void dial(NodeAddress peer, Consumer<Outcome> then) {
        Task.run(
                "resolve " + peer.host(),
                () -> {
                    try {
                        List<InetAddress> addresses =
                                ServerAddresses.inOrder(
                                        peer.host(), peer.wdPort(), names.resolve(peer.host()));
                        guarded.run(() -> new Call(peer, addresses, then).dialNext());
                    } catch (UnknownHostException _) {
                        String reason = "host name \"" + peer.host() + "\" is unknown";
                        guarded.run(() -> then.accept(new Outcome.Failed(false, reason)));
                    }
                });
    }

    /// One attempt at all addresses of a peer.
    private final class Call {
        private final NodeAddress peer;
        private final Deque<InetAddress> left;
        private final Optional<InetAddress> before;
        private final Consumer<Outcome> then;
        private boolean refusedBefore;
        private boolean refused;
        private boolean silent;

        Call(NodeAddress peer, List<InetAddress> addresses, Consumer<Outcome> then) {
            this.peer = peer;
            this.left = new ArrayDeque<>(addresses);
            this.before =
                    ServerAddresses.lastWorked(peer.host(), peer.wdPort())
                            .filter(addresses::contains);
            this.then = then;
        }

        void dialNext() {
            connect(new InetSocketAddress(left.removeFirst(), peer.wdPort()), security.hasKey());
        }

        private void connect(InetSocketAddress to, boolean withTls) {
            PeerConnection connection = connections.apply(peer.id());
            PeerSockets.connecting(
                            loop,
                            pipeline -> {
                                connection.install(pipeline);
                                if (withTls) {
                                    connection.encrypt(
                                            pipeline,
                                            new TlsHandler(
                                                    security.tls().client(peer.id()),
                                                    result ->
                                                            handshakeEnded(
                                                                    to, connection, result)));
                                }
                                security.mismatch().watch(pipeline);
                            })
                    .connect(to)
                    .addListener(future -> {
                        if (!future.isSuccess()) {
                            failed(to, future.cause());
                            return;
                        }
                        ServerAddresses.worked(peer.host(), peer.wdPort(), to.getAddress());
                        refusing.remove(peer.id());
                        if (!withTls) {
                            then.accept(new Outcome.Opened(connection));
                        }
                    });
        }

        private void handshakeEnded(
                InetSocketAddress to, PeerConnection connection, TlsHandler.Result result) {
            String address = to.getAddress().getHostAddress();
            switch (result) {
                case TlsHandler.Established _ -> {
                    unanswered.remove(peer.id());
                    then.accept(new Outcome.Opened(connection));
                }
                case TlsHandler.Unanswered _
                        when !security.requiresTls(peer) && !loop.isShuttingDown() ->
                        connect(to, false);
                case TlsHandler.Unanswered _ -> {
                    if (unanswered.merge(peer.id(), 1, Integer::sum) >= UNANSWERED_REPORTED) {
                        security.lacksTls(peer, address);
                    }
                    then.accept(new Outcome.Failed(false, "it did not answer the TLS handshake"));
                }
                case TlsHandler.Interrupted _ ->
                        then.accept(
                                new Outcome.Failed(false, "the TLS handshake did not complete"));
                case TlsHandler.Refused _ -> {
                    security.refusedBy(peer);
                    then.accept(new Outcome.Failed(false, "it refused the TLS handshake"));
                }
                case TlsHandler.Failed(var reason) -> {
                    security.failed(address, reason);
                    if (connection.tlsPeer().isEmpty()) {
                        then.accept(new Outcome.Failed(false, reason));
                    }
                }
            }
        }

        private void failed(InetSocketAddress to, Throwable cause) {
            boolean refusal = PeerSockets.isRefused(cause);
            unanswered.remove(peer.id());
            refused |= refusal;
            silent |= !refusal && ServerAddresses.isRouted(to);
            refusedBefore |= refusal && before.filter(to.getAddress()::equals).isPresent();
            // The death of a peer is told before its other addresses are tried, which may take
            // seconds.
            boolean isNews = refusedBefore && refusing.add(peer.id());
            if (isNews || left.isEmpty()) {
                boolean dead = before.isPresent() ? refusedBefore : refused && !silent;
                then.accept(new Outcome.Failed(dead, PeerSockets.reasonOf(cause)));
            } else {
                dialNext();
            }
        }
    }
}
