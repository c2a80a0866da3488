package org.pgwatchdog.daemon.roles;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.replication.Order;
import org.pgwatchdog.replication.Reply;
import org.pgwatchdog.replication.fitness.FindingKind;
import org.pgwatchdog.replication.rules.Details;
import org.pgwatchdog.replication.rules.LogicalSlots;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.replication.rules.WalHistory;

/// Backend 0 is the primary, and the leader prefers backend 2.
class AutomaticSwitchoverTest {
    private final List<Integer> promoted = new ArrayList<>();
    private Optional<FindingKind> cause = Optional.of(FindingKind.PRIMARY_ADDRESS_BLOCKED);
    private List<LogicalSlots.Slot> slots = List.of();
    private Set<Integer> unsafe = Set.of();
    private Runnable duringCheckpoint = () -> {};

    @Test
    void theLeaderChoosesAmongTheTargetsAndCanRefuseEach() {
        assertThat(run(1, 2)).isEmpty();
        assertThat(run(1)).isEmpty();
        unsafe = Set.of(2);
        assertThat(run(1, 2)).isEmpty();
        assertThat(run(2)).contains("not safe");
        assertThat(promoted).containsExactly(2, 1, 1);
    }

    @Test
    void aProblemThatEndsDuringThePreparationEndsNoSession() {
        duringCheckpoint = () -> cause = Optional.empty();
        assertThat(run(1, 2)).isEmpty();
        assertThat(promoted).isEmpty();
    }

    @Test
    void logicalSlotsAreGivenUpOnlyIfTheHostEnds() {
        slots = List.of(new LogicalSlots.Slot("feed", true, false, false));
        assertThat(run(1, 2)).get().asString().contains("logical replication slots");
        cause = Optional.of(FindingKind.HOST_ENDING);
        assertThat(run(1, 2)).isEmpty();
        assertThat(promoted).containsExactly(2);
    }

    private Optional<String> run(Integer... targets) {
        return new AutomaticSwitchover(
                        this::answer, () -> cause.map(kind -> kind.onHost("cause", "")), _ -> {})
                .run(0, List.of(targets));
    }

    private Reply answer(Order request) {
        int successor = request.other() < 0 ? 2 : request.other();
        if (request.kind() == Order.Kind.CHECKPOINT) {
            duringCheckpoint.run();
        } else if (request.kind() == Order.Kind.SWITCH_OVER) {
            promoted.add(successor);
        } else if (request.forced() && unsafe.contains(successor)) {
            return Reply.failed(-1, "not safe");
        }
        Report primary =
                Report.of(0, Report.State.PRIMARY)
                        .with(new Details(List.of(), -1, List.of(), Map.of(), List.of(), slots));
        return new Reply(
                Trouble.NONE,
                "",
                Report.of(successor, Report.State.STANDBY),
                WalHistory.NONE,
                0,
                false,
                new Reply.LastPrimary(primary, 0));
    }
}
