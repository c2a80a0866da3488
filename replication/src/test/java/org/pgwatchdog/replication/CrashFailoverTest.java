package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.replication.rules.ClusterView;
import org.pgwatchdog.replication.rules.Details;
import org.pgwatchdog.replication.rules.Forecast;
import org.pgwatchdog.replication.rules.LogicalSlots;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Trouble;

/// Backend 0 is recovering, and backend 1 is its synchronous standby.
class CrashFailoverTest {
    private static final Duration EARLY = Duration.ofSeconds(2);

    private ClusterView view = new ClusterView(true, false, 0, Set.of(0, 1));
    private Forecast forecast = new Forecast(0, 1, 1 << 24, true, "", List.of());
    private Report primary = Report.of(0, Report.State.PRIMARY);
    private Report successor = standby(0);
    private boolean repeated;

    @Test
    void theTimeoutIsNotAwaitedIfThereIsTooMuchWalToMeetIt() {
        Duration half = Duration.ofMillis(500);
        assertThat(CrashFailover.exceeds(EARLY, EARLY, 0)).isTrue();
        assertThat(CrashFailover.exceeds(EARLY, half, 900_000_000)).isFalse();
        assertThat(CrashFailover.exceeds(EARLY, half, 1_100_000_000)).isTrue();
        assertThat(CrashFailover.exceeds(EARLY, Duration.ZERO, 1_100_000_000)).isFalse();
        assertThat(CrashFailover.exceeds(Duration.ofMinutes(5), half, 1_100_000_000)).isFalse();
    }

    @Test
    void unsentWalMattersOnlyWithoutSynchronousReplication() {
        assertThat(objection(EARLY)).isEmpty();
        forecast = new Forecast(0, 1, 0, false, "", List.of());
        assertThat(objection(EARLY)).isEmpty();
        forecast = new Forecast(0, 1, 8, false, "", List.of());
        assertWaitsFiveMinutes("commits that no standby has received");
    }

    @Test
    void aLogicalSlotCountsAsALoss() {
        var slot = new LogicalSlots.Slot("orders", true, false, false);
        primary =
                primary.with(
                        new Details(List.of(), -1, List.of(), Map.of(), List.of(), List.of(slot)));
        assertWaitsFiveMinutes("slot orders");
    }

    @Test
    void anUnreadyStandbyARecentFailoverOrAPauseDelaysTheFailover() {
        successor = successor.with(Details.NONE.with(Details.Flag.NOT_READY));
        assertWaitsFiveMinutes("readiness check");
        repeated = true;
        assertWaitsFiveMinutes("replaced recently");
        view = new ClusterView(true, true, 0, Set.of(0, 1));
        assertWaitsFiveMinutes("paused");
    }

    @Test
    void theRecoveryContinuesWhileNoStandbyIsReady() {
        Duration late = Duration.ofDays(1);
        successor = standby(1L << 30);
        assertThat(objection(late).orElseThrow()).contains("has not replayed");
        successor = standby(0).withoutSource(Report.Activity.ABSENT);
        assertThat(objection(late).orElseThrow()).contains("no longer follows");
        successor = standby(0);
        view = new ClusterView(true, false, 0, Set.of(0));
        assertThat(objection(late).orElseThrow()).contains("detached");
        forecast = forecast.blockedBy("no standby answers");
        assertThat(objection(late).orElseThrow()).contains("no standby answers");
    }

    @Test
    void theReplayOfTheConfirmingStandbyCountsToo() {
        forecast = new Forecast(0, 1, 0, true, "", List.of(), false, Duration.ofSeconds(8));
        assertThat(objection(EARLY).orElseThrow()).contains("would wait for WAL replay");
        assertThat(objection(Duration.ofSeconds(8))).isEmpty();
    }

    private void assertWaitsFiveMinutes(String reason) {
        assertThat(objection(Duration.ofSeconds(299)).orElseThrow()).contains(reason);
        assertThat(objection(Duration.ofSeconds(300))).isEmpty();
    }

    private Optional<String> objection(Duration elapsed) {
        return new CrashFailover(view, forecast, primary, successor, repeated).objection(elapsed);
    }

    private static Report standby(long backlog) {
        var receiver = new Report.Receiver(0, Report.Activity.ABSENT, "", true);
        return new Report(
                1,
                Report.State.STANDBY,
                "7",
                new WalPosition(1, 500 + backlog),
                new Report.Server(15, 500, receiver, "", List.of()),
                Trouble.NONE);
    }
}
