package org.pgwatchdog.vip.aws;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.pgwatchdog.vip.aws.DriftScene.LIMIT;
import static org.pgwatchdog.vip.aws.DriftScene.TABLE;
import static org.pgwatchdog.vip.aws.DriftScene.eni;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.awsstandin.fault.FaultEffect;
import org.pgwatchdog.awsstandin.fault.FaultMatch;
import org.pgwatchdog.vip.VipOutcome;

/// Takeovers while the stand-in for AWS answers later than `aws_api_timeout`, or cannot be reached.
@Tag("slow")
class LateAnswersTest {
    private static final Duration API_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration ATTEMPT = Duration.ofSeconds(2);

    private final DriftScene scene = new DriftScene();
    private final AtomicInteger lost = new AtomicInteger();
    private final AwsVirtualIp vip = scene.routes(1, TABLE, API_TIMEOUT, "");

    @AfterEach
    void close() {
        scene.close();
    }

    private AwsVirtualIp prepared() {
        assertThat(vip.prepare(LIMIT)).isEmpty();
        vip.whenOutOfReach(lost::incrementAndGet);
        return vip;
    }

    private void delayAll(Duration time) {
        scene.aws.faults().add(FaultMatch.action("ec2:*"), new FaultEffect.Delay(time));
    }

    @Test
    void aRouteThatArrivesLateIsSeenByTheNextAttempt() {
        prepared();
        delayAll(ATTEMPT.plusMillis(500));
        assertThat(vip.acquire(ATTEMPT).succeeded()).as("nothing is known yet").isFalse();
        VipOutcome second = vip.acquire(ATTEMPT);
        assertThat(second.succeeded()).as(second.detail()).isTrue();
        assertThat(second.detail())
                .contains("AWS is responding slowly", TABLE + " points to " + eni(1));
        assertThat(scene.route(TABLE)).isEqualTo(eni(1));
        assertThat(lost).as("slow is not lost").hasValue(0);
    }

    @Test
    void aReleaseForgetsWhatWasSeen() {
        prepared();
        delayAll(ATTEMPT.plusMillis(500));
        vip.acquire(ATTEMPT);
        vip.release(LIMIT);
        assertThat(vip.acquire(Duration.ofSeconds(1)).succeeded())
                .as("a look must begin anew")
                .isFalse();
    }

    @Test
    void aLostWayToAwsIsToldWhileTheAttemptGoesOn() {
        prepared();
        scene.aws.unplug("ec2");
        Thread.ofVirtual()
                .start(() -> {
                    await().atMost(LIMIT).until(() -> lost.get() > 0);
                    scene.aws.plug("ec2");
                });
        VipOutcome outcome = vip.acquire(LIMIT);
        assertThat(outcome.succeeded()).as(outcome.detail()).isTrue();
        assertThat(lost).hasValue(1);
    }
}
