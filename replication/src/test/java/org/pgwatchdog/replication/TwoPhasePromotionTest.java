package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.replication.epoch.Epoch;
import org.pgwatchdog.replication.epoch.Terms;
import org.pgwatchdog.replication.rules.Details;
import org.pgwatchdog.replication.rules.FailoverLimits;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.SynchronousMode;
import org.pgwatchdog.replication.rules.Trouble;

/// Faults between the choice of a successor and the verification of its timeline.
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
@Tag("ci")
final class TwoPhasePromotionTest {

    @Test
    void noStandbyFollowsBeforeTheSwitchPointIsStored() throws Exception {
        try (Faults faults = Faults.inSynchronousCluster(Faults.ARCHIVE)) {
            Trio trio = faults.trio();
            Epoch first = trio.record().epoch();
            List<Report> meanwhile = new CopyOnWriteArrayList<>();
            trio.afterPromotion =
                    reply -> {
                        assertThat(trio.node(1).awaitsVerification(reply.report())).isTrue();
                        meanwhile.add(trio.report(2));
                        return reply;
                    };

            faults.failOver(1, "1");

            Report other = meanwhile.getLast();
            assertThat(other.receiver().isCutOff()).isTrue();
            assertThat(other.has(Details.Flag.USES_ARCHIVE))
                    .isEqualTo(other.server().version() < 14);
            trio.awaitFollowing(0, 2);
            trio.until("the archive", () -> trio.report(2).has(Details.Flag.USES_ARCHIVE));
            assertThat(trio.record().epoch().start())
                    .isEqualTo(
                            new WalPosition(
                                    2, trio.report(1).details().history().getLast().offset()));
            ordersOfAnEarlierEpochAreRefused(trio, first);
        }
    }

    private static void ordersOfAnEarlierEpochAreRefused(Trio trio, Epoch earlier) {
        for (Order.Kind kind :
                Stream.of(Order.Kind.values()).filter(Order.Kind::isOfFailover).toList()) {
            assertThat(
                            trio.node(2)
                                    .answer(Order.of(kind, 2, 0), Terms.of(earlier))
                                    .orElseThrow()
                                    .failure()
                                    .cause())
                    .as("SAFETY: %s is refused", kind)
                    .contains("belongs to epoch " + earlier.number());
        }
        trio.expectedNodes.add(2);
        trio.stopNode(2);
        assertThat(trio.leader().carryOut(Order.of(Order.Kind.PROMOTE, 2, 0)).failure().cause())
                .as("SAFETY: SQL is not used instead")
                .contains("pgwatchdog does not answer");
    }

    @Test
    @Tag("night")
    void theSuccessorsNodeCompletesThePromotionIfTheLeaderIsLost() throws Exception {
        try (Faults faults = Faults.inSynchronousCluster()) {
            Trio trio = faults.trio();
            trio.paused = true;
            faults.lose(0);
            trio.afterPromotion =
                    reply -> {
                        trio.stopNode(0);
                        throw new CancellationException();
                    };
            assertThatThrownBy(() -> trio.failOver(1)).isInstanceOf(CancellationException.class);
            assertThat(trio.copies.get(1).record().epoch().awaitsVerificationOf(1)).isTrue();

            trio.primary = 1;
            trio.paused = false;
            trio.startNode(0);

            trio.awaitFollowing(2);
            assertThat(trio.record().epoch().start().timeline()).isEqualTo(2);
        }
    }

    /// An operator resumes the replay of the chosen standby, which promotes it at its recovery target.
    @Test
    void aSuccessorThatBranchesOffTooEarlyIsReplaced() throws Exception {
        try (Faults faults = Faults.inSynchronousCluster()) {
            Trio trio = faults.trio();
            trio.paused = true;
            UnreplayedWalTest.pauseAtRecoveryTarget(trio);
            faults.awaitPrepared(1);
            trio.awaitRecord(0, 1, 2);
            trio.sql(0, "INSERT INTO written VALUES (2)");
            losePrimaryAndPromoteTooEarly(faults);

            faults.failOver(1, "1,2");

            assertThat(trio.report(2).timeline()).isEqualTo(3);
            trio.paused = false;
            trio.awaitFollowing(1);
            trio.until("the rewind", () -> trio.rows(1).equals("1,2"));
        }
    }

