package org.pgwatchdog.bridge.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pgwatchdog.bridge.engine.EngineRun.attach;
import static org.pgwatchdog.bridge.engine.EngineRun.detach;
import static org.pgwatchdog.bridge.engine.EngineRun.promote;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.core.model.PoolRole;

/// follow_primary_command after a new primary came (native `fork_follow_child`).
final class FollowPrimaryTest {
    private final EngineRun run =
            EngineRun.of(Backends.streaming("....").withHooks(true, false, true));

    private long tokenOfTheFirst;

    private void failover() {
        run.leads("uuuu", 0);
        run.run(detach(0, 0));
        run.hookEnded(true);
        run.surveyed("?pss");
        tokenOfTheFirst = run.last(BridgeAction.RunHook.class).token();
    }

    private HookCall follow(int node) {
        return new HookCall(HookCall.Kind.FOLLOW_PRIMARY, node, 1, 0, 0);
    }

    @Test
    void allButTheNewPrimaryAreDetachedAndFollowOneByOneUnderTheLock() {
        failover();
        assertThat(run.result()).contains(Backends.book("dudd", 1));
        assertThat(run.all(BridgeAction.Lock.class)).containsExactly(new BridgeAction.Lock(true));
        assertThat(run.hooks()).endsWith(follow(2)).hasSize(2);

        run.hookEnded(true);
        run.hookEnded(false);
        assertThat(run.told()).contains("exit 1");
        assertThat(run.all(BridgeAction.Lock.class)).hasSize(1);
        run.hookEnded(true);

        assertThat(run.hooks()).endsWith(follow(2), follow(3), follow(0)).hasSize(4);
        assertThat(run.all(BridgeAction.Lock.class))
                .containsExactly(new BridgeAction.Lock(true), new BridgeAction.Lock(false));
    }

    @Test
    void theOldPrimaryIsTheOldMainNodeToThoseWhoFollow() {
        run.leads("uuuu", 1);
        run.run(detach(1, 0));
        run.hookEnded(true);
        run.surveyed("p?ss");

        assertThat(run.hooks())
                .containsExactly(
                        new HookCall(HookCall.Kind.FAILOVER, 1, 0, 0, 1),
                        new HookCall(HookCall.Kind.FOLLOW_PRIMARY, 2, 0, 1, 1));
    }

    @Test
    void lockPrecedesTheFirstCommandAndItsReleaseFollowsTheLast() {
        failover();
        assertThat(run.actions().indexOf(new BridgeAction.Lock(true)))
                .isLessThan(run.actions().indexOf(run.last(BridgeAction.RunHook.class)));
        run.hookEnded(true);
        run.hookEnded(true);
        run.hookEnded(true);

        assertThat(run.actions().getLast()).isEqualTo(new BridgeAction.Lock(false));
    }

    @Test
    void promotionInTheBooksFollowsToo() {
        run.leads("uuuu", 0);
        run.run(promote(1));
        run.surveyed("ppss");

        assertThat(run.hooks()).containsExactly(follow(0));
        assertThat(run.all(BridgeAction.Lock.class)).hasSize(1);
    }

    /// Otherwise the command would make the living primary a standby of a standby.
    @Test
    void standbyThatIsNamedAsThePrimaryIsPromotedFirst() {
        run.leads("uuuu", 0);
        run.run(promote(2));
        run.surveyed("psss");

        assertThat(run.hooks()).containsExactly(new HookCall(HookCall.Kind.FAILOVER, 0, 2, 0, 0));
        run.hookEnded(true);
        run.surveyed("?sps");

        assertThat(run.hooks()).hasSize(2);
        assertThat(run.hooks().getLast().kind()).isEqualTo(HookCall.Kind.FOLLOW_PRIMARY);
        assertThat(run.result().orElseThrow().primaryNodeId()).isEqualTo(2);
    }

    @Test
    void lostStandbyHasNoFollowers() {
        run.leads("uuuu", 0);
        run.run(detach(1, 0));
        run.hookEnded(true);

        assertThat(run.result()).contains(Backends.book("uduu", 0));
        assertThat(run.all(BridgeAction.Lock.class)).isEmpty();
    }

    @Test
    void searchInVainHasNoFollowers() {
        run.leads("uuuu", 0);
        run.run(detach(0, 0));
        run.hookEnded(true);
        run.pass(Backends.SEARCH);

        assertThat(run.result()).contains(Backends.book("duuu", -1));
        assertThat(run.all(BridgeAction.Lock.class)).isEmpty();
    }

