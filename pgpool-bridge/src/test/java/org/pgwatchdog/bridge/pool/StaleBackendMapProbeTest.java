package org.pgwatchdog.bridge.pool;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.bridge.engine.BridgeEvent;
import org.pgwatchdog.bridge.engine.PoolChange;
import org.pgwatchdog.bridge.engine.PoolView;

/// The pool is asked for a login only while its first backend is a standby.
final class StaleBackendMapProbeTest {
    private static final PoolView.Backend STANDBY = new PoolView.Backend(true, true, false);
    private static final PoolView.Backend PRIMARY = new PoolView.Backend(true, true, true);

    private final LinkedBlockingQueue<BridgeEvent> heard = new LinkedBlockingQueue<>();
    private final StaleBackendMapProbe watch =
            new StaleBackendMapProbe(new MixedUpPool(), heard::add);

    @Test
    void poolThatRefusesItsClientsIsReported() throws InterruptedException {
        watch.seen(new PoolView(List.of(STANDBY, PRIMARY), "pid 1"));

        assertThat(heard.poll(10, TimeUnit.SECONDS)).isEqualTo(new BridgeEvent.PoolMixedUp());
    }

    @Test
    void poolWhosePrimaryIsFirstIsNotAsked() throws InterruptedException {
        watch.seen(new PoolView(List.of(PRIMARY, STANDBY), "pid 1"));

        assertThat(heard.poll(200, TimeUnit.MILLISECONDS)).isNull();
    }

    private static final class MixedUpPool implements PoolAccess {
        @Override
        public boolean isMixedUp() {
            return true;
        }

        @Override
        public Look look() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Optional<String> sign() {
            return Optional.empty();
        }

        @Override
        public Verdict change(PoolChange change) {
            throw new UnsupportedOperationException();
        }
    }
}
