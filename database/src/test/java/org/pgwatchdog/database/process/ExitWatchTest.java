package org.pgwatchdog.database.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class ExitWatchTest {
    @Test
    void tellsOfTheEndOfAProcessAndNotBefore() throws Exception {
        Process server = new ProcessBuilder("sleep", "600").start();
        try {
            CountDownLatch ended = new CountDownLatch(1);
            ExitWatch watch =
                    ExitWatch.start(
                            new Postmaster(server.pid(), ProcessStat.started(server.pid())),
                            () -> true,
                            ended::countDown);
            assertThat(ended.await(300, TimeUnit.MILLISECONDS)).isFalse();
            await().until(watch::isWaiting);

            server.destroyForcibly();

            assertThat(ended.await(20, TimeUnit.SECONDS)).isTrue();
            assertThat(watch.isWaiting()).isFalse();
        } finally {
            server.destroyForcibly();
        }
    }
}
