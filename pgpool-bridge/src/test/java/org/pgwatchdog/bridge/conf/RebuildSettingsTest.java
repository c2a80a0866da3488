package org.pgwatchdog.bridge.conf;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RebuildSettingsTest {
    @TempDir Path directory;

    @ParameterizedTest
    @CsvSource({"0, 0, 100", "32kB, 32768, 31kB", "1GB, 1073741824, 1025MB"})
    void rateMustBeOneThatPgBasebackupAccepts(String good, long bytes, String bad)
            throws IOException {
        String key = "replication_copy_max_rate = ";

        assertThat(ConfFiles.loaded(directory, key + good + "\n").copyMaxRate()).isEqualTo(bytes);
        assertThat(ConfFiles.problems(directory, key + bad + "\n"))
                .singleElement()
                .asString()
                .contains("32kB to 1GB");
    }
}
