package org.pgwatchdog.daemon.ending;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pgwatchdog.awsstandin.AwsStandIn;
import org.pgwatchdog.awsstandin.imds.Announcement;
import org.pgwatchdog.awsstandin.world.WorldBuilder;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.NodeSnapshot;
import org.pgwatchdog.core.model.QuorumStatus;
import org.pgwatchdog.core.model.WatchdogState;
import org.pgwatchdog.daemon.Samples;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.status.EventHistory;
import org.pgwatchdog.daemon.status.HistoryEntry;
import org.pgwatchdog.daemon.status.NoticeLog;
import org.pgwatchdog.vip.aws.imds.InstanceMetadata;

/// The watch against the metadata service of a stand-in for AWS.
class HostWatchTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final String INSTANCE = "i-00000000000000001";

    private final AwsStandIn aws =
            AwsStandIn.start(
                    new WorldBuilder("ap-northeast-1", "123456789012").instance(INSTANCE).build());
    private final EventHistory history = new EventHistory(InstantSource.system());
    private final List<String> orders = new CopyOnWriteArrayList<>();
    private final List<Event> events = new CopyOnWriteArrayList<>();
    private volatile ClusterSnapshot cluster = leading(false);
    private final HostWatch watch =
            new HostWatch(
                    new InstanceMetadata(aws.imds(INSTANCE)),
                    new HostWatch.Node(
                            () -> CompletableFuture.completedFuture(cluster),
                            () -> true,
                            cause -> {
                                orders.add(cause);
                                return CompletableFuture.completedFuture(
                                        ControlAnswer.failed("a backend fails over"));
                            },
                            new LeaderEligibility(events::add),
                            true,
                            new NoticeLog(history)));

    @AfterEach
    void stop() {
        watch.close();
        aws.close();
    }

    @Test
    void aPausedClusterStaysAsItIsUntilItIsResumed() {
        cluster = leading(true);
        announce(new Announcement.Interruption("terminate", Instant.now().plusSeconds(120)));
        watch.watch(true);
        await().atMost(LIMIT).until(() -> told("the cluster is paused") == 1);
        assertThat(orders).isEmpty();
        cluster = leading(false);
        await().atMost(LIMIT).until(() -> told("not handed over yet: a backend fails over") == 1);
        assertThat(orders)
                .singleElement()
                .asString()
                .startsWith("AWS is reclaiming this Spot Instance: terminate at ");
        assertThat(events).isEmpty();
    }

    @Test
    void aNoticeStandsWhileTheServiceIsSilentAndEndsWithItsWithdrawal() {
        cluster = Samples.snapshot(WatchdogState.LEADER);
        announce(new Announcement.TargetLifecycleState("Terminated"));
        watch.watch(true);
        await().atMost(LIMIT).until(() -> told("no other node can lead") == 1);
        assertThat(watch.termination()).get().asString().contains("Terminated");
        aws.unplug(INSTANCE);
        await().pollDelay(Duration.ofSeconds(2))
                .until(() -> told("AWS no longer announces the termination") == 0);
        aws.metadata().announce(INSTANCE, List.of());
        aws.plug(INSTANCE);
        await().atMost(LIMIT).until(() -> told("AWS no longer announces the termination") == 1);
        assertThat(watch.termination()).isEmpty();
        assertThat(orders).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "true, 0, PT0.5S",
        "true, 1, PT1S",
        "true, 6, PT30S",
        "false, 0, PT5S",
        "false, 1, PT10S",
        "false, 2147483647, PT30S"
    })
    void oneMissedAnswerMakesNobodyBlind(boolean urgent, int unanswered, Duration pause) {
        assertThat(HostWatch.pause(urgent, unanswered)).isEqualTo(pause);
    }

    private void announce(Announcement one) {
        aws.metadata().announce(INSTANCE, List.of(one));
    }

    private long told(String part) {
        return history.entries().stream()
                .map(HistoryEntry::text)
                .filter(text -> text.contains(part))
                .count();
    }

    /// A leader with a standby that could succeed it.
    private static ClusterSnapshot leading(boolean paused) {
        NodeSnapshot other = Samples.node(1, WatchdogState.STANDBY);
        NodeSnapshot standby =
                new NodeSnapshot(
                        other.address(),
                        other.state(),
                        other.inState(),
                        other.membership(),
                        other.name(),
                        other.delegateIp(),
                        other.priority(),
                        other.lostReason(),
                        other.lastHeard(),
                        other.kind(),
                        other.version(),
                        true,
                        true,
                        true);
        return new ClusterSnapshot(
                NodeId.of(0),
                Optional.of(NodeId.of(0)),
                7,
                QuorumStatus.EXIST,
                1,
                1,
                2,
                true,
                ClusterSnapshot.VipPhase.ESCALATED,
                List.of(Samples.node(0, WatchdogState.LEADER), standby),
                Optional.empty(),
                paused);
    }
}
