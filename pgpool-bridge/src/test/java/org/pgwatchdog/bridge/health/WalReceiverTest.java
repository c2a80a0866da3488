package org.pgwatchdog.bridge.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class WalReceiverTest {
    private static final HealthCheckTimes TIMES =
            new HealthCheckTimes(
                    Duration.ZERO, Duration.ZERO, 0, Duration.ZERO, Duration.ofSeconds(1));

    @Test
    void primaryIsFoundUnderAnotherNameOfItsHost() {
        var receiver = new WalReceiver("streaming", "user=postgres host=127.0.0.1 port=5432");

        assertThat(receiver.reaches(backend("localhost", 5432))).isTrue();
        assertThat(receiver.reaches(backend("localhost", 5433))).isFalse();
        assertThat(receiver.reaches(backend("127.0.0.2", 5432))).isFalse();
    }

    /// A standby that finds a new primary by itself has all servers in `primary_conninfo`.
    @Test
    void oneOfSeveralServersIsFollowed() {
        var receiver =
                new WalReceiver(
                        "streaming",
                        "host=127.0.0.2,127.0.0.1 port=5432 target_session_attrs=read-write",
                        "127.0.0.1",
                        "5432");

        assertThat(receiver.reaches(backend("localhost", 5432))).isTrue();
        assertThat(receiver.reaches(backend("127.0.0.2", 5432))).isFalse();
    }

    @Test
    void standbyThatWaitsForItsPrimaryFollowsNobody() {
        var receiver = new WalReceiver("waiting", "host=127.0.0.1 port=5432");

        assertThat(receiver.reaches(backend("127.0.0.1", 5432))).isFalse();
    }

    private static BackendTarget backend(String host, int port) {
        return new BackendTarget(0, host, port, "", Login.NONE, TIMES);
    }
}
