package org.pgwatchdog.database.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.database.DataDirectory;

class AutoConfTest {
    @Test
    void readsTheFormsThatPostgresqlAccepts() {
        var auto =
                new AutoConf(
                        List.of(
                                "# a = 1",
                                "Work_Mem 4MB # b",
                                "a.b='x'",
                                " a.b = 'it''s #1'\r",
                                "c = ''"));

        assertThat(auto.with("d", Optional.of("ü\\'")).values())
                .isEqualTo(Map.of("work_mem", "4MB", "a.b", "it's #1", "c", "", "d", "ü\\'"));
        assertThat(auto.with("work_mem", Optional.empty()).with("a", Optional.empty()).values())
                .containsOnlyKeys("a.b", "c");
    }

    @Test
    void temporaryLinesKeepTheirPrecedence(@TempDir Path directory) throws IOException {
        Path file =
                Files.writeString(directory.resolve(HostFiles.AUTO), "max_connections = '50'\n");
        var overrides = new StartOverrides(new DataDirectory(directory));
        overrides.add(List.of("max_connections = '200'", StartOverrides.NO_ARCHIVE));

        overrides.changePermanentLines(auto -> auto.with("max_connections", Optional.of("60")));

        assertThat(file)
                .hasContent(
                        "max_connections = '60'\nmax_connections = '200'\nrestore_command = ''");
        assertThat(overrides.permanentLines().values()).isEqualTo(Map.of("max_connections", "60"));
    }
}
