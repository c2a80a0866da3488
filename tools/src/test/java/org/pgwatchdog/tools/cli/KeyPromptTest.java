package org.pgwatchdog.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class KeyPromptTest {
    @Test
    void inputThatStaysSilentIsAnError() throws IOException {
        try (var silent = new PipedOutputStream();
                var in = new PipedInputStream(silent)) {
            assertThatThrownBy(() -> KeyPrompt.readLine(in, Duration.ofMillis(50)))
                    .hasMessageContaining("no key has arrived on standard input");
        }
    }

    @Test
    void fileThatWasSavedOnWindowsHasTheSameKey() throws IOException {
        var in = new ByteArrayInputStream("\uFEFFa key\r\n".getBytes(StandardCharsets.UTF_8));

        assertThat(KeyPrompt.readLine(in, Duration.ofMinutes(1))).contains("a key");
        assertThat(KeyPrompt.readLine(in, Duration.ofMinutes(1))).isEmpty();
    }
}
