package org.pgwatchdog.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class HostNamesTest {
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final Duration SHORT = Duration.ofMillis(50);

    private final InetAddress first = address("192.0.2.1");
    private final InetAddress second = address("192.0.2.2");
    private volatile HostNames.Resolver resolver =
            host -> {
                throw new UnknownHostException(host);
            };
    private final HostNames names = new HostNames(host -> resolver.resolve(host));

    @Test
    void nameThatFailsKeepsItsLastAddressUntilItIsResolvedAgain() throws Exception {
        resolver = _ -> new InetAddress[] {first};
        assertThat(names.addresses("db", LONG)).containsExactly(first);
        resolver =
                host -> {
                    throw new UnknownHostException(host);
                };
        assertThat(names.addresses("db", LONG)).containsExactly(first);
        assertThat(names.addresses("db", LONG)).containsExactly(first);
        resolver = _ -> new InetAddress[] {second};
        await().until(() -> names.addresses("db", LONG).getFirst().equals(second));
    }

    @Test
    void nameServerThatHangsCostsLittleOnceAndThenNothing() throws Exception {
        resolver = _ -> new InetAddress[] {first};
        assertThat(names.addresses("db", LONG)).containsExactly(first);
        CountDownLatch answer = new CountDownLatch(1);
        AtomicInteger questions = new AtomicInteger();
        resolver =
                _ -> {
                    questions.incrementAndGet();
                    awaitQuietly(answer);
                    return new InetAddress[] {second};
                };
        long begin = System.nanoTime();
        for (int question = 0; question < 20; question++) {
            assertThat(names.addresses("db", LONG)).containsExactly(first);
        }
        assertThat(Duration.ofNanos(System.nanoTime() - begin)).isLessThan(Duration.ofSeconds(5));
        assertThat(questions).hasValue(1);
        answer.countDown();
        await().until(() -> names.addresses("db", LONG).getFirst().equals(second));
    }

    @Test
    void nameThatWasNeverResolvedIsUnknownInTime() {
        assertThatThrownBy(() -> names.addresses("db", LONG))
                .isInstanceOf(UnknownHostException.class)
                .hasMessageContaining("db");
        resolver =
                _ -> {
                    awaitQuietly(new CountDownLatch(1));
                    return new InetAddress[0];
                };
        assertThatThrownBy(() -> names.addresses("db", SHORT))
                .isInstanceOf(UnknownHostException.class)
                .hasMessageContaining("no answer from the name servers");
    }

    @Test
    void addressIsNotLookedUp() throws Exception {
        assertThat(names.addresses("192.0.2.1", SHORT)).containsExactly(first);
        assertThat(names.addresses("::1", SHORT)).hasSize(1);
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private static InetAddress address(String text) {
        try {
            return InetAddress.getByName(text);
        } catch (UnknownHostException e) {
            throw new IllegalStateException(e);
        }
    }
}
