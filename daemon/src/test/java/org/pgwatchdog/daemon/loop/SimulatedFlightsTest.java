package org.pgwatchdog.daemon.loop;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pgwatchdog.core.RecordedStep;
import org.pgwatchdog.simulator.Profile;
import org.pgwatchdog.simulator.Simulation;
import org.pgwatchdog.simulator.SimulationOptions;

/// Dumps of simulated nodes in all kinds of trouble, most of whose steps are forgotten, replay from their
/// checkpoints: whatever state a core is in, it can be written down and gone on from.
@Tag("slow")
class SimulatedFlightsTest {
    @TempDir Path directory;

    @ParameterizedTest
    @CsvSource({
        "leases, 1, 30",
        "leases, 2, 300",
        "takeovers, 3, 50",
        "forgetful-voters, 4, 20",
        "among-natives, 5, 100",
        "databases, 6, 40",
        "databases-and-leaders, 7, 10",
        "pauses, 8, 25"
    })
    void whatIsKeptOfEveryLifeReplays(String profile, long seed, int kept) throws IOException {
        List<FlightRecorder<?, ?>> lives = new ArrayList<>();
        new Simulation(options(profile, seed))
                .watchedBy((config, firstCommandId, memory) -> {
                    FlightOrigin.Modern origin =
                            new FlightOrigin.Modern(config, firstCommandId, memory);
                    return recorderIn(lives, origin, kept);
                })
                .run();
        assertAllReplay(lives, directory);
    }

    static SimulationOptions options(String profile, long seed) {
        SimulationOptions options =
                SimulationOptions.of(
                        seed,
                        OptionalInt.of(3),
                        Optional.of(SimulationOptions.hours(new BigDecimal("0.01"))),
                        Profile.fromLabel(profile));
        assertThat(options.profile().label()).isEqualTo(profile);
        return options;
    }

    static <E, F> Consumer<RecordedStep<E, F>> recorderIn(
            List<FlightRecorder<?, ?>> lives, FlightOrigin<E, F> origin, int kept) {
        FlightRecorder<E, F> recorder = new FlightRecorder<>(origin, kept);
        lives.add(recorder);
        return step ->
                recorder.complete(
                        new CoreLoop.Step<>(
                                step.now(), step.event(), step.effects().orElseThrow()));
    }

    static void assertAllReplay(List<FlightRecorder<?, ?>> lives, Path directory)
            throws IOException {
        int withCheckpoint = 0;
        for (FlightRecorder<?, ?> life : lives) {
            Path file = directory.resolve("life-" + lives.indexOf(life));
            life.dump(file, new JsonObject());
            assertThat(FlightFile.read(file).replay()).isInstanceOf(Replay.Same.class);
            withCheckpoint += life.forgotten() > 0 ? 1 : 0;
        }
        assertThat(withCheckpoint).isPositive();
    }
}
