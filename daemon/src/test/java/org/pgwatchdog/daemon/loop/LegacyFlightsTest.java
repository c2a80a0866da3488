package org.pgwatchdog.daemon.loop;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pgwatchdog.simulator.LegacySimulation;

/// [SimulatedFlightsTest] for the cores for Pgpool-II 3.3 and 3.4.
@Tag("slow")
class LegacyFlightsTest {
    @TempDir Path directory;

    @ParameterizedTest
    @CsvSource({
        "legacy, 1, 30",
        "legacy, 2, 300",
        "legacy, 3, 7",
        "legacy-harsh, 4, 20",
        "legacy-harsh, 5, 100",
        "legacy-harsh, 6, 1"
    })
    void whatIsKeptOfEveryLifeReplays(String profile, long seed, int kept) throws IOException {
        List<FlightRecorder<?, ?>> lives = new ArrayList<>();
        LegacySimulation.run(
                SimulatedFlightsTest.options(profile, seed),
                (config, origin, wall) ->
                        SimulatedFlightsTest.recorderIn(
                                lives, new FlightOrigin.Legacy(config, origin, wall), kept));
        SimulatedFlightsTest.assertAllReplay(lives, directory);
    }
}
