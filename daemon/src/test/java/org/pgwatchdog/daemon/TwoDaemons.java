package org.pgwatchdog.daemon;

import com.google.gson.JsonObject;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.OptionalInt;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.core.message.PeerMessage;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.control.ControlClient;
import org.pgwatchdog.daemon.control.ControlRequest;
import org.pgwatchdog.session.testing.FreePorts;
import org.pgwatchdog.wire.auth.AuthMethod;
import org.pgwatchdog.wire.auth.PeerAuthentication;
import org.pgwatchdog.wire.auth.WatchdogKey;
import org.pgwatchdog.wire.peer.PeerMessageCodec;
import org.pgwatchdog.wire.peer.PeerPacket;

/// Two whole nodes in this process, on loopback, with scripts for a virtual IP. Node 0 has the higher priority.
abstract class TwoDaemons {
    static final Duration LIMIT = Duration.ofSeconds(30);

    @TempDir Path directory;

    final int[] ports = {FreePorts.next(), FreePorts.next(), FreePorts.next()};
    final int[] http = {FreePorts.next(), FreePorts.next(), FreePorts.next()};
    String extra = "";
    final StartedDaemons daemons = new StartedDaemons();

    @AfterEach
    void stopAll() throws InterruptedException {
        daemons.close();
    }

    Daemon started(int id) throws Exception {
        Daemon daemon = daemon(id);
        daemon.start();
        return daemon;
    }

    Daemon daemon(int id) throws Exception {
        Path own = Files.createDirectory(directory.resolve(String.valueOf(id)));
        Path up =
                StartedDaemons.script(
                        own.resolve("up"), "echo " + id + " > " + directory.resolve("vip"));
        Path down =
                StartedDaemons.script(
                        own.resolve("down"),
                        "grep -q "
                                + id
                                + " "
                                + directory.resolve("vip")
                                + " && rm "
                                + directory.resolve("vip")
                                + " || true");
        StringBuilder text = new StringBuilder();
        for (int node = 0; node < 2; node++) {
            text.append("hostname%d = '127.0.0.1'\n".formatted(node));
            text.append("wd_port%d = %d\n".formatted(node, ports[node]));
            text.append("pgpool_port%d = %d\n".formatted(node, 20_000 + node));
        }
        text.append(
                """
                port = %d
                wd_lifecheck_method = 'external'
                wd_priority = %d
                enable_consensus_with_half_votes = on
                wd_ipc_socket_dir = '%s'
                http_listen = '127.0.0.1:%d'
                local_pgpool = off
                delegate_ip = '%s'
                if_up_cmd = '%s'
                if_down_cmd = '%s'
                arping_cmd = ''
                """
                        .formatted(20_000 + id, 5 - id, own, http[id], "127.0.0.99", up, down));
        Files.writeString(config(id), text + extra);
        return daemons.create(config(id), OptionalInt.of(id), directory);
    }

    Path config(int id) {
        return directory.resolve(id + "/pgpool.conf");
    }

    JsonObject status(int id) throws IOException {
        return ask(id, new ControlRequest.Status()).data().getAsJsonObject();
    }

    String stateOf(int id) throws IOException {
        return status(id).getAsJsonObject("local").get("state").getAsString();
    }

    ControlAnswer ask(int id, ControlRequest request) throws IOException {
        return ControlClient.exchange(
                directory.resolve(id + "/.s.PGWATCHDOG." + ports[id]), request, LIMIT);
    }

    /// The line that a node needs in order to accept [#introduceAs] for this other node.
    String poolPortOf(int id) {
        return "pgpool_port%d = %d\n".formatted(id, Samples.poolPort(ports[id]));
    }

    /// Connects to a node in the name of a built-in watchdog.
    Socket introduceAs(int id, int to, String key) throws IOException {
        var socket = new Socket(InetAddress.getLoopbackAddress(), ports[to]);
        socket.setSoTimeout((int) LIMIT.toMillis());
        send(socket, codec(key).encode(1, new PeerMessage.AddNode(Samples.info(id, ports[id]))));
        return socket;
    }

    static PeerMessageCodec codec(String key) {
        return new PeerMessageCodec(
                new PeerAuthentication(WatchdogKey.of(key), AuthMethod.HMAC_SHA256));
    }

    static void send(Socket socket, PeerPacket packet) throws IOException {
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

    /// Skips the packets that have another command ID.
    static PeerMessage answerTo(Socket socket, PeerPacket question) throws IOException {
        send(socket, question);
        var in = new DataInputStream(socket.getInputStream());
        PeerPacket packet;
        do {
            packet =
                    new PeerPacket(
                            in.readUnsignedByte(), in.readInt(), in.readNBytes(in.readInt()));
        } while (packet.commandId() != question.commandId());
        return codec("").decode(packet);
    }
}
