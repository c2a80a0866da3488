package org.pgwatchdog.daemon.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.bridge.access.ClientHold;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.peer.ScriptedChannel;
import org.pgwatchdog.daemon.status.EventHistory;
import org.pgwatchdog.daemon.status.NoticeLog;

final class PrimaryFollowerTest {
    private static final Duration AMPLE = Duration.ofMinutes(1);

    private final List<Supplier<Optional<String>>> requests = new ArrayList<>();
    private final EventHistory history = new EventHistory(Clock.systemUTC());

    @Test
    void aHandoverDoesNotBeginAfterItsTimeLimit() {
        PrimaryFollower follower = follower(_ -> new CompletableFuture<>());

        assertThat(
                        follower.move(
                                ScriptedChannel.PEER,
                                "test",
                                Duration.ofMillis(1),
                                Optional::empty))
                .isFalse();
        assertThat(requests.getFirst().get()).contains("that node could not be checked in time");
    }

    @Test
    void anUnfitTargetIsAskedOnlyOnceAndIsReported() {
        PrimaryFollower follower =
                follower(_ ->
                        CompletableFuture.completedFuture(ControlAnswer.failed("it is not fit")));

        assertThat(follower.move(ScriptedChannel.PEER, "test", AMPLE, Optional::empty)).isFalse();
        assertThat(requests).hasSize(1);
        assertThat(history.entries()).anyMatch(entry -> entry.text().endsWith("it is not fit"));
    }

    @Test
    void theLastCheckCanCancelTheHandover() {
        PrimaryFollower follower =
                follower(objection ->
                        CompletableFuture.completedFuture(
                                objection
                                        .get()
                                        .map(ControlAnswer::failed)
                                        .orElse(ControlAnswer.done(""))));

        assertThat(follower.move(ScriptedChannel.PEER, "test", AMPLE, () -> Optional.of("no")))
                .isFalse();
        assertThat(follower.move(ScriptedChannel.PEER, "test", AMPLE, Optional::empty)).isTrue();
    }

    @Test
    void onlyTheAnnouncedSwitchoverIsTakenOver() {
        var channel = new ScriptedChannel();
        var handover =
                new SwitchoverHandover(
                        follower(_ -> new CompletableFuture<>()),
                        channel.connect(),
                        ClientHold.none());

        assertThat(handover.takeOver(1, 0, Set.of(ScriptedChannel.PEER))).isFalse();
        assertThat(channel.receive("expect-switchover 1 0")).isEqualTo("expect-switchover 1 0");
        assertThat(handover.takeOver(1, 2, Set.of(ScriptedChannel.PEER))).isFalse();
    }

    private PrimaryFollower follower(
            Function<Supplier<Optional<String>>, CompletionStage<ControlAnswer>> answers) {
        PrimaryFollower.Handover handover =
                (_, _, objection) -> {
                    requests.add(objection);
                    return answers.apply(objection);
                };
        return new PrimaryFollower(
                new PrimaryFollower.Node(
                        () -> fail("settings"),
                        () -> fail("snapshot"),
                        _ -> {},
                        handover,
                        () -> -1,
                        new NoticeLog(history)),
                Optional.empty());
    }
}
