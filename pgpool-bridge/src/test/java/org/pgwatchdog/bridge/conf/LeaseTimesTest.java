package org.pgwatchdog.bridge.conf;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pgwatchdog.core.model.WatchdogConfig.Lease;

/// How long a silent leader may be silent, by what the file says.
final class LeaseTimesTest {
    @TempDir Path directory;

    @ParameterizedTest(name = "[{index}] {0}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    # written                                               | natives | pgwatchdogs
                    ''                                                      | 30      | 3
                    wd_heartbeat_deadtime = 60                              | 60      | 3
                    wd_heartbeat_deadtime = 2.5                             | 2.5     | 2.5
                    wd_lifecheck_method = 'query'                           | 30      | 3
                    leader_deadtime = 10s                                   | 30      | 10
                    timeout_factor = 4                                      | 30      | 12
                    'timeout_factor = 8;leader_deadtime = 10s'              | 30      | 30
                    leader_deadtime = 30s                                   | 30      | 30
                    vip_lease = 15s                                         | 30      | 30
                    'vip_lease = 15s;leader_deadtime = 6s'                  | 30      | 6
                    'vip_method = aws_eip;aws_eip_allocation_id = eipalloc-0a1b2c3d' | 30 | 6
                    """)
    void whatTheFileSays(String written, double natives, double pgwatchdogs) throws IOException {
        Lease times =
                ConfFiles.loaded(directory, written.replace(';', '\n') + "\n")
                        .cluster()
                        .lease()
                        .orElseThrow();

        assertThat(times.deadtime()).isEqualTo(seconds(natives));
        assertThat(times.shortest().deadtime()).isEqualTo(seconds(pgwatchdogs));
        assertThat(times.amongPgwatchdogs().flatMap(Lease::amongPgwatchdogs))
                .isEqualTo(Optional.empty());
    }

    private static Duration seconds(double number) {
        return Duration.ofMillis(Math.round(number * 1000));
    }
}
