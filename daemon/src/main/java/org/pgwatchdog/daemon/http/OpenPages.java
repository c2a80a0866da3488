package org.pgwatchdog.daemon.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.util.concurrent.ScheduledFuture;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The open pages of one feed. Each receives the current content at once and then every change, as server-sent events.
/// The feed is read once a second, and only while a page is open. Used on the event loop only.
final class OpenPages {
    private static final Logger LOG = LoggerFactory.getLogger(OpenPages.class);

    /// How often the content is compared while a page is open.
    private static final Duration LOOK_INTERVAL = Duration.ofSeconds(1);

    /// Number of comparisons without a change after which the content is sent anyway. Pages then see that the node is
    /// alive, and the node notices closed pages.
    static final int QUIET_LOOKS_MAX = 15;

    /// Maximum number of open pages that receive events. Further ones are refused with an explanation.
    static final int OPEN_PAGES_MAX = 16;

    private final EventLoop loop;
    private final HttpFeed feed;
    private final List<Channel> pages = new ArrayList<>();
    private @Nullable ScheduledFuture<?> looks;
    private boolean looking;

    /// The content that all pages have received; null if a page has not received any yet.
    private @Nullable String told;

    /// The number of reads since the last event.
    private int quiet;

    OpenPages(EventLoop loop, HttpFeed feed) {
        this.loop = loop;
        this.feed = feed;
    }

    boolean isFull() {
        return pages.size() >= OPEN_PAGES_MAX;
    }

    /// Sends events to this page until it is closed. The response headers have already been sent.
    void add(Channel page) {
        pages.add(page);
        page.closeFuture().addListener(_ -> remove(page));
        told = null;
        if (looks == null) {
            long interval = LOOK_INTERVAL.toMillis();
            looks = loop.scheduleAtFixedRate(this::look, interval, interval, TimeUnit.MILLISECONDS);
        }
        look();
    }

    private void remove(Channel page) {
        pages.remove(page);
        if (pages.isEmpty() && looks != null) {
            looks.cancel(false);
            looks = null;
        }
    }

    private void look() {
        if (looking) {
            return;
        }
        looking = true;
        feed.now()
                .whenCompleteAsync(
                        (moment, failure) -> {
                            looking = false;
                            if (failure == null) {
                                tell(moment.stable(), "data: " + moment.text());
                            } else {
                                LOG.debug("the open status pages could not be updated", failure);
                                tell("", "event: trouble\ndata: the core does not answer");
                            }
                        },
                        loop);
    }

    private void tell(String stable, String event) {
        quiet++;
        if (stable.equals(told) && quiet < QUIET_LOOKS_MAX) {
            return;
        }
        told = stable;
        quiet = 0;
        byte[] bytes = (event + "\n\n").getBytes(StandardCharsets.UTF_8);
        for (Channel page : List.copyOf(pages)) {
            if (page.isWritable()) {
                var _ = page.writeAndFlush(new DefaultHttpContent(Unpooled.wrappedBuffer(bytes)));
            } else { // The page does not read; it may connect again.
                var _ = page.close();
            }
        }
    }
}
