package org.pgwatchdog.daemon.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BootUnitsTest {
    private static final String CLUSTER = "postgresql@15-main.service";
    private final Path root;

    BootUnitsTest(@TempDir Path root) {
        this.root = root;
    }

    private Path file(String directory, String name) throws IOException {
        return Files.createDirectories(root.resolve(directory)).resolve(name);
    }

    private void enable(String unit) throws IOException {
        Files.createSymbolicLink(
                file("etc/systemd/system/multi-user.target.wants", unit), root.resolve(unit));
    }

    private String remedy(String unit) {
        return new BootUnits(root).remedy(unit).orElse("");
    }

    @Test
    void aUnitStartsIfAnEnabledOneWantsItUnlessItIsMasked() throws IOException {
        Files.writeString(
                file("etc/systemd/system/pgwatchdog.service.d", "pool.conf"),
                "[Unit]\nWants=a.service pgpool.service\n");
        assertThat(remedy("pgpool.service")).isEqualTo("systemctl enable pgpool.service");
        enable("pgwatchdog.service");
        assertThat(remedy("pgpool.service")).isEmpty();
        Files.createSymbolicLink(
                file("etc/systemd/system", "pgpool.service"), Path.of("/dev/null"));
        assertThat(remedy("pgpool.service")).startsWith("systemctl unmask");
    }

    @Test
    void aDebianClusterDependsOnTheCommonUnitAndOnStartConf() throws IOException {
        assertThat(remedy(CLUSTER)).isNotEmpty();
        enable("postgresql.service");
        assertThat(remedy(CLUSTER)).isEmpty();
        Files.writeString(file("etc/postgresql/15/main", "start.conf"), "# auto\nmanual\n");
        assertThat(remedy(CLUSTER)).isNotEmpty();
    }
}
