package org.pgwatchdog.replication.planned;

import org.pgwatchdog.replication.Reply;

/// How a node rejects a request that its release does not have. Released nodes send no code for this, so the text is a part of
/// the protocol and must not change.
public final class UnknownRequest {
    public static final String TEXT = "this version knows no such ";

    private UnknownRequest() {}

    public static boolean isCauseOf(Reply reply) {
        return reply.failure().cause().contains(TEXT);
    }
}
