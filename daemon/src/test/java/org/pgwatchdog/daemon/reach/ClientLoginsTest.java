package org.pgwatchdog.daemon.reach;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.daemon.status.ClientService;
import org.pgwatchdog.daemon.status.ClientService.State;

class ClientLoginsTest {
    private final AtomicLong now = new AtomicLong();
    private final ClientLogins logins = new ClientLogins(now::get);

    @Test
    void aLoginThatHangsIsSharedAndBlocksNoStatus() {
        var outcome = new CompletableFuture<ClientService>();
        var attempts = new AtomicInteger();
        Supplier<ClientService> login =
                () -> {
                    attempts.incrementAndGet();
                    return outcome.join();
                };

        assertThat(logins.request(login).get().state()).isEqualTo(State.UNKNOWN);
        assertThat(logins.request(login).get().pending()).isTrue();
        outcome.complete(ClientService.notServed("timeout"));
        await().until(() -> logins.request(login).get().equals(outcome.join()));
        assertThat(attempts).hasValue(1);
    }

    @Test
    void anOutageStaysVisibleWhileTheNextLoginHangs() {
        ClientService outage = ClientService.notServed("timeout");
        await().until(() -> logins.request(() -> outage).get().equals(outage));
        var next = new CompletableFuture<ClientService>();

        now.addAndGet(ClientLogins.FRESH.toNanos());
        assertThat(logins.request(next::join).get()).isEqualTo(outage.asPending());
        now.addAndGet(ClientLogins.STALE.toNanos());
        assertThat(logins.request(next::join).get().state()).isEqualTo(State.UNKNOWN);
        next.complete(outage);
    }
}
