package org.pgwatchdog.bridge.pcp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The client's patience: whatever a server does, a call ends in time.
@Tag("slow")
class PcpClientPatienceTest extends PcpClientScene {
    /// Long enough for a busy machine to reach the step at which the server stops answering.
    private static final Duration SHORT = Duration.ofMillis(2500);

    /// How much later than its limit a call may end on a busy machine.
    private static final Duration SLACK = Duration.ofSeconds(3);

    @Test
    void connectingCountsAgainstTheLimit() throws IOException {
        try (ServerSocket full = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            for (int count = 0; count < 4; count++) {
                SocketChannel filler = SocketChannel.open();
                filler.configureBlocking(false);
                filler.connect(new InetSocketAddress("127.0.0.1", full.getLocalPort()));
                open.add(filler);
            }
            timesOut(
                    client(full.getLocalPort(), SHORT)::nodeCount,
                    "connecting to 127.0.0.1:" + full.getLocalPort());
        }
    }

    @Test
    void silenceIsGivenUp() throws IOException {
        ScriptedPgpool mute = start(ScriptedPgpool.playingFromTheStart(session -> {}));
        timesOut(
                client(mute, SHORT)::nodeCount,
                "waiting for the login from 127.0.0.1:" + mute.port());

        ScriptedPgpool thinking = start(ScriptedPgpool.playing(session -> session.hear()));
        PcpClient hurried = client(thinking, SHORT);
        timesOut(
                () -> hurried.detach(1, true),
                "waiting for the graceful detachment of backend 1 from 127.0.0.1:"
                        + thinking.port());
        await().untilAsserted(() -> assertThat(thinking.heard()).isEqualTo("MRd."));
    }

    @Test
    void dripsDoNotProlongTheLimit() throws IOException {
        CountDownLatch never = new CountDownLatch(1);
        ScriptedPgpool dripping =
                start(
                        ScriptedPgpool.playing(session -> {
                            session.hear();
                            for (byte one : ScriptedPgpool.frame('i', NODE.repeat(40))) {
                                session.send(one);
                                pause(never, 20);
                            }
                        }));
        PcpClient client = client(dripping, SHORT);

        timesOut(() -> client.node(1), "waiting for the state of backend 1");
    }

    @Test
    void endlessNoticesDoNotProlongTheLimitOrFillTheMemory() throws IOException {
        ScriptedPgpool chatty =
                start(
                        ScriptedPgpool.playing(session -> {
                            session.hear();
                            for (int count = 0; count < 300; count++) {
                                session.send('N', "SNOTICE\0Mwait\0\0");
                            }
                        }));

        assertThat(client(chatty, LONG).nodeCount().line()).contains("more than 256 PCP notices");
    }

    @Test
    void interruptedCallerGetsItsThreadBack() throws Exception {
        ScriptedPgpool mute = start(ScriptedPgpool.playing(session -> session.hear()));
        PcpClient client = client(mute, LONG);
        AtomicReference<String> result = new AtomicReference<>("");
        Thread caller =
                Thread.ofVirtual()
                        .start(() ->
                                result.set(
                                        client.nodeCount().line()
                                                + Thread.currentThread().isInterrupted()));
        await().until(() -> mute.heard().equals("MRL"));

        caller.interrupt();

        assertThat(caller.join(SLACK)).isTrue();
        assertThat(result.get())
                .startsWith("interrupted while waiting for the node")
                .endsWith("true");
    }

    private interface Call {
        PcpOutcome<?> run();
    }

    private static void timesOut(Call call, String what) {
        long start = System.nanoTime();
        PcpOutcome<?> outcome = call.run();
        Duration took = Duration.ofNanos(System.nanoTime() - start);
        assertThat(outcome).isInstanceOf(PcpOutcome.TimedOut.class);
        assertThat(outcome.line()).startsWith("timed out after 2500 ms: " + what);
        assertThat(took).isBetween(SHORT, SHORT.plus(SLACK));
    }

    /// Paces a drip; the latch is never released.
    private static void pause(CountDownLatch never, int millis) {
        try {
            assertThat(never.await(millis, java.util.concurrent.TimeUnit.MILLISECONDS)).isFalse();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
