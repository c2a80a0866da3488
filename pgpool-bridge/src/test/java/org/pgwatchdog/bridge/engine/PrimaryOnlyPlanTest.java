package org.pgwatchdog.bridge.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.core.model.PoolRole;

/// With `bridge_primary_only`, the local Pgpool-II uses the writable primary and no other backend.
final class PrimaryOnlyPlanTest {
    private final EngineRun run = EngineRun.primaryOnly(Backends.streaming("..."), List.of(2));

    @Test
    void standbysAreDetachedInThePoolButNotInTheCluster() {
        run.follows("uuu", 1);

        run.seen("aaa", 1);
        run.poolAnswers(true);
        run.seen("daa", 1);
        run.poolAnswers(true);
        run.seen("dad", 1);
        run.pass(Duration.ofMinutes(1));

        assertThat(run.changes())
                .containsExactly(new PoolChange.Detach(0), new PoolChange.Detach(2));
        assertThat(run.wanted()).isEmpty();
        assertThat(run.all(BridgeAction.Question.class)).isEmpty();
    }

    @Test
    void standbyThatThePoolDropsByItselfStaysAttachedInTheCluster() {
        run.follows("uuu", 1);
        run.seen("aaa", 1);
        run.forget();

        run.seen("aad", 1);

        assertThat(run.all(BridgeAction.Question.class)).isEmpty();
        assertThat(run.wanted()).isEmpty();
    }

    @Test
    void successorReplacesThePrimaryInOneChangeWithoutAQuestion() {
        run.follows("uuu", 0);
        run.seen("add", 0);

        run.bookHeard("duu", 2);
        run.poolAnswers(true);
        run.seen("dda", 2);
        run.pass(Duration.ofMinutes(1));

        assertThat(run.changes()).containsExactly(new PoolChange.Promote(2));
        assertThat(run.all(BridgeAction.Question.class)).isEmpty();
        assertThat(run.wanted()).isEmpty();
    }

    @Test
    void poolIsBehindUntilBothHalvesOfTheExchangeAreDone() {
        run.follows("uuu", 0);
        run.seen("add", 0);
        assertThat(run.isPoolBehind()).isFalse();

        run.bookHeard("duu", 2);
        assertThat(run.isPoolBehind()).isTrue();
        run.poolAnswers(true);
        run.seen("ada", 0);
        assertThat(run.isPoolBehind()).isTrue();
        run.seen("ada", 2);
        assertThat(run.isPoolBehind()).isTrue();
        run.poolAnswers(true);
        run.seen("dda", 2);
        assertThat(run.isPoolBehind()).isFalse();
    }

    @Test
    void nobodyWaitsForAPoolThatDoesNotAnswer() {
        run.follows("uuu", 0);
        run.seen("add", 0);
        run.bookHeard("duu", 2);

        for (int query = 0; query < EngineLimits.FAILED_LOOKS_MAX; query++) {
            run.send(new BridgeEvent.PoolLost("connection refused"));
        }

        assertThat(run.isPoolBehind()).isFalse();
    }

    @Test
    void primaryThatIsStillInRecoveryGetsNoClients() {
        run.follows("uuu", 0);
        run.seen("add", -1);
        assertThat(run.changes()).isEmpty();

        run.surveyed("s??");
        run.poolAnswers(true);
        run.seen("ddd", -1);
        run.surveyed("s??");
        assertThat(run.changes()).containsExactly(new PoolChange.Detach(0));

        run.pass(EngineLimits.PRIMARY_ROLE_INTERVAL);
        run.surveyed("p??");
        assertThat(run.changes()).endsWith(new PoolChange.Attach(0));
    }

    @Test
    void primaryThatRestartsAsAStandbyLosesItsClientsUntilItIsPromoted() {
        run.follows("uuu", 0);
        run.seen("add", 0);
        run.send(new BridgeEvent.BackendRoleChanged());
        run.surveyed("s??");
        assertThat(run.changes()).containsExactly(new PoolChange.Detach(0));

        run.poolAnswers(true);
        run.seen("ddd", -1);
        run.surveyed("p??");
        assertThat(run.changes()).endsWith(new PoolChange.Attach(0));
    }

    @Test
    void primaryKeepsItsClientsWhenAnotherBackendChangesItsRole() {
        run.follows("uuu", 0);
        run.seen("add", 0);
        run.send(new BridgeEvent.BackendRoleChanged());
        run.surveyed("???");
        run.probed(false);
        run.send(new BridgeEvent.BackendRoleChanged());
        run.surveyed("p??");
        assertThat(run.changes()).isEmpty();
        run.forget();
        run.pass(Duration.ofMinutes(1));

        assertThat(run.all(BridgeAction.Question.class)).isEmpty();
        assertThat(run.changes()).isEmpty();
    }

    @Test
    void primaryThatRefusesOnlyOurLoginIsAttachedButADeadOneIsNot() {
        run.follows("uuu", 0);
        run.seen("ddd", -1);

        run.surveyed("???");
        run.probed(false);
        assertThat(run.changes()).isEmpty();

        run.pass(EngineLimits.PRIMARY_ROLE_INTERVAL);
        run.surveyed("???");
        run.probed(true);
        assertThat(run.changes()).containsExactly(new PoolChange.Attach(0));
    }

    @Test
    void poolHasNoBackendWhileTheClusterHasNoPrimary() {
        run.follows("uuu", 0);
        run.seen("add", 0);

        run.bookHeard("duu", -1);
        run.poolAnswers(true);
        run.seen("ddd", -1);
        run.pass(Duration.ofMinutes(1));

        assertThat(run.changes()).containsExactly(new PoolChange.Detach(0));
    }

    @Test
    void poolThatStartedWithoutAPrimaryIsEmptiedBeforeTheElection() {
        run.seen("add", -1);
        assertThat(run.changes()).containsExactly(new PoolChange.Detach(0));
        run.poolAnswers(true);
        run.follows("uuu", 0);
        run.seen("ddd", -1);
        run.surveyed("p??");

        assertThat(run.changes()).endsWith(new PoolChange.Attach(0));
        assertThat(run.wanted()).isEmpty();
    }

    @Test
    void poolGetsTimeToRecognizeThePrimaryThatItHasAttached() {
        run.follows("uuu", 0);
        run.seen("ddd", -1);
        run.surveyed("p??");
        run.poolAnswers(true);
        run.seen("add", -1);
        run.surveyed("p??");
        assertThat(run.changes()).containsExactly(new PoolChange.Attach(0));

        run.pass(EngineLimits.CHANGE_RETRY);
        assertThat(run.changes()).endsWith(new PoolChange.Promote(0));
    }

    @Test
    void poolWithAPrimaryIsLeftAloneBeforeTheElection() {
        run.seen("add", 0);
        assertThat(run.changes()).isEmpty();
    }

    @Test
    void stoppedPoolIsLeftAStatusWithOnlyThePrimary() {
        run.follows("uuu", 1);

        run.send(new BridgeEvent.PoolLost("nobody listens"));

        assertThat(run.last(BridgeAction.LeaveStatus.class).statuses())
                .isEqualTo(Backends.book("dud", 1));
    }

    @Test
    void firstLeaderTakesTheStandbysFromItsOwnFileAndThePrimaryFromThePool() {
        run.seen("dad", 1);

        run.role(PoolRole.LEADER);

        assertThat(run.last(BridgeAction.Report.class).statuses())
                .isEqualTo(Backends.book("wwd", 1));
    }
}
