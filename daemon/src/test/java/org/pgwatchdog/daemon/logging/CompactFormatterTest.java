package org.pgwatchdog.daemon.logging;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.daemon.hosts.ClusterHosts;
import org.pgwatchdog.daemon.hosts.HostList;

class CompactFormatterTest {
    @Test
    void textIsOneLineWhateverTheMessageHolds() {
        LogRecord entry = entry(Level.WARNING, "first\nsecond\r\nthird");
        assertThat(new CompactFormatter(false, ZoneOffset.UTC).format(entry))
                .isEqualTo("2026-01-31 12:00:00.123 WARN  first second third\n");
    }

    @Test
    void nothingSteersTheTerminalOfAReader() {
        String name = "\u001b]0;owned\u0007 \u009b31m \u202etxt\tend";
        LogRecord entry = entry(Level.WARNING, name);
        entry.setThrown(new IllegalStateException(name));
        for (boolean json : new boolean[] {false, true}) {
            assertThat(new CompactFormatter(json, ZoneOffset.UTC).format(entry))
                    .contains("?]0;owned? ?31m ?txt end")
                    .doesNotContain("\u001b", "\u0007", "\u009b", "\u202e");
        }
    }

    @Test
    void jsonIsOneObjectALine() {
        LogRecord entry = entry(Level.SEVERE, "a \"quoted\"\nline");
        entry.setThrown(new IllegalStateException("why"));
        String line = new CompactFormatter(true, ZoneOffset.UTC).format(entry);
        assertThat(line).endsWith("}\n").containsOnlyOnce("\n");
        JsonObject json = JsonParser.parseString(line).getAsJsonObject();
        assertThat(json.get("level").getAsString()).isEqualTo("ERROR");
        assertThat(json.get("text").getAsString()).isEqualTo("a \"quoted\" line");
        assertThat(json.get("trace").getAsString()).contains("IllegalStateException: why");
    }

    @Test
    void aTextLineEndsWithTheHostsThatItMentions() {
        var formatter = new CompactFormatter(false, ZoneOffset.UTC);
        formatter.nameHosts(
                ClusterHosts.of(
                        List.of(new HostList.Entry(1, "pool2", 9000)),
                        List.of(
                                new HostList.Entry(0, "pg1", 5432),
                                new HostList.Entry(1, "pg2", 5432))));
        String message =
                "node 1 promotes backend 1, not backend 7 or 'backend 0'; backend 1 is ready";

        assertThat(formatter.format(entry(Level.INFO, message)))
                .endsWith(message + " [node 1 = pool2, backend 1 = pg2]\n");
    }

    private static LogRecord entry(Level level, String text) {
        LogRecord entry = new LogRecord(level, text);
        entry.setInstant(Instant.parse("2026-01-31T12:00:00.123Z"));
        entry.setLoggerName("watchdog");
        return entry;
    }
}
