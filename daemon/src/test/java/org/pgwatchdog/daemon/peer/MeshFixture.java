package org.pgwatchdog.daemon.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.bridge.conf.PeerTlsMode;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.message.PeerAside;
import org.pgwatchdog.core.message.PeerExtension;
import org.pgwatchdog.core.message.PeerMessage;
import org.pgwatchdog.core.message.PeerMessageType;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.daemon.Samples;
import org.pgwatchdog.daemon.status.HybridClock;
import org.pgwatchdog.session.testing.FreePorts;
import org.pgwatchdog.wire.auth.AuthMethod;
import org.pgwatchdog.wire.auth.PeerAuthentication;
import org.pgwatchdog.wire.auth.WatchdogKey;
import org.pgwatchdog.wire.peer.PeerMessageCodec;
import org.pgwatchdog.wire.peer.PeerPacket;

/// Meshes and plain sockets on loopback, closed after each test.
class MeshFixture {
    static final PeerMessage BEACON = new PeerMessage.Plain(PeerMessageType.REQUEST_INFO);
    static final NodeId ZERO = NodeId.of(0);
    static final NodeId ONE = NodeId.of(1);
    static final Duration LIMIT = Duration.ofSeconds(20);

    final int[] ports = {FreePorts.next(), FreePorts.next(), FreePorts.next()};
    private final List<Side> sides = new ArrayList<>();
    private final List<AutoCloseable> opened = new ArrayList<>();
    final CopyOnWriteArrayList<Throwable> faults = new CopyOnWriteArrayList<>();

    @TempDir Path stateDirectory;

    @AfterEach
    void closeEverything() throws Exception {
        for (AutoCloseable one : opened) {
            one.close();
        }
        for (Side side : sides) {
            side.close();
        }
        assertThat(faults).isEmpty();
    }

    static void introduce(Side from, Side to) throws Exception {
        from.mesh.connect(NodeId.of(to.id));
        assertThat(from.next(Event.LinkOpened.class).peer()).isEqualTo(NodeId.of(to.id));
        from.mesh.sendOutbound(
                NodeId.of(to.id), 1, new PeerMessage.AddNode(Samples.info(from.id, from.port)));
        assertThat(to.next(Event.PeerAccepted.class).peer()).isEqualTo(NodeId.of(from.id));
    }

    PeerPacket addNode(int id, String key, int commandId) {
        return codec(key).encode(commandId, new PeerMessage.AddNode(Samples.info(id, ports[id])));
    }

    /// The same packet of a pgwatchdog.
    PeerPacket addPgwatchdog(int id, String key, int commandId) {
        Optional<PeerExtension> extension = Optional.of(new PeerExtension(PeerExtension.LEVEL, 0));
        return codec(key)
                .encode(commandId, new PeerMessage.AddNode(Samples.info(id, ports[id], extension)));
    }

    /// What a node that keeps running sends before it closes a connection to a pgwatchdog.
    static byte[] closingPacket() {
        return "o\0\0\0\0\0\0\0\7closing".getBytes(StandardCharsets.US_ASCII);
    }

    static PeerMessageCodec codec(String key) {
        return new PeerMessageCodec(
                new PeerAuthentication(WatchdogKey.of(key), AuthMethod.HMAC_SHA256));
    }

    /// A node that also accepts plain sockets in the name of its peers.
    Side side(int id, String key) throws IOException {
        return side(id, key, PeerTlsMode.OPTIONAL);
    }

    Side side(int id, String key, PeerTlsMode mode) throws IOException {
        return side(id, key, mode, ports);
    }

