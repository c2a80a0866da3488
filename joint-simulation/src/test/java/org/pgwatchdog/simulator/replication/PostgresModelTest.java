package org.pgwatchdog.simulator.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.pgwatchdog.replication.CondaPostgres;
import org.pgwatchdog.replication.RealServers;

/// The model of PostgreSQL and a real server get the same operations, and must show the same state after each of them.
@Tag("slow")
@Tag("ci")
@Tag("real-time")
final class PostgresModelTest {
    private static final int LENGTH = 20;

    /// Longer than the pause between two connection attempts, so that an effect which the model lacks has time to appear.
    private static final Duration SETTLING = Duration.ofMillis(700);

    private static final Duration PATIENCE = Duration.ofSeconds(Long.getLong("patience", 60));

    private static final List<Path> INSTALLATIONS = new ArrayList<>();

    private final List<Operation> done = new ArrayList<>();

    /// `-Dconformance.release=N` adds that major version from conda-forge.
    @BeforeAll
    static void install(@TempDir Path directory) throws Exception {
        INSTALLATIONS.clear();
        INSTALLATIONS.add(RealServers.installedPrograms());
        Integer release = Integer.getInteger("conformance.release");
        if (release != null) {
            INSTALLATIONS.add(CondaPostgres.install(directory, release.toString()));
        }
    }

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

    @Test
    void aStandbyThatHasWrittenNoPagesStartsBeyondTheSwitchPointOfAnArchivedTimeline()
            throws Exception {
        compare("CUT_OFF 2, COMMIT 0, CRASH 0, PROMOTE 2, RESTART 1");
    }

    @Test
    void aStandbyWithASplitRecordWaitsForTheNextSegmentAndThenPanics() throws Exception {
        compare("CRASH_WITHIN_RECORD 0, PROMOTE 1, FOLLOW 2, COMMIT 1, WRITE_NEXT_SEGMENT 1");
    }

    @Test
    @Tag("night")
    void aStandbyFollowsWhenItsSplitRecordHasBeenRemoved() throws Exception {
        compare(
                "CRASH_WITHIN_RECORD 0, PROMOTE 1, COMMIT 1, WRITE_NEXT_SEGMENT 1, TRUNCATE 2, FOLLOW 2, HOLD 2, COMMIT 1");
    }

    /// `RESET_ALL` removes the check from the `restore_command` of server 1.
    @Test
    void anUnfinishedSegmentReplacesACommitUnlessItIsChecked() throws Exception {
        compare(
                "RESET_ALL 1, ARCHIVE 0, COMMIT 0, CRASH 1, CRASH 0, START 1, RESTART 2, PROMOTE 2");
    }

    @Test
    void aLateSegmentLeadsAStandbyBeyondTheSwitchPointUnlessItsArchiveIsSuspended()
            throws Exception {
        compare(
                "CUT_OFF 1, CUT_OFF 2, COMMIT 0, SWITCH_WAL 0, CRASH 0, PROMOTE 1, SUSPEND_ARCHIVE 2, ARCHIVE 0, RESET_ALL 2, RELOAD 2");
    }

    @Test
    void aStandbyThatStartsDuringSubtransactionsConfirmsCommitsButAcceptsNoConnections()
            throws Exception {
        compare(
                "OPEN_SUBTRANSACTIONS 0, CRASH 1, CRASH 2, START 2, COMMIT 0, END_SUBTRANSACTIONS 0");
    }

    static LongStream seeds() {
        return Seeds.of("conformance", 1);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void randomOperationsHaveTheSameEffects(long seed) throws Exception {
        for (Path programs : INSTALLATIONS) {
            var model = new ModelServers(seed);
            compare(
                    programs,
                    model,
                    Stream.generate(model::draw)
                            .limit(LENGTH)
                            .takeWhile(Optional::isPresent)
                            .map(Optional::orElseThrow)
                            .iterator());
        }
    }

    private void compare(String script) throws Exception {
        List<Operation> operations = Operation.parse(script);
        for (Path programs : INSTALLATIONS) {
            compare(programs, new ModelServers(0), operations.iterator());
        }
    }

    private void compare(Path programs, ModelServers model, Iterator<Operation> operations)
            throws Exception {
        done.clear();
        try (var real = new RealServers(programs)) {
            real.prepare();
            awaitAgreement(programs, model, real);
            while (operations.hasNext()) {
                Operation next = operations.next();
                done.add(next);
                real.apply(next, model.nextCommitIndex(next.server()));
                model.apply(next);
                awaitAgreement(programs, model, real);
            }
        }
    }

    private void awaitAgreement(Path programs, ModelServers model, RealServers real) {
        await().pollInSameThread()
                .pollDelay(SETTLING)
                .pollInterval(Duration.ofMillis(130))
                .atMost(PATIENCE)
                .ignoreException(IOException.class)
                .untilAsserted(() ->
                        assertThat(real.describe())
                                .as("%s after %s", programs, done)
                                .isEqualTo(model.describe()));
    }
}
