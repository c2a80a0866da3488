package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.replication.planned.Preparation;
import org.pgwatchdog.replication.rules.ClusterView;
import org.pgwatchdog.replication.rules.Evidence;
import org.pgwatchdog.replication.rules.HostFinding;
import org.pgwatchdog.replication.rules.HostFinding.Step;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.replication.rules.Trouble.Code;

/// A switchover of real servers, with given results of the readiness checks.
@Tag("slow")
final class SwitchoverTest {
    private record Given(Evidence last, Evidence recent, Evidence fresh)
            implements EvidenceSource {}

    @Test
    void aFailedCheckStopsAnOperatorButNotAHostThatShutsDown() throws Exception {
        try (Trio trio = new Trio("log_statement = 'all'").form()) {
            List<HostFinding> findings =
                    List.of(
                            HostFinding.fails(
                                    Step.FOLLOW,
                                    HostFinding.ANY,
                                    Code.LOGIN_REFUSED,
                                    "the login fails",
                                    "renew the password"),
                            HostFinding.fails(
                                    Step.PROMOTE,
                                    0,
                                    Code.DISK_FULL,
                                    "the disk is full",
                                    "free some space"));
            Evidence found =
                    new Evidence(
                            new ClusterView(true, false, 0, trio.attached),
                            List.of(new Evidence.Host(0, Set.of(0), true, findings, "")),
                            0,
                            1,
                            true);
            trio.evidence = Optional.of(new Given(Evidence.NONE, Evidence.NONE, found));
            assertThat(
                            trio.leader()
                                    .carryOut(Order.of(Order.Kind.SWITCH_OVER, -1))
                                    .failure()
                                    .toString())
                    .endsWith("is not safe: the login fails; renew the password");
            var byOperator =
                    new Preparation(trio.leader()::carryOut, _ -> {}, Preparation.UNHURRIED, false);
            assertThatThrownBy(() -> byOperator.prepare(Order.of(Order.Kind.LEAVE, -1)))
                    .hasMessageContaining("is not safe: the login fails");
            assertThat(trio.report(0).state()).isEqualTo(Report.State.PRIMARY);

            trio.evidence = Optional.of(new Given(found, found, found));
            List<String> prepared = new CopyOnWriteArrayList<>();
            trio.beforePromotion = id -> prepared.add(id + " " + trio.report(id).state());
            String checkpoints = trio.sh("grep -c ': CHECKPOINT' log0");
            assertThat(trio.leader().carryOut(Order.of(Order.Kind.LEAVE, -1)).failure())
                    .isEqualTo(Trouble.NONE);
            assertThat(trio.primary).isPositive();
            assertThat(trio.sh("grep -c ': CHECKPOINT' log0"))
                    .as("a checkpoint would crash a server with a full disk")
                    .isEqualTo(checkpoints);
            assertThat(prepared)
                    .as("the step that applies a missed configuration")
                    .startsWith(trio.primary + " STANDBY");
        }
    }

    @Test
    void thePreparationWaitsForTheSuccessorAndYieldsToAFailover() throws Exception {
        try (Trio trio = new Trio().form()) {
            String startup =
                    trio.sql(1, "SELECT pid FROM pg_stat_activity WHERE backend_type = 'startup'");
            List<String> lines = new CopyOnWriteArrayList<>();
            var preparation =
                    new Preparation(
                            trio.node(2)::carryOut, lines::add, Preparation.UNHURRIED, false);
            var prepared =
                    new FutureTask<>(
                            () -> preparation.prepare(Order.of(Order.Kind.SWITCH_OVER, -1, 1)));
            trio.sh("kill -STOP " + startup);
            try {
                trio.useUpLog(20);
                new Thread(prepared).start();
                trio.until("the wait for the replay", () -> !lines.isEmpty());
            } finally {
                trio.sh("kill -CONT " + startup);
            }
            Order request = prepared.get(2, TimeUnit.MINUTES);
            assertThat(lines)
                    .contains("waiting, because backend 1 has not caught up with the primary");
            trio.sql(0, "INSERT INTO written VALUES (1)");
            trio.awaitRows("1");

            assertThat(trio.failOver(2).failure()).isEqualTo(Trouble.NONE);

            assertThat(trio.leader().carryOut(request).failure().cause())
                    .contains("backend 0 is no longer the primary");
            assertThat(trio.leader().carryOut(Order.of(Order.Kind.SWITCH_OVER, -1, 0)).text())
                    .as("to a server that is about to be attached")
                    .startsWith("backend 0 is the primary now");
        }
    }

    @Test
    void itBeginsAfterOtherEventsAndTheAnswerWaitsForTheLeadersPgpool() throws Exception {
        try (Trio trio = new Trio().form()) {
            trio.otherEvents.set(5);
            trio.poolBehind.set(5);
            List<Integer> eventsAtPromotion = new CopyOnWriteArrayList<>();
            trio.beforePromotion = _ -> eventsAtPromotion.add(trio.otherEvents.get());

            Reply reply = trio.leader().carryOut(Order.of(Order.Kind.SWITCH_OVER, -1, 1));

            assertThat(reply.text())
                    .startsWith("backend 1 is the primary now")
                    .doesNotContain("Pgpool-II");
            assertThat(eventsAtPromotion).containsOnly(0);
            assertThat(trio.poolBehind).hasValue(0);
        }
    }
}