    @Test
    void otherEventsGoOnMeanwhile() {
        failover();
        run.run(attach(3));

        assertThat(run.result()).contains(Backends.book("dudw", 1));
    }

    @Test
    void backendThatCameBackMeanwhileNeedNotFollow() {
        failover();
        run.run(attach(3));
        run.hookEnded(true);

        assertThat(run.hooks()).endsWith(follow(2), follow(0)).doesNotContain(follow(3));
    }

    @Test
    void secondFailoverWhileFollowingReplacesWhatWasNotBegun() {
        failover();
        long first = run.last(BridgeAction.RunHook.class).token();
        run.run(attach(2));
        run.run(attach(3));
        run.run(detach(1, 0));
        run.hookEnded(true);
        run.surveyed("??ps");
        assertThat(run.result()).contains(Backends.book("ddwd", 2));
        assertThat(run.all(BridgeAction.Lock.class)).hasSize(1);

        run.send(new BridgeEvent.HookEnded(first, true, "late"));
        run.hookEnded(true);
        run.hookEnded(true);
        run.hookEnded(true);

        assertThat(run.hooks())
                .endsWith(
                        new HookCall(HookCall.Kind.FOLLOW_PRIMARY, 3, 2, 1, 1),
                        new HookCall(HookCall.Kind.FOLLOW_PRIMARY, 0, 2, 1, 1),
                        new HookCall(HookCall.Kind.FOLLOW_PRIMARY, 1, 2, 1, 1));
        assertThat(run.all(BridgeAction.Lock.class))
                .containsExactly(new BridgeAction.Lock(true), new BridgeAction.Lock(false));
    }

    @Test
    void nobodyFollowsAPrimaryThatIsGone() {
        failover();
        long first = run.last(BridgeAction.RunHook.class).token();
        run.run(detach(1, 0));
        run.hookEnded(true);
        assertThat(run.result()).contains(Backends.book("dddd", -1));
        run.forget();
        run.send(new BridgeEvent.HookEnded(first, true, "done"));

        assertThat(run.actions()).containsExactly(new BridgeAction.Lock(false));
    }

    @Test
    void lostLeadershipLetsTheRunningCommandEndAndBeginsNoOther() {
        failover();
        run.role(PoolRole.FOLLOWER);
        run.hookEnded(true);
        run.pass(Duration.ofMinutes(10));

        assertThat(run.hooks()).hasSize(2);
        assertThat(run.last(BridgeAction.Lock.class)).isEqualTo(new BridgeAction.Lock(false));
    }

    /// The command attaches the backend through the pool, which takes that for nothing while it has it
    /// attached, and would detach it afterwards.
    @Test
    void commandWaitsUntilTheLocalPoolHasDetachedItsBackend() {
        run.leads("uuuu", 0);
        run.seen("aaaa", 0);
        run.run(detach(0, 0));
        run.seen("daaa", 0); // The pool lost its primary by itself, and searches.
        run.hookEnded(true);
        run.surveyed("?pss");
        assertThat(run.hooks()).hasSize(1);

        run.seen("daaa", 1);
        assertThat(run.changes()).containsExactly(new PoolChange.Detach(2));
        assertThat(run.hooks()).hasSize(1);
        run.poolAnswers(true);
        run.seen("dada", 1);

        assertThat(run.hooks()).endsWith(follow(2));
    }

    @Test
    void commandDoesNotWaitForEverForThePool() {
        run.leads("uuuu", 0);
        run.seen("aaaa", 0);
        run.run(detach(0, 0));
        run.seen("daaa", 0);
        run.hookEnded(true);
        run.surveyed("?pss");
        assertThat(run.hooks()).hasSize(1);
        run.pass(EngineLimits.FOLLOW_PATIENCE);

        assertThat(run.hooks()).endsWith(follow(2));
        assertThat(run.told())
                .anySatisfy(line ->
                        assertThat(line).contains("backend 2 starts although the local Pgpool-II"));
    }

