package org.pgwatchdog.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeListenersTest {
    @TempDir Path directory;

    @Test
    void looksForAnotherWatchdogOnlyWhereASocketCouldBe() {
        assertThat(NodeListeners.remedy(directory.resolve("socket")))
                .contains("another pgwatchdog");
        // Nobody can write there, not even root.
        Path missing = directory.resolve("missing");
        assertThat(NodeListeners.remedy(missing.resolve("socket")))
                .contains("write access to " + missing)
                .doesNotContain("another pgwatchdog");
    }
}
