package org.pgwatchdog.daemon.legacy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.core.legacy.LegacyEvent;
import org.pgwatchdog.core.legacy.message.LegacyMessage;
import org.pgwatchdog.core.legacy.message.PacketKind;
import org.pgwatchdog.core.legacy.message.WallTime;
import org.pgwatchdog.wire.auth.AuthMethod;
import org.pgwatchdog.wire.auth.PeerAuthentication;
import org.pgwatchdog.wire.auth.WatchdogKey;
import org.pgwatchdog.wire.legacy.LegacyGeneration;
import org.pgwatchdog.wire.legacy.LegacyPacketCodec;

/// Requests of a built-in watchdog whose threads have overwritten each other's send time, and what they may cost.
class LegacyGateTest {
    private static final Instant NOW = Instant.ofEpochSecond(1_800_000_000);
    private static final LegacyMessage REQUEST = new LegacyMessage.Plain(PacketKind.END_RECOVERY);

    /// The offset of the microseconds of the send time.
    private static final int SENT_MICROS = 536;

    private final LegacyPacketCodec codec = codec("key");
    private final BlockingQueue<Runnable> loop = new LinkedBlockingQueue<>();
    private long nanos;
    private int searches;
    private final LegacyGate gate =
            new LegacyGate(
                    codec,
                    true,
                    new LegacySendTimes(InstantSource.fixed(NOW)),
                    new SignedTimeSearch(codec, loop::add, () -> nanos));

    @Test
    void correctRequestNeedsNoSearch() throws Exception {
        assertThat(judge(packet(codec, 7, 7))).isEqualTo(served(false));
        assertThat(searches).isZero();
    }

    @Test
    void requestFromABusyHostIsServedOnceWhateverTimeItShows() throws Exception {
        assertThat(judge(packet(codec, 7, 40_000))).isEqualTo(served(true));

        assertThat(reasonOf(judge(packet(codec, 7, 40_001)))).contains("already processed");
        assertThat(reasonOf(judge(packet(codec, 7, 7)))).contains("already processed");
    }

    @Test
    void successfulSearchesCostOnlyWhatTheyHaveUsed() throws Exception {
        for (int signed = 0; signed < 10; signed++) {
            assertThat(judge(packet(codec, signed, 1_000))).isEqualTo(served(true));
        }
    }

    @Test
    void forgedRequestsExhaustTheBudgetButDoNotKeepCorrectOnesOut() throws Exception {
        for (int forged = 0; forged < 100; forged++) {
            assertThat(reasonOf(judge(packet(codec("other"), forged, forged))))
                    .contains("does not match");
        }
        assertThat(searches).isEqualTo(SignedTimeSearch.BUDGET_MAX / SignedTimeSearch.SEARCH_MAX);
        assertThat(judge(packet(codec, 1, 1))).isEqualTo(served(false));
        assertThat(judge(packet(codec, 2, 100))).isEqualTo(served(true));
        assertThat(reasonOf(judge(packet(codec, 3, 5_000)))).contains("does not match");

        nanos += Duration.ofSeconds(1).toNanos();

        assertThat(judge(packet(codec, 3, 5_000))).isEqualTo(served(true));
    }

    private LegacyEvent judge(byte[] packet) throws InterruptedException {
        List<LegacyEvent> events = new ArrayList<>();
        gate.judge(1, packet, "192.0.2.1", events::add);
        if (events.isEmpty()) {
            searches++;
            Runnable result = loop.poll(1, TimeUnit.MINUTES);
            assertThat(result).as("the end of the search").isNotNull();
            result.run();
        }
        assertThat(events).hasSize(1);
        return events.getFirst();
    }

    private static byte[] packet(LegacyPacketCodec signer, int signedMicros, int shownMicros) {
        byte[] packet =
                signer.encodeRequest(REQUEST, new WallTime(NOW.getEpochSecond(), signedMicros));
        return ByteBuffer.wrap(packet).putInt(SENT_MICROS, shownMicros).array();
    }

    private static LegacyEvent served(boolean raced) {
        return new LegacyEvent.RequestReceived(1, REQUEST, raced);
    }

    private static String reasonOf(LegacyEvent event) {
        return ((LegacyEvent.RequestDistrusted) event).why();
    }

    private static LegacyPacketCodec codec(String key) {
        return new LegacyPacketCodec(
                LegacyGeneration.G2,
                new PeerAuthentication(WatchdogKey.of(key), AuthMethod.HMAC_SHA256));
    }
}