    /// Pgpool-II's example stops the standby and deletes its data before it finds out that there is nothing to copy.
    @Test
    void noCommandBeginsWhileTheNewPrimaryDoesNotAnswer() {
        run.leads("uuuu", 0);
        run.run(detach(0, 0));
        run.hookEnded(true);
        run.following(Following.UNKNOWN, Following.UNKNOWN, Following.STANDBY, Following.STANDBY);
        run.surveyed("?pss");
        assertThat(run.hooks()).hasSize(1);
        assertThat(run.told()).anyMatch(text -> text.contains("does not answer as a primary"));

        run.pass(EngineLimits.RETRY);
        assertThat(run.last(BridgeAction.Report.class).statuses())
                .isEqualTo(Backends.book("duww", 1));
        assertThat(run.last(BridgeAction.Lock.class)).isEqualTo(new BridgeAction.Lock(false));

        run.furthest(3);
        run.run(detach(1, 0));
        assertThat(run.hooks()).last().isEqualTo(new HookCall(HookCall.Kind.FAILOVER, 1, 3, 1, 1));
        run.hookEnded(true);
        run.following();
        run.surveyed("??sp");
        assertThat(run.result()).contains(Backends.book("dddw", 3));
        assertThat(run.hooks())
                .last()
                .isEqualTo(new HookCall(HookCall.Kind.FOLLOW_PRIMARY, 2, 3, 1, 1));
    }

    @Test
    void aNewPrimaryThatFailsBeforeItIsSeenDoesNotHoldUpTheNextFailover() {
        EngineRun fenced = EngineRun.fenced(Backends.streaming("...").withHooks(true, false, true));
        fenced.leads("uuu", 0);
        fenced.following(Following.UNKNOWN, Following.UNKNOWN, Following.STANDBY);
        fenced.run(detach(0, 0));
        fenced.hookEnded(true);
        fenced.surveyed("??s");
        assertThat(fenced.all(BridgeAction.Ended.class)).isEmpty();
        fenced.pass(EngineLimits.SUCCESSOR_PATIENCE);
        fenced.surveyed("??s");
        fenced.pass(EngineLimits.RETRY);
        fenced.run(detach(1, 0));

        assertThat(fenced.hooks())
                .containsExactly(
                        new HookCall(HookCall.Kind.FAILOVER, 0, 1, 0, 0),
                        new HookCall(HookCall.Kind.FAILOVER, 1, 2, 1, 1));
    }

    @Test
    void newPrimaryIsAskedBeforeEachCommand() {
        failover();
        assertThat(run.hooks()).hasSize(2);
        run.following(Following.UNKNOWN, Following.LONE_PRIMARY);
        run.hookEnded(true);

        assertThat(run.hooks()).hasSize(2);
    }

    @Test
    void standbysFollowAfterAllWhenTheNewPrimaryIsBack() {
        run.leads("uuuu", 0);
        run.run(detach(0, 0));
        run.hookEnded(true);
        run.following(Following.UNKNOWN, Following.UNKNOWN, Following.STANDBY, Following.UNKNOWN);
        run.surveyed("?pss");
        run.pass(EngineLimits.RETRY);
        assertThat(run.last(BridgeAction.Report.class).statuses())
                .isEqualTo(Backends.book("duwd", 1));

        run.following();
        run.pass(EngineLimits.RETRY.multipliedBy(2));
        assertThat(run.last(BridgeAction.Report.class).statuses())
                .isEqualTo(Backends.book("dudd", 1));
        run.hookEnded(true);
        run.hookEnded(true);
        run.hookEnded(true);

        assertThat(run.hooks()).endsWith(follow(2), follow(3), follow(0));
        assertThat(run.last(BridgeAction.Lock.class)).isEqualTo(new BridgeAction.Lock(false));
    }

    /// All that was written since would be lost.
    @Test
    void standbyThatHasWaitedForLongDoesNotTakeOver() {
        failover();
        run.pass(EngineLimits.SPARE_MAX);
        run.forget();
        run.following(Following.UNKNOWN, Following.UNKNOWN, Following.STANDBY, Following.STANDBY);
        run.send(new BridgeEvent.HookEnded(tokenOfTheFirst, true, "exit 0"));
        run.pass(Duration.ofMinutes(10));

        assertThat(run.hooks()).isEmpty();
        assertThat(run.all(BridgeAction.Report.class)).isEmpty();
    }

    @Test
    void withoutTheCommandTheOthersStayAttached() {
        EngineRun plain = EngineRun.of(Backends.streaming("...").withHooks(true, false, false));
        plain.leads("uuu", 0);
        plain.run(detach(0, 0));
        plain.hookEnded(true);
        plain.surveyed("?ps");

        assertThat(plain.result()).contains(Backends.book("duu", 1));
    }
}
