package org.pgwatchdog.daemon.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.pgwatchdog.bridge.engine.HookCall;
import org.pgwatchdog.bridge.pool.HookAccess;

/// A script that deletes before it asks does not run while the new primary is gone.
@Timeout(60)
class FollowGuardTest {
    private static final HookCall FOLLOW = new HookCall(HookCall.Kind.FOLLOW_PRIMARY, 2, 1, 0, 0);
    private static final HookAccess.Ending DONE = new HookAccess.Ending(true, "done");
    private static final Duration FOR_EVER = Duration.ofDays(1);

    private final List<HookCall> started = new CopyOnWriteArrayList<>();
    private final AtomicInteger questions = new AtomicInteger();
    private volatile boolean up = true;
    private boolean synchronous;
    private boolean careless = true;

    @Test
    void itDoesNotBeginIfTheNewPrimaryFailsAtOnce() {
        up = false;

        assertThat(guard(this::succeeds, FOR_EVER).run(FOLLOW).detail())
                .contains("was not started");
        assertThat(started).isEmpty();
    }

    @Test
    void itBeginsAfterTheProbation() {
        assertThat(guard(this::succeeds, Duration.ZERO).run(FOLLOW)).isEqualTo(DONE);
    }

    @Test
    void commitsThatWaitForAStandbyDoNotWaitForAProbation() {
        synchronous = true;

        assertThat(guard(this::succeeds, FOR_EVER).run(FOLLOW)).isEqualTo(DONE);
    }

    @Test
    void theNewPrimaryIsAskedWhileThePoolStillChanges() {
        FollowGuard guard = guard(this::succeeds, FOR_EVER);
        synchronous = true;

        guard.run(new HookCall(HookCall.Kind.FAILOVER, 0, 1, 0, 0));
        await().until(() -> questions.get() == 1);

        assertThat(guard.run(FOLLOW)).isEqualTo(DONE);
        assertThat(questions).hasValue(1);
    }

    @Test
    void itIsEndedWithTheNewPrimary() {
        HookAccess.Ending ending = guard(this::losesThePrimaryAndGoesOn, Duration.ZERO).run(FOLLOW);

        assertThat(ending.succeeded()).isFalse();
        assertThat(ending.detail()).contains("was terminated", "backend 1, is down");
    }

    @Test
    void aScriptThatAsksJustRuns() {
        careless = false;
        up = false;

        assertThat(guard(this::succeeds, FOR_EVER).run(FOLLOW)).isEqualTo(DONE);
    }

    private HookAccess.Ending succeeds(HookCall call) {
        started.add(call);
        return DONE;
    }

    private HookAccess.Ending losesThePrimaryAndGoesOn(HookCall call) {
        up = false;
        try {
            new CountDownLatch(1).await();
            return succeeds(call);
        } catch (InterruptedException _) {
            return new HookAccess.Ending(false, "interrupted");
        }
    }

    private FollowGuard guard(HookAccess hooks, Duration probation) {
        FollowGuard.Primaries primaries =
                new FollowGuard.Primaries() {
                    @Override
                    public boolean isSynchronous(int backend) {
                        questions.incrementAndGet();
                        return synchronous;
                    }

                    @Override
                    public boolean staysUp(int backend) {
                        Thread.yield();
                        return up;
                    }
                };
        return new FollowGuard(hooks, () -> careless, primaries, probation);
    }
}
