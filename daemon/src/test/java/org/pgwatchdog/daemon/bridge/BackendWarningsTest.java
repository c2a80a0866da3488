package org.pgwatchdog.daemon.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.bridge.engine.BackendRole;
import org.pgwatchdog.bridge.health.BackendSighting;
import org.pgwatchdog.bridge.health.ProbeOutcome;
import org.pgwatchdog.daemon.status.EventHistory;
import org.pgwatchdog.daemon.status.HistoryEntry;
import org.pgwatchdog.daemon.status.NoticeLog;

class BackendWarningsTest {
    private final EventHistory history = new EventHistory(InstantSource.system());
    private final AtomicLong nanos = new AtomicLong();
    private final BackendWarnings doubts = new BackendWarnings(new NoticeLog(history), nanos::get);

    @Test
    void aBackendThatHangsIsToldOnceAndThatItAnswersAgain() {
        var hangs = new ProbeOutcome.Failed("no login within 3000 ms", true);
        doubts.asked(sighting(BackendRole.UNKNOWN, Optional.of(hangs)));
        assertThat(texts()).isEmpty();

        doubts.asked(sighting(BackendRole.UNKNOWN, Optional.of(hangs)));
        doubts.asked(sighting(BackendRole.UNKNOWN, Optional.of(hangs)));
        doubts.asked(sighting(BackendRole.PRIMARY, Optional.empty()));

        assertThat(texts()).hasSize(2);
        assertThat(texts().getFirst()).startsWith("backend 0 does not answer: no login");
    }

    @Test
    void aStandbyThatReceivesNothingIsToldAfterAWhile() {
        doubts.replicating(2, false);
        nanos.addAndGet(BackendWarnings.LATE_PATIENCE.toNanos() - 1);
        doubts.replicating(2, false);
        assertThat(texts()).isEmpty();

        nanos.incrementAndGet();
        doubts.replicating(2, false);
        doubts.replicating(2, false);
        assertThat(texts()).hasSize(1);

        doubts.replicating(2, true);
        assertThat(texts().getLast()).isEqualTo("replication to backend 2 has resumed");
    }

    private static BackendSighting sighting(
            BackendRole role, Optional<ProbeOutcome.Failed> problem) {
        return new BackendSighting(
                0, role, 150000, OptionalLong.empty(), List.of(), Optional.empty(), problem);
    }

    private List<String> texts() {
        return history.entries().stream().map(HistoryEntry::text).toList();
    }
}
