package org.pgwatchdog.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConfigFilesTest {
    private static final Path POOLS = Path.of("/etc/pgpool2/pgpool.conf");
    private static final Path OWN = Path.of("/etc/pgwatchdog/pgwatchdog.conf");

    @Test
    void whoNamesOnlyTheFileOfThePoolIsToldOfTheOneThatOverridesIt() {
        List<Path> service = List.of(POOLS, OWN);
        assertThat(ConfigFiles.unread(List.of(POOLS), service)).contains(OWN);
        assertThat(
                        ConfigFiles.unread(
                                List.of(Path.of("/etc/pgpool2/../pgpool2/pgpool.conf")), service))
                .contains(OWN);
        assertThat(ConfigFiles.unread(List.of(), service)).isEmpty();
        assertThat(ConfigFiles.unread(service, service)).isEmpty();
        assertThat(ConfigFiles.unread(List.of(Path.of("/tmp/pgpool.conf")), service)).isEmpty();
        assertThat(ConfigFiles.unread(List.of(POOLS), List.of(POOLS))).isEmpty();
    }
}
