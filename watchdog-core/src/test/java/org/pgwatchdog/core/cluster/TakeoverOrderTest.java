package org.pgwatchdog.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeId;

final class TakeoverOrderTest {
    @Test
    void thePriorityComesFirstThenTheStart() {
        assertThat(order(at(0, 1, 5000), at(1, 1, 2000), at(2, 2, 9000))).containsExactly(2, 1, 0);
    }

    @Test
    void whoStartedInTheSameSecondGoesByIds() {
        assertThat(order(at(0, 1, 2999), at(1, 1, 2000), at(2, 1, 3000))).containsExactly(0, 1, 2);
    }

    @Test
    void aNodeMayHaveStartedBeforeThisOnesClock() {
        assertThat(order(at(0, 1, 10), at(1, 1, -60_000))).containsExactly(1, 0);
    }

    @Test
    void theOrderDoesNotDependOnWhoIsAskedFirst() {
        List<TakeoverOrder.Candidate> row =
                new ArrayList<>(List.of(at(2, 1, 0), at(1, 1, 900), at(0, 1, 1800)));
        for (int turn = 0; turn < 3; turn++) {
            Collections.rotate(row, 1);
            assertThat(TakeoverOrder.order(row))
                    .extracting(NodeId::value)
                    .as("pairs would make a ring of these")
                    .containsExactly(1, 2, 0);
        }
    }

    private static TakeoverOrder.Candidate at(int id, int priority, long startedMillis) {
        return new TakeoverOrder.Candidate(
                NodeId.of(id), priority, new MonotonicTime(startedMillis * 1_000_000));
    }

    private static List<Integer> order(TakeoverOrder.Candidate... candidates) {
        return TakeoverOrder.order(List.of(candidates)).stream().map(NodeId::value).toList();
    }
}
