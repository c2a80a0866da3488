package org.pgwatchdog.database;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.database.files.StartOverrides;

final class StandbyStartTest {
    @Test
    void recoveryTargetIsOverriddenEvenIfTheSettingsCannotBeRead() throws Exception {
        try (SocketServers servers = new SocketServers()) {
            servers.addStandby(1);
            servers.configure(
                    1, "recovery_target_time = '2000-01-01'", "recovery_target_action = promote");
            Path file = servers.data(1).path().resolve("postgresql.conf");
            String readable = Files.readString(file);
            servers.configure(1, "include = 'not-mounted-yet.conf'");

            new StartOverrides(servers.data(1)).add(StandbyStart.overrides(servers.data(1)));
            Files.writeString(file, readable);
            servers.start(1);

            assertThat(
                            servers.sql(
                                    1,
                                    "SELECT pg_is_in_recovery(), current_setting('recovery_target_time') = ''"))
                    .as("SAFETY: the standby has no recovery target")
                    .isEqualTo("t t");
        }
    }
}
