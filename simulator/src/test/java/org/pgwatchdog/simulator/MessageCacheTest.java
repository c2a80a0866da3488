package org.pgwatchdog.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.message.PeerMessage;
import org.pgwatchdog.wire.auth.PeerAuthentication;
import org.pgwatchdog.wire.peer.PeerMessageCodec;

/// What receivers get without reading must be what they would have read: of everything that nodes say to
/// each other in some runs, each process with a phrasebook of its own.
@Tag("slow")
final class MessageCacheTest {
    private final PeerMessageCodec codec = new PeerMessageCodec(PeerAuthentication.DISABLED);
    private final List<String> differences = new ArrayList<>();
    private int said;

    @ParameterizedTest
    @EnumSource(
            names = {
                "CALM",
                "FORGETFUL_VOTERS",
                "AMONG_NATIVES",
                "DATABASES_AND_LEADERS",
                "FENCED_PRIMARIES"
            })
    void receiversGetWhatTheCodecsWouldGiveThem(Profile profile) {
        SimulationOptions options =
                SimulationOptions.of(
                        31, OptionalInt.of(4), Optional.of(SilentRun.SHORT), Optional.of(profile));
        new Simulation(options)
                .watchedBy((_, _, _) -> {
                    MessageCache messageCache = new MessageCache(codec);
                    return step ->
                            step.effects()
                                    .orElseThrow()
                                    .forEach(effect -> hear(messageCache, effect));
                })
                .run();
        assertThat(differences).isEmpty();
        assertThat(said).isGreaterThan(500);
    }

    private void hear(MessageCache messageCache, Effect effect) {
        if (effect instanceof Effect.Send(_, int id, PeerMessage message)) {
            said++;
            SimPacket packet = messageCache.packet(id, message);
            byte[] bytes = PacketStream.write(codec.encode(id, message));
            PeerMessage read = codec.decode(new PacketStream().read(bytes).getFirst());
            if (!packet.heard().equals(read) || packet.length() != bytes.length) {
                differences.add(packet + " instead of " + read + ", " + bytes.length + " bytes");
            }
        }
    }
}
