package org.pgwatchdog.daemon.loop;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pgwatchdog.core.RecordedStep;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.message.PeerMessage;

/// Dumps that the first release has written, with checkpoints, are opened and lived through. Where today's core decides
/// differently, the replay says so.
class EarlierFlightsTest {
    private static final Path FLIGHTS = Path.of("src", "test", "resources", "flights");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "version-1-leases-1",
                "version-1-pauses-1",
                "version-1-databases-and-leaders-3",
                "version-1-legacy-0"
            })
    void dumpsOfTheFirstReleaseAreLivedThrough(String name) throws IOException {
        FlightFile<?, ?> flight = FlightFile.read(FLIGHTS.resolve(name + ".jsonl"));
        assertThat(flight.about().get("forgotten").getAsLong()).isPositive();
        assertThat(flight.steps()).hasSizeGreaterThanOrEqualTo(10);
        assertThat(effectsOf(flight)).as("a core in the middle of its work").isPositive();
        assertThat(FlightFile.read(FLIGHTS.resolve(name + ".jsonl")).replay())
                .isInstanceOfAny(Replay.Same.class, Replay.Differs.class);
    }

    /// The checkpoint has the permits of a leader, some of whose fields now belong to another class.
    @Test
    void aLeaderOfRelease020GrantsTheSamePermits() throws IOException {
        assertThat(FlightFile.read(FLIGHTS.resolve("release-0.2.0-permits.jsonl")).replay())
                .isInstanceOf(Replay.Same.class);
    }

    /// It calls a notice "everything is let go", which is "everything is released" today.
    @Test
    void anotherWordingIsNoDifference() throws IOException {
        assertThat(FlightFile.read(FLIGHTS.resolve("version-1-legacy-0.jsonl")).replay())
                .isInstanceOf(Replay.Same.class);
    }

    /// Whole runs of three daemons on a machine that let them sleep for seconds, with several elections. After a sleep a
    /// node asks for the backends today. That gives all its later packets other ids, and changes nothing else.
    @ParameterizedTest
    @ValueSource(strings = {"level-3-without-age", "level-3-with-age"})
    void onlyWhatWasChangedOnPurposeDiffers(String name, @TempDir Path directory)
            throws IOException {
        Path file = directory.resolve(name);
        try (InputStream in =
                new GZIPInputStream(Files.newInputStream(FLIGHTS.resolve(name + ".jsonl.gz")))) {
            Files.copy(in, file);
        }

        Replay.Whole whole = FlightFile.read(file).replayWhole();

        assertThat(whole.end())
                .isInstanceOfSatisfying(
                        Replay.Same.class, end -> assertThat(end.steps()).isGreaterThan(300));
        assertThat(whole.differences())
                .isNotEmpty()
                .allMatch(one -> one.recorded().isEmpty() && asksForBackends(one.replayed()));
    }

    private static boolean asksForBackends(Optional<?> effect) {
        return effect.orElseThrow() instanceof Effect.Send(_, _, PeerMessage.GetBackendStatus _);
    }

    /// Lives through all steps, also after one that has other effects today.
    private static <E, F> long effectsOf(FlightFile<E, F> flight) {
        long effects = 0;
        for (RecordedStep<E, F> step : flight.steps()) {
            effects += flight.core().step(step.now(), step.event()).size();
        }
        return effects;
    }
}
