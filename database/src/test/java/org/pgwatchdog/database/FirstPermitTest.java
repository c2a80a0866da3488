package org.pgwatchdog.database;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.database.fence.PermitFile;
import org.pgwatchdog.database.fence.ServerList;

/// How long a primary may run after a reboot before its first permit.
class FirstPermitTest {
    private static final long NOW = 1_000_000;
    private static final PermitFile.Last BEFORE_THE_BOOT = new PermitFile.Last(true, 0);

    @Test
    void aFormerStandbyHasAGracePeriodOnlyWithoutManagedReplication(
            @TempDir Path state, @TempDir Path data) throws IOException {
        ServerList list = ServerList.open(state);
        StandbyStart.setManaged(state, true);
        assertThat(PrimaryFence.firstEnd(BEFORE_THE_BOOT, list, NOW))
                .as("a server that was never seen")
                .isGreaterThan(NOW);

        list.add(new DataDirectory(data), ServerList.Last.STANDBY);
        assertThat(PrimaryFence.firstEnd(BEFORE_THE_BOOT, list, NOW)).isLessThan(NOW);

        StandbyStart.setManaged(state, false);
        assertThat(PrimaryFence.firstEnd(BEFORE_THE_BOOT, list, NOW)).isGreaterThan(NOW);
    }
}
