package org.pgwatchdog.daemon.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pgwatchdog.bridge.conf.WatchdogSettings.Protocol;
import org.pgwatchdog.wire.auth.AuthMethod;
import org.pgwatchdog.wire.auth.PeerAuthentication;
import org.pgwatchdog.wire.auth.WatchdogKey;

/// Packets that were captured from built-in watchdogs arrive at a node of each protocol.
class ProtocolMismatchTest {
    private static final Path VECTORS = Path.of("../wire-protocol/src/test/resources/vectors");
    private static final InetAddress SOURCE = InetAddress.getLoopbackAddress();

    private final List<String> notices = new ArrayList<>();

    @ParameterizedTest
    @CsvSource({
        "V4, pgpool-3.4.26/packets.txt, ADD_REQ, set watchdog_protocol = '3'",
        "V3, pgpool-4.3.5/peer.txt, AddNode, remove watchdog_protocol = '3'"
    })
    void connectionOfTheOtherProtocolIsNamedAndClosed(
            Protocol own, String file, String kind, String remedy) throws IOException {
        EmbeddedChannel channel = receive(own, captured(file, kind));

        assertThat(channel.isOpen()).isFalse();
        assertThat(notices)
                .singleElement()
                .asString()
                .contains("PROTOCOL_MISMATCH", "127.0.0.1", remedy);
    }

    @ParameterizedTest
    @CsvSource({"V3, pgpool-3.4.26/packets.txt, ADD_REQ", "V4, pgpool-4.3.5/peer.txt, AddNode"})
    void connectionOfTheOwnProtocolIsLeftAlone(Protocol own, String file, String kind)
            throws IOException {
        byte[] packet = captured(file, kind);

        ByteBuf passed = receive(own, packet).readInbound();

        assertThat(passed).isEqualTo(Unpooled.wrappedBuffer(packet));
        assertThat(notices).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "V4, pgpool-3.4.26/heartbeat.txt, wd-secret-34",
        "V3, pgpool-4.3.5/heartbeat.txt, wd-secret-43"
    })
    void heartbeatOfTheOtherProtocolIsNotBlamedOnTheKey(Protocol own, String file, String key)
            throws IOException {
        assertThat(mismatch(own, key).explains(SOURCE, captured(file, "Heartbeat"))).isTrue();
        assertThat(notices).singleElement().asString().doesNotContain("wd_authkey");
    }

    @Test
    void heartbeatWithAWrongKeyIsNotBlamedOnTheProtocol() throws IOException {
        byte[] heartbeat = captured("pgpool-4.3.5/heartbeat.txt", "Heartbeat");

        assertThat(mismatch(Protocol.V4, "another key").explains(SOURCE, heartbeat)).isFalse();
        assertThat(notices).isEmpty();
    }

    private EmbeddedChannel receive(Protocol own, byte[] packet) {
        EmbeddedChannel channel =
                new EmbeddedChannel() {
                    @Override
                    protected SocketAddress remoteAddress0() {
                        return new InetSocketAddress(SOURCE, 9000);
                    }
                };
        mismatch(own, "key").watch(channel.pipeline());
        channel.writeInbound(Unpooled.wrappedBuffer(packet));
        return channel;
    }

    private ProtocolMismatch mismatch(Protocol own, String key) {
        return new ProtocolMismatch(
                own,
                new PeerAuthentication(WatchdogKey.of(key), AuthMethod.HMAC_SHA256),
                (code, _, text) -> notices.add(code + " " + text));
    }

    /// The bytes of the first vector in the file whose description has this word.
    private static byte[] captured(String file, String word) throws IOException {
        for (String vector : Files.readString(VECTORS.resolve(file)).split("\n\n", -1)) {
            if (vector.contains(word)) {
                return HexFormat.of()
                        .parseHex(
                                vector.lines()
                                        .filter(line -> line.startsWith("hex "))
                                        .map(line -> line.substring("hex ".length()))
                                        .collect(Collectors.joining()));
            }
        }
        throw new AssertionError(file + " has no " + word);
    }
}
