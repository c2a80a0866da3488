package org.pgwatchdog.simulator.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.pgwatchdog.replication.RealServers;

/// The model of PostgreSQL and a real server get the same operations, and must show the same state after each of them.
@Tag("slow")
@Tag("real-time")
final class PostgresModelTest {
    private static final int LENGTH = 20;

    /// Longer than the pause between two connection attempts, so that an effect which the model lacks has time to appear.
    private static final Duration SETTLING = Duration.ofMillis(700);

    private static final Duration PATIENCE = Duration.ofSeconds(Long.getLong("patience", 60));

    private final List<Operation> done = new ArrayList<>();

    @Test
    void aRestartedStandbyHidesItsUnreplayedWalAndIsPromotedAtItsTarget() throws Exception {
        compare(
                "PAUSE 2, COMMIT 0, COMMIT 0, RESTART_WITH_TARGET 2, CRASH 0, PROMOTE 1, COMMIT 1, CRASH 1, RESUME 2");
    }

    @Test
    void aDivergedStandbyConfirmsCommitsUntilTheNextSegment() throws Exception {
        compare(
                "CUT_OFF 1, COMMIT 0, COMMIT 0, COMMIT 0, CRASH 0, PROMOTE 1, COMMIT 1, FOLLOW 2, CRASH 2, COMMIT 1, SWITCH_WAL 1, COMMIT 1, RESET_ALL 1, RELOAD 1");
    }

    @Test
    void aPromotionEndsAtDamagedWalAndReusesATimelineThatTheArchiveLacks() throws Exception {
        compare(
                "PAUSE 1, COMMIT 0, COMMIT 0, DAMAGE 1, BREAK_ARCHIVE 0, CRASH 0, RESUME 1, PROMOTE 1, CRASH 1, PROMOTE 2");
    }

    static LongStream seeds() {
        return Seeds.of("conformance", 1);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void randomOperationsHaveTheSameEffects(long seed) throws Exception {
        var model = new ModelServers(seed);
        compare(model, LENGTH, _ -> model.draw());
    }

    private void compare(String script) throws Exception {
        List<Operation> operations = Operation.parse(script);
        compare(new ModelServers(0), operations.size(), operations::get);
    }

    private void compare(ModelServers model, int length, IntFunction<Operation> operations)
            throws Exception {
        try (var real = new RealServers()) {
            real.prepare();
            awaitAgreement(model, real);
            for (int index = 0; index < length; index++) {
                Operation next = operations.apply(index);
                done.add(next);
                real.apply(next, model.nextCommitIndex(next.server()));
                model.apply(next);
                awaitAgreement(model, real);
            }
        }
    }

    private void awaitAgreement(ModelServers model, RealServers real) {
        await().pollInSameThread()
                .pollDelay(SETTLING)
                .pollInterval(Duration.ofMillis(130))
                .atMost(PATIENCE)
                .ignoreException(IOException.class)
                .untilAsserted(() ->
                        assertThat(real.describe())
                                .as("PostgreSQL after %s", done)
                                .isEqualTo(model.describe()));
    }
}
