package org.pgwatchdog.bridge.pool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.bridge.engine.PoolChange;
import org.pgwatchdog.bridge.engine.PoolView;

/// Each query is several lines in pgpool's log, so one that nothing has happened to is seldom asked.
@Tag("slow")
final class PoolWatchTest {
    private static final PoolView.Backend PRIMARY = new PoolView.Backend(true, true, true);
    private static final PoolView.Backend LOST = new PoolView.Backend(true, false, true);

    private final AtomicInteger looks = new AtomicInteger();
    private volatile PoolView view = new PoolView(List.of(PRIMARY), "pid 1");
    private volatile String sign = "1";

    @Test
    void poolThatStaysAsItIsIsAskedSeldomAndAtOnceWhenItsStatusChanges() {
        try (PoolWatch watch =
                new PoolWatch(
                        new Pool(), _ -> {}, Duration.ofSeconds(1), BridgeLimits.SIGN_INTERVAL)) {
            watch.start();
            await().atMost(BridgeLimits.LOOK_WITH_SIGN.multipliedBy(3))
                    .until(() -> looks.get() == 2);
            await().during(BridgeLimits.LOOK_WITH_SIGN.multipliedBy(2))
                    .atMost(BridgeLimits.LOOK_WHEN_CALM)
                    .until(() -> looks.get() == 2);

            view = new PoolView(List.of(LOST), "pid 1");
            sign = "2";
            await().atMost(BridgeLimits.LOOK_WITH_SIGN).until(() -> looks.get() > 3);
            await().pollDelay(BridgeLimits.ALERT).until(() -> true);
            int alert = looks.get();
            await().atMost(BridgeLimits.LOOK_WITH_SIGN.multipliedBy(4))
                    .until(() -> looks.get() >= alert + 2);
        }
        assertThat(looks).hasPositiveValue();
    }

    @Test
    void poolThatSignalsEveryChangeIsNotAskedAgainOnceItIsCalm() {
        view = new PoolView(List.of(PRIMARY, new PoolView.Backend(true, true, false)), "pid 1");
        try (PoolWatch watch =
                new PoolWatch(
                        new Pool(), _ -> {}, Duration.ofSeconds(1), BridgeLimits.SIGN_INTERVAL)) {
            watch.start();
            await().until(() -> looks.get() == 1);

            sign = "2";

            // One query when the sign changes, and one at the end of the alert.
            await().atMost(BridgeLimits.LOOK_WHEN_CALM).until(() -> looks.get() == 3);
            await().during(BridgeLimits.ALERT).until(() -> looks.get() == 3);
        }
        assertThat(looks).hasValue(3);
    }

    private final class Pool implements PoolAccess {
        @Override
        public Look look() {
            looks.incrementAndGet();
            return new Look.Seen(view);
        }

        @Override
        public Optional<String> sign() {
            return Optional.of(sign);
        }

        @Override
        public boolean signShowsAllChanges() {
            return true;
        }

        @Override
        public Verdict change(PoolChange change) {
            throw new UnsupportedOperationException();
        }
    }
}
