package org.pgwatchdog.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.daemon.status.EventHistory;
import org.pgwatchdog.daemon.status.HistoryEntry;
import org.pgwatchdog.daemon.status.NoticeLog;

@Tag("slow")
final class RetryingListenerTest {
    private final EventHistory history = new EventHistory(InstantSource.system());
    private final AtomicBoolean taken = new AtomicBoolean(true);
    private final AtomicInteger opened = new AtomicInteger();

    private final RetryingListener port =
            new RetryingListener(
                    "its status page",
                    () -> {
                        if (taken.get()) {
                            throw new IOException("cannot listen on 127.0.0.1:9900");
                        }
                        opened.incrementAndGet();
                    },
                    new NoticeLog(history));

    @Test
    void aPortThatIsTakenIsOpenedOnceItIsFree() {
        port.open();
        assertThat(history.entries().stream().map(HistoryEntry::text))
                .containsExactly(
                        "this node runs without its status page until the port is free: cannot listen"
                                + " on 127.0.0.1:9900");
        taken.set(false);
        await().atMost(RetryingListener.PAUSE.plusSeconds(20)).until(() -> opened.get() == 1);
        await().until(() -> history.entries().size() == 2);
    }

    @Test
    void nothingIsOpenedAfterTheEnd() {
        port.open();
        port.close();
        taken.set(false);
        await().during(RetryingListener.PAUSE.plus(Duration.ofSeconds(1)))
                .atMost(RetryingListener.PAUSE.plusSeconds(5))
                .until(() -> opened.get() == 0);
    }
}