    /// @param dialed the ports at which it looks for the nodes
    Side side(int id, String key, PeerTlsMode mode, int[] dialed) throws IOException {
        Side side = new Side(id, key, mode, dialed);
        sides.add(side);
        side.mesh.listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), ports[id]));
        return side;
    }

    Raw raw(int to) throws IOException {
        return closedAfterTest(new Raw(ports[to]));
    }

    <T extends AutoCloseable> T closedAfterTest(T resource) {
        opened.add(resource);
        return resource;
    }

    /// One mesh with the events it told.
    final class Side implements AutoCloseable {
        final int id;
        final int port;
        final PeerMesh mesh;
        final CopyOnWriteArrayList<Event> events = new CopyOnWriteArrayList<>();
        final MultiThreadIoEventLoopGroup group =
                new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        final HybridClock clock = new HybridClock(InstantSource.system());
        volatile HistoryProvider historyProvider = question -> question;
        volatile boolean refuseMessages;

        final CopyOnWriteArrayList<String> notices = new CopyOnWriteArrayList<>();
        final PeerAuthentication authentication;
        final PeerSecurity security;
        private final KnownPeers known;

        Side(int id, String key, PeerTlsMode mode, int[] dialed) {
            this.authentication =
                    new PeerAuthentication(WatchdogKey.of(key), AuthMethod.HMAC_SHA256);
            this.known = KnownPeers.read(stateDirectory, ports[id]);
            this.security =
                    new PeerSecurity(
                            authentication,
                            NodeId.of(id),
                            mode,
                            known,
                            (code, _, text) -> notices.add(code + " " + text));
            this.id = id;
            this.port = ports[id];
            this.mesh =
                    new PeerMesh(
                            group.next(),
                            Samples.config(id, dialed),
                            new PeerMessageCodec(authentication),
                            security,
                            new PeerMesh.Callbacks(
                                    this::take,
                                    faults::add,
                                    new Stamps(),
                                    question -> historyProvider.answer(question)));
        }

        private final class Stamps implements PacketMetadata {
            @Override
            public PeerAside next() {
                return PeerAside.at(clock.next());
            }

            @Override
            public void heard(NodeId peer, PeerMessage message, PeerAside aside) {
                aside.stamp().ifPresent(clock::heard);
            }
        }

        private boolean take(Event event) {
            if (refuseMessages && event instanceof Event.MessageReceived) {
                return false;
            }
            return events.add(event);
        }

        <E extends Event> List<E> seen(Class<E> kind) {
            return events.stream().filter(kind::isInstance).map(kind::cast).toList();
        }

        <E extends Event> E next(Class<E> kind) {
            return kind.cast(next(kind::isInstance));
        }

        void awaitNotice(String... parts) {
            await().atMost(LIMIT)
                    .untilAsserted(() ->
                            assertThat(notices)
                                    .anySatisfy(line -> assertThat(line).contains(parts)));
        }

        Event next(Predicate<Event> wanted) {
            await().atMost(LIMIT).until(() -> events.stream().anyMatch(wanted));
            return events.stream().filter(wanted).findFirst().orElseThrow();
        }

        @Override
        public void close() {
            mesh.close();
            known.close();
            group.shutdownGracefully(0, 100, TimeUnit.MILLISECONDS).awaitUninterruptibly(2_000);
        }
    }

    /// A plain socket that speaks the frames by hand.
    static final class Raw implements AutoCloseable {
        final Socket socket;

        Raw(int port) throws IOException {
            this(new Socket(InetAddress.getLoopbackAddress(), port));
        }

        Raw(Socket socket) throws IOException {
            this.socket = socket;
            socket.setSoTimeout((int) LIMIT.toMillis());
        }

        void send(PeerPacket packet) throws IOException {
            byte[] payload = packet.payload();
            socket.getOutputStream()
                    .write(
                            ByteBuffer.allocate(9 + payload.length)
                                    .put((byte) packet.typeCode())
                                    .putInt(packet.commandId())
                                    .putInt(payload.length)
                                    .put(payload)
                                    .array());
        }

        PeerPacket readPacket() throws IOException {
            DataInputStream in = new DataInputStream(socket.getInputStream());
            int type = in.readUnsignedByte();
            int id = in.readInt();
            byte[] payload = new byte[in.readInt()];
            in.readFully(payload);
            return new PeerPacket(type, id, payload);
        }

        /// What still comes until the other side closes; a reset counts as the end.
        byte[] readToEnd() throws IOException {
            try {
                return socket.getInputStream().readAllBytes();
            } catch (java.net.SocketException reset) {
                return new byte[0];
            }
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }
}
