package org.pgwatchdog.daemon.http;

import java.util.concurrent.CompletionStage;

/// The source of server-sent events for open pages. Called on the event loop, at most once a second and only while a
/// page is open; must not block.
@FunctionalInterface
public interface HttpFeed {
    CompletionStage<Moment> now();

    /// The current content.
    ///
    /// @param stable the part whose change is sent to open pages; without values that change constantly
    /// @param text the content, one line
    record Moment(String stable, String text) {}
}
