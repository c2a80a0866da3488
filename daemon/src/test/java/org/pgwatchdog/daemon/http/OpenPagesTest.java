package org.pgwatchdog.daemon.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpContent;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// What open pages are told, second by second of a clock that the test turns.
class OpenPagesTest {
    private final EmbeddedChannel clock = new EmbeddedChannel();
    private final OpenPages pages = new OpenPages(clock.eventLoop(), this::now);
    private CompletionStage<HttpFeed.Moment> present = moment("calm", "one");
    private int looks;

    @BeforeEach
    void freeze() {
        clock.freezeTime();
    }

    @Test
    void aPageIsToldThePresentAndThenOnlyWhatChanged() {
        EmbeddedChannel page = opened();
        assertThat(toldTo(page)).isEqualTo("data: one\n\n");
        present = moment("calm", "two");
        pass(3);
        assertThat(toldTo(page)).as("only times went on").isEmpty();
        present = moment("storm", "three");
        pass(2);
        assertThat(toldTo(page)).isEqualTo("data: three\n\n");
    }

    @Test
    void aLongCalmIsToldTooSoThatPageAndNodeKnowOfEachOther() {
        EmbeddedChannel page = opened();
        assertThat(toldTo(page)).isNotEmpty();
        pass(OpenPages.QUIET_LOOKS_MAX - 1);
        assertThat(toldTo(page)).isEmpty();
        pass(1);
        assertThat(toldTo(page)).isEqualTo("data: one\n\n");
    }

    @Test
    void nobodyLooksWhileNoPageIsOpen() {
        pass(5);
        assertThat(looks).isZero();
        EmbeddedChannel page = opened();
        pass(2);
        assertThat(looks).isEqualTo(3);
        var _ = page.close();
        pass(10);
        assertThat(looks).isEqualTo(3);
    }

    @Test
    void aSecondPageIsToldAtOnce() {
        opened();
        pass(1);
        assertThat(toldTo(opened())).isEqualTo("data: one\n\n");
    }

    @Test
    void aCoreThatDoesNotAnswerIsToldOnce() {
        EmbeddedChannel page = opened();
        assertThat(toldTo(page)).isNotEmpty();
        present = CompletableFuture.failedStage(new IllegalStateException("no core"));
        pass(3);
        assertThat(toldTo(page)).isEqualTo("event: trouble\ndata: the core does not answer\n\n");
    }

    @Test
    void aSlowAnswerIsNotAskedForTwice() {
        CompletableFuture<HttpFeed.Moment> slow = new CompletableFuture<>();
        present = slow;
        EmbeddedChannel page = opened();
        pass(5);
        assertThat(looks).isOne();
        slow.complete(new HttpFeed.Moment("late", "late"));
        clock.runPendingTasks();
        assertThat(toldTo(page)).isEqualTo("data: late\n\n");
    }

    @Test
    void aPageThatDoesNotReadIsClosed() {
        EmbeddedChannel page = opened();
        page.unsafe().outboundBuffer().setUserDefinedWritability(1, false);
        present = moment("storm", "three");
        pass(1);
        assertThat(page.isOpen()).isFalse();
    }

    private CompletionStage<HttpFeed.Moment> now() {
        looks++;
        return present;
    }

    private static CompletionStage<HttpFeed.Moment> moment(String stable, String text) {
        return CompletableFuture.completedStage(new HttpFeed.Moment(stable, text));
    }

    private EmbeddedChannel opened() {
        EmbeddedChannel page = new EmbeddedChannel();
        pages.add(page);
        clock.runPendingTasks();
        return page;
    }

    private void pass(int seconds) {
        for (int second = 0; second < seconds; second++) {
            clock.advanceTimeBy(1, TimeUnit.SECONDS);
            clock.runPendingTasks(); // A look,
            clock.runPendingTasks(); // and what it found.
        }
    }

    private static String toldTo(EmbeddedChannel page) {
        StringBuilder text = new StringBuilder();
        for (HttpContent part = page.readOutbound(); part != null; part = page.readOutbound()) {
            text.append(part.content().toString(StandardCharsets.UTF_8));
            part.release();
        }
        return text.toString();
    }
}
