package org.pgwatchdog.bridge.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A pgpool that hangs at a backend which the cluster has given up is freed.
final class StuckPoolTest {
    private static final BridgeAction RELEASE = new BridgeAction.ReleasePool(List.of(0), false);

    private static final BridgeAction BY_FORCE = new BridgeAction.ReleasePool(List.of(0), true);

    private final EngineRun run = EngineRun.of(Backends.streaming("..."));

    /// Its worker process waits for the old primary, and its main process for the worker.
    @Test
    void aPoolThatDoesNotFindThePrimaryIsReleasedFromTheDetachedOne() {
        run.follows("uuu", 0);
        run.seen("aaa", 0);
        run.bookHeard("duu", 1);
        run.seen("daa", 0);
        run.pass(EngineLimits.STUCK_POOL.minusMillis(1));
        assertThat(run.actions()).doesNotContain(RELEASE);

        run.pass(Duration.ofMillis(1));
        assertThat(run.actions()).contains(RELEASE);

        run.forget();
        run.pass(EngineLimits.STUCK_POOL_AGAIN);
        assertThat(run.actions()).contains(RELEASE);
        assertThat(run.actions()).doesNotContain(BY_FORCE);

        run.pass(EngineLimits.STUCK_PROCESS);
        assertThat(run.actions()).contains(BY_FORCE);
    }

    @Test
    void aPoolThatFindsItIsLeftAlone() {
        run.follows("uuu", 0);
        run.seen("aaa", 0);
        run.bookHeard("duu", 1);
        run.seen("daa", 0);
        run.pass(EngineLimits.STUCK_POOL.minusMillis(1));
        run.seen("daa", 1);
        run.pass(Duration.ofMinutes(5));

        assertThat(run.actions()).doesNotContain(RELEASE);
    }

    /// With a follow_primary_command the other standbys count as detached until they follow the new primary.
    @Test
    void aStandbyThatThePoolStillHasIsNotTakenFromIt() {
        run.follows("uuu", 0);
        run.seen("aaa", 0);
        run.bookHeard("dud", 1);
        run.seen("daa", 0);
        run.pass(EngineLimits.STUCK_POOL);

        assertThat(run.all(BridgeAction.ReleasePool.class))
                .containsExactly(new BridgeAction.ReleasePool(List.of(0), false));
    }

    /// Another tool has promoted a detached standby. Its attachment waits for the former primary, whose detachment is queued behind it.
    @Test
    void aPoolThatHangsWhileItAttachesTheSuccessorIsReleasedFromTheFormerPrimary() {
        run.follows("udu", 0);
        run.seen("ada", 0);
        run.bookHeard("duu", 1);
        run.poolAnswers(true);
        run.seen("aaa", 0);

        run.pass(EngineLimits.STUCK_POOL);
        assertThat(run.actions())
                .contains(new BridgeAction.StopWaiting(List.of(0)))
                .doesNotContain(RELEASE);

        run.pass(EngineLimits.STUCK_POOL);
        assertThat(run.actions()).contains(RELEASE);
    }

    @Test
    void aSearchStopsWaitingForADetachedStandbyButItsSessionsStay() {
        run.follows("uuu", 0);
        run.seen("aaa", 0);
        run.bookHeard("dud", 1);
        run.seen("daa", 0);

        run.pass(EngineLimits.STUCK_POOL.multipliedBy(3));

        assertThat(run.actions()).contains(new BridgeAction.StopWaiting(List.of(2)));
        assertThat(run.all(BridgeAction.ReleasePool.class)).allMatch(RELEASE::equals);
    }

    /// One that was restarted asks the hanging backend before it opens its PCP port.
    @Test
    void aPoolThatDoesNotAnswerOverPcpIsReleasedToo() {
        run.follows("duu", 1);
        run.send(new BridgeEvent.PoolLost("connection refused"));
        run.pass(EngineLimits.STUCK_POOL);

        assertThat(run.actions()).contains(RELEASE);
    }

    @Test
    void noConnectionToAnAttachedBackendIsEnded() {
        run.follows("uuu", 0);
        run.send(new BridgeEvent.PoolLost("connection refused"));
        run.pass(Duration.ofMinutes(5));

        assertThat(run.all(BridgeAction.ReleasePool.class)).isEmpty();
    }

    /// It may sleep with the lock that the search for the new primary needs.
    @Test
    void theWorkerOfAPoolThatHasDetachedItsPrimaryIsWokenForAWhile() {
        run.follows("uuu", 0);
        run.seen("aaa", 0);
        run.seen("daa", 0);
        assertThat(run.all(BridgeAction.WakeWorker.class)).hasSize(1);
        run.pass(EngineLimits.STUCK_POOL);
        assertThat(run.all(BridgeAction.WakeWorker.class)).hasSizeGreaterThan(2);

        run.forget();
        run.pass(Duration.ofMinutes(5));
        assertThat(run.all(BridgeAction.WakeWorker.class)).isEmpty();
    }

    /// Its query fails if the former primary has already restarted as a standby.
    @Test
    void theWorkerIsWokenWhileThePoolKeepsTheFormerPrimaryBesideItsSuccessor() {
        run.follows("uuu", 0);
        run.seen("add", 0);
        run.bookHeard("duu", 1);
        run.seen("aad", 0);
        run.seen("aad", 0);
        run.pass(EngineLimits.WAKE_WORKER);
        assertThat(run.all(BridgeAction.WakeWorker.class)).hasSize(2);

        run.forget();
        run.seen("aad", 1);
        run.pass(Duration.ofMinutes(5));
        assertThat(run.all(BridgeAction.WakeWorker.class)).isEmpty();
    }

    @Test
    void theWorkerIsLeftAloneWhenThePoolHasItsPrimary() {
        run.follows("uuu", 0);
        run.seen("aaa", 0);
        run.seen("daa", 0);
        run.forget();
        run.seen("daa", 1);
        run.seen("dad", 1);
        run.pass(Duration.ofMinutes(5));

        assertThat(run.all(BridgeAction.WakeWorker.class)).isEmpty();
    }

    @Test
    void childrenStopConnectingToABackendThatThePoolHasDetached() {
        run.follows("uuu", 0);
        run.seen("aaa", 0);
        run.send(new BridgeEvent.HostSilent(2));
        assertThat(run.all(BridgeAction.StopWaiting.class)).isEmpty();
        run.seen("aad", 0);
        run.seen("aad", 0);

        assertThat(run.all(BridgeAction.StopWaiting.class))
                .containsExactly(new BridgeAction.StopWaiting(List.of(2)));
    }
}
