package org.pgwatchdog.daemon.pool;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PoolDefectsTest {
    @ParameterizedTest
    @CsvSource({
        "46, 1, 0, true",
        "46, 1, 22, true",
        "46, 1, 23, false",
        "46, 1, 45, false",
        "46, 40, 6, false",
        "0, 1, 0, false"
    })
    void aPoolWithManySessionsOrHiddenProcessesIsLeftAlone(
            int processes, int reserved, int sessions, boolean idle) {
        List<Boolean> occupancy =
                IntStream.range(0, processes).mapToObj(number -> number < sessions).toList();

        assertThat(PoolDefects.isMostlyIdle(occupancy, reserved)).isEqualTo(idle);
    }
}
