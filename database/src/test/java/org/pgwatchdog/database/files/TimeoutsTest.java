package org.pgwatchdog.database.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class TimeoutsTest {
    private static final Duration LIMIT = Duration.ofMillis(10);

    @Test
    void scanOutlastsItsLimitOnlyWhileItMakesProgress() throws IOException {
        AtomicLong files = new AtomicLong();
        Callable<Boolean> scan =
                () -> Timeouts.await(Duration.ofMinutes(1), () -> files.get() > 10);

        assertThatIOException().isThrownBy(() -> Timeouts.files("scan", LIMIT, () -> 1, scan));
        assertThat(Timeouts.files("scan", LIMIT, files::incrementAndGet, scan)).isTrue();
    }
}
