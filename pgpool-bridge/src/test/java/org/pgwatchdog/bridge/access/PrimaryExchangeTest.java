package org.pgwatchdog.bridge.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.bridge.conf.Endpoint;
import org.pgwatchdog.bridge.engine.PoolChange;

final class PrimaryExchangeTest {
    @Test
    void suspendedPrimaryIsDetachedFirstAndAStoppedOneLast() throws IOException {
        List<Endpoint> backends;
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            backends = List.of(new Endpoint("127.0.0.1", silent.getLocalPort()));

            assertThat(PrimaryExchange.steps(backends, 0, 1))
                    .containsExactly(new PoolChange.Detach(0), new PoolChange.Attach(1));
        }

        assertThat(PrimaryExchange.steps(backends, 0, 1))
                .containsExactly(new PoolChange.Attach(1), new PoolChange.Detach(0));
    }
}
