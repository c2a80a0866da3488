package org.pgwatchdog.bridge.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pgwatchdog.bridge.engine.EngineRun.attach;

import org.junit.jupiter.api.Test;
import org.pgwatchdog.core.model.PoolRole;

/// Two attached primaries: pgpool would write to either.
final class SecondPrimaryTest {
    private final EngineRun run = EngineRun.of(Backends.streaming("..."));

    /// A standby may still follow the one that the cluster has replaced.
    @Test
    void theOneThatWasPromotedEarlierGoesWhateverTheStandbysFollow() {
        run.leads("uuu", 1);
        run.following(Following.EARLIER_PRIMARY, Following.PRIMARY, Following.STANDBY);
        run.pass(EngineLimits.PRIMARY_CHECK);
        run.surveyed("pps");
        run.pass(EngineLimits.PRIMARY_WATCH);
        run.surveyed("pps");

        assertThat(run.all(BridgeAction.FindFollowed.class)).isEmpty();
        assertReported("duu", 1);
    }

    @Test
    void serversAreNotSurveyedWhileTheClusterRecordDeterminesThePrimary() {
        run.send(new BridgeEvent.RecordApplies(true));
        run.leads("uuu", 1);
        run.pass(EngineLimits.PRIMARY_CHECK.multipliedBy(3));
        assertThat(run.all(BridgeAction.Survey.class)).isEmpty();

        run.send(new BridgeEvent.RecordApplies(false));
        run.pass(EngineLimits.PRIMARY_CHECK);
        assertThat(run.all(BridgeAction.Survey.class)).isNotEmpty();
    }

    @Test
    void oldPrimaryThatIsAttachedIsDetachedAgain() {
        run.leads("udu", 0);
        run.run(attach(1));
        run.surveyed("pps");
        assertThat(run.result()).contains(Backends.book("uwu", 0));
        follow(0);

        assertReported("udu", 0);
        assertThat(run.told()).anyMatch(text -> text.contains("all standbys follow backend 0"));
    }

    @Test
    void newPrimaryThatAllStandbysFollowReplacesTheOldOne() {
        run.leads("udu", 0);
        run.run(attach(1));
        run.surveyed("pps");
        follow(1);

        assertReported("dwu", 1);
    }

    @Test
    void withoutStandbysTheOneThatWasThereStays() {
        EngineRun pair = EngineRun.of(Backends.streaming(".."));
        pair.leads("ud", 0);
        pair.run(attach(1));
        pair.surveyed("pp");

        assertThat(pair.last(BridgeAction.Report.class).statuses())
                .isEqualTo(Backends.book("ud", 0));
    }

    /// The pool beside the old primary was down during the failover, and is the first one after the hosts were all off.
    @Test
    void thePrimaryOfAnOldStatusFileGivesWayToItsSuccessor() {
        EngineRun pair = EngineRun.of(Backends.streaming(".."));
        pair.role(PoolRole.LEADER);
        pair.seen("aa", 0);
        pair.following(Following.PRIMARY, Following.LATER_PRIMARY);
        pair.pass(EngineLimits.PRIMARY_CHECK);
        pair.surveyed("pp");
        pair.pass(EngineLimits.PRIMARY_WATCH);
        pair.surveyed("pp");

        assertThat(pair.last(BridgeAction.Report.class).statuses())
                .isEqualTo(Backends.book("dw", 1));
    }

    /// Somebody may have promoted the wrong one.
    @Test
    void inARunningClusterNobodyIsReplacedByASecondPrimaryWithoutStandbys() {
        EngineRun pair = EngineRun.of(Backends.streaming(".."));
        pair.leads("uu", 0);
        pair.following(Following.PRIMARY, Following.LATER_PRIMARY);
        pair.pass(EngineLimits.PRIMARY_CHECK);
        pair.surveyed("pp");
        pair.pass(EngineLimits.PRIMARY_WATCH);
        pair.surveyed("pp");

        assertThat(pair.all(BridgeAction.Report.class)).isEmpty();
        assertThat(pair.told()).anyMatch(text -> text.contains("both primaries"));
    }

    @Test
    void oneThatComesAboutOtherwiseIsNoticedByTwoSurveys() {
        run.leads("uuu", 0);
        run.pass(EngineLimits.PRIMARY_CHECK);
        run.surveyed("pps");
        assertThat(run.all(BridgeAction.FindFollowed.class)).isEmpty();
        run.pass(EngineLimits.PRIMARY_WATCH);
        run.surveyed("pps");
        follow(1);

        assertReported("duu", 1);
    }

    @Test
    void nobodyIsDetachedIfNothingTellsWhichIsRight() {
        run.leads("uuu", 0);
        for (int look = 0; look < 4; look++) {
            run.pass(EngineLimits.PRIMARY_CHECK);
            run.surveyed("pps");
            if (look > 0) {
                follow(-1);
            }
        }

        assertThat(run.all(BridgeAction.Report.class)).isEmpty();
        assertThat(run.told()).hasSize(1).first().asString().contains("both primaries");
    }

    private void follow(int backend) {
        BridgeAction.FindFollowed question = run.last(BridgeAction.FindFollowed.class);
        assertThat(question.standbys()).containsExactly(2);
        run.send(new BridgeEvent.FollowedFound(question.token(), backend));
    }

    private void assertReported(String book, int primary) {
        assertThat(run.last(BridgeAction.Report.class).statuses())
                .isEqualTo(Backends.book(book, primary));
    }
}
