package org.pgwatchdog.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.database.process.PrimaryRestart;

/// A real server that starts as slowly as the test writes its `pg_ident.conf`, which is a named pipe.
@Tag("slow")
class PrimaryRestartTest {
    private static final Duration STALL = Duration.ofSeconds(3);

    @Test
    void theStartFailsOnlyIfItStalls() throws Exception {
        try (SocketServers servers = new SocketServers()) {
            DataDirectory data = servers.data(0);
            servers.sh(
                    "pg_ctl -D d0 -w stop; rm d0/pg_ident.conf; mkfifo d0/pg_ident.conf; pg_ctl -D d0 -o '-p 5000' -W -l log0 start");
            var start =
                    new FutureTask<>(() -> {
                        PrimaryRestart.awaitStart(data, STALL);
                        return servers.sql(0, "SELECT pg_is_in_recovery()");
                    });
            try (OutputStream pipe = Files.newOutputStream(data.path().resolve("pg_ident.conf"))) {
                assertThatThrownBy(() -> PrimaryRestart.awaitStart(data, STALL))
                        .hasMessage("the start has made no progress for 3 s");

                new Thread(start).start();
                for (int i = 0; i < 50; i++) {
                    pipe.write("#\n".getBytes(StandardCharsets.UTF_8));
                    Thread.sleep(100);
                }
            }
            assertThat(start).succeedsWithin(Duration.ofMinutes(1)).isEqualTo("f");
        }
    }
}
