package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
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
            assertThat(trio.report(0).state()).isEqualTo(Report.State.PRIMARY);

            trio.evidence = Optional.of(new Given(found, found, found));
            String checkpoints = trio.sh("grep -c ': CHECKPOINT' log0");
            assertThat(trio.leader().carryOut(Order.of(Order.Kind.LEAVE, -1)).failure())
                    .isEqualTo(Trouble.NONE);
            assertThat(trio.primary).isPositive();
            assertThat(trio.sh("grep -c ': CHECKPOINT' log0"))
                    .as("a checkpoint would crash a server with a full disk")
                    .isEqualTo(checkpoints);
        }
    }

    @Test
    void theAnswerWaitsForTheLeadersPgpool() throws Exception {
        try (Trio trio = new Trio().form()) {
            trio.poolBehind.set(5);

            Reply reply = trio.leader().carryOut(Order.of(Order.Kind.SWITCH_OVER, -1, 1));

            assertThat(reply.text())
                    .startsWith("backend 1 is the primary now")
                    .doesNotContain("Pgpool-II");
            assertThat(trio.poolBehind).hasValue(0);
        }
    }
}