    @Test
    @Tag("night")
    void anAsynchronousClusterWaitsIfTheSwitchPointExceedsTheLossLimit() throws Exception {
        try (Faults faults = new Faults(new Trio())) {
            Trio trio = faults.trio();
            trio.limits = new FailoverLimits(16 << 10, Duration.ZERO, SynchronousMode.OFF);
            trio.form();
            trio.paused = true;
            UnreplayedWalTest.pauseAtRecoveryTarget(trio);
            faults.writeWal(0, 100);
            trio.sql(0, "INSERT INTO written VALUES (1)");
            losePrimaryAndPromoteTooEarly(faults);

            assertThat(trio.failOver(1).failure().cause())
                    .as("SAFETY: the limit applies")
                    .contains("before it had replayed all required WAL");

            assertThat(
                            trio.leader()
                                    .carryOut(Order.of(Order.Kind.REPLACE_PRIMARY, 0))
                                    .failure()
                                    .cause())
                    .as("SAFETY: it also applies to the next failover")
                    .contains("before it had replayed all required WAL");
            assertThat(
                            trio.leader()
                                    .carryOut(new Order(Order.Kind.REPLACE_PRIMARY, 0, 2, "", true))
                                    .failure())
                    .isEqualTo(Trouble.NONE);
            assertThat(trio.rows(2)).as(Trio.ROWS).isEqualTo("1");
        }
    }

    /// Backend 2 is paused too, so that backend 1 is chosen.
    private static void losePrimaryAndPromoteTooEarly(Faults faults) throws Exception {
        Trio trio = faults.trio();
        faults.pauseReplay(2);
        faults.awaitReceipt(1, 2);
        faults.lose(0);
        trio.beforePromotion =
                id -> {
                    if (id == 1) {
                        Faults.unchecked(() -> trio.sql(1, "SELECT pg_wal_replay_resume()"));
                        trio.until(
                                "the early promotion",
                                () -> trio.report(1).is(Report.State.PRIMARY));
                    }
                };
    }

    @Test
    void twoTimelinesWithTheSameIdAndSwitchPointAreToldApart() throws Exception {
        try (Faults faults =
                Faults.inSynchronousCluster("archive_mode = on", "archive_command = 'false'")) {
            Trio trio = faults.trio();
            trio.paused = true;
            trio.afterPromotion =
                    _ -> {
                        trio.afterPromotion = reply -> reply;
                        Faults.unchecked(() -> loseWithOwnWal(faults));
                        return Reply.failed(1, "no answer");
                    };
            faults.failOver(1, "1");
            assertThat(trio.sh("cat d1/pg_wal/00000002.history"))
                    .isEqualTo(trio.sh("cat d2/pg_wal/00000002.history"));
            trio.paused = false;
            trio.awaitFollowing(0);
            trio.sql(2, "INSERT INTO written VALUES (2)");
            trio.awaitRecord(2, 0);
            trio.paused = true;
            faults.lose(2);
            trio.server(1).start(false);
            trio.startNode(1);
            trio.attached.add(1);
            // The first attempt fails after the record was written, so the servers are compared
            // again.
            trio.beforePromotion =
                    id -> {
                        trio.beforePromotion = _ -> {};
                        trio.cutOff(id);
                    };

            faults.failOver(1, "1,2");

            // Its timeline now appears to be an ancestor of the primary's, which would mislead
            // pg_rewind.
            trio.paused = false;
            trio.awaitTrouble(1, Trouble.Code.SECOND_PRIMARY);
            assertThat(trio.events).noneMatch(one -> one.contains("rewinding"));
            trio.leader().carryOut(Order.of(Order.Kind.COPY, 1));
            trio.awaitFollowing(1);
            assertThat(trio.rows(1)).as(Trio.ROWS).isEqualTo("1,2");
        }
    }

    private static boolean loseWithOwnWal(Faults faults) throws Exception {
        faults.trio().stopNode(1);
        faults.writeWal(1, 300);
        faults.trio().stop(1, "immediate");
        return faults.trio().attached.remove(1);
    }

    /// The record's bound lies before the commit, so only the WAL of the other servers shows the loss.
    @Test
    void serversWithCommitsThatAnUnverifiedPrimaryLacksAreNotRewound() throws Exception {
        try (Faults faults = Faults.inSynchronousCluster()) {
            Trio trio = faults.trio();
            trio.paused = true;
            trio.stopNode(0);
            trio.node(1).carryOut(Order.of(Order.Kind.CUT_OFF, 1));
            trio.sql(0, "INSERT INTO written VALUES (2)");
            trio.stop(0, "immediate");
            trio.sql(1, "SELECT pg_promote()");
            trio.primary = 1;
            trio.startNode(0);
            trio.paused = false;

            for (int id : List.of(0, 2)) {
                trio.awaitTrouble(id, Trouble.Code.HAS_LOST_COMMITS);
                trio.until("the start", () -> trio.report(id).answers());
                assertThat(trio.rows(id)).as(Trio.ROWS).isEqualTo("1,2");
            }

            assertThat(
                            trio.leader()
                                    .carryOut(
                                            new Order(Order.Kind.REPLACE_PRIMARY, -1, 1, "", true))
                                    .text())
                    .contains("is accepted");
            trio.awaitFollowing(0, 2);
            trio.awaitRows("1");
        }
    }
}
