package org.pgwatchdog.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.core.legacy.LegacyConfig;
import org.pgwatchdog.core.legacy.message.MemberIdentity;
import org.pgwatchdog.core.legacy.message.WallTime;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.daemon.loop.FlightOrigin;
import org.pgwatchdog.daemon.loop.FlightRecorder;

/// `pgwatchdog simulate --replay` with a dump of a core for Pgpool-II 3.3 and 3.4.
class LegacyReplayTest {
    @TempDir Path directory;

    @Test
    void isReplayedInItsOwnWords() throws IOException {
        Path file = directory.resolve("dump");
        new FlightRecorder<>(origin()).dump(file, new JsonObject());
        Files.writeString(
                file,
                "{\"now\":1,\"event\":{\"is\":\"Shared\",\"event\":{\"is\":\"Started\"}},"
                        + "\"effects\":[{\"is\":\"ProbeVip\",\"ticket\":77}]}\n",
                StandardOpenOption.APPEND);
        StringWriter out = new StringWriter();
        int status =
                Commands.commandLine()
                        .setOut(new PrintWriter(out, true))
                        .execute("simulate", "--replay", file.toString());
        assertThat(status).isEqualTo(1);
        assertThat(out.toString())
                .contains("the first difference is effect 1 of step 1 (" + file + ":2)")
                .contains("recorded: ProbeVip[ticket=77]")
                .contains("replayed: Shared[");
    }

    private static FlightOrigin.Legacy origin() {
        Duration deadtime = Duration.ofSeconds(30);
        return new FlightOrigin.Legacy(
                new LegacyConfig(
                        new MemberIdentity("pool1", 9999, 9000),
                        List.of(new MemberIdentity("pool2", 9999, 9000)),
                        "192.0.2.10",
                        true,
                        false,
                        new LegacyConfig.Timing(
                                deadtime,
                                Duration.ofSeconds(10),
                                LegacyConfig.Timing.leaseFor(deadtime),
                                Duration.ofSeconds(10),
                                Duration.ofSeconds(90))),
                MonotonicTime.ZERO,
                new WallTime(1_700_000_000, 0));
    }
}
