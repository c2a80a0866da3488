package org.pgwatchdog.daemon.http;

import java.util.concurrent.CompletionStage;

/// Answers the requests for one path. Called on the event loop; must not block.
@FunctionalInterface
public interface HttpPage {
    /// Answers one request.
    ///
    /// @param accept the `Accept` header; empty if there is none
    CompletionStage<HttpAnswer> answer(String accept);

    /// The same for a page that reads the path or the query.
    ///
    /// @param target the path with its query, as it was sent
    default CompletionStage<HttpAnswer> answer(String target, String accept) {
        return answer(accept);
    }
}
