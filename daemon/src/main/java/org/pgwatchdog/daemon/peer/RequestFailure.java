package org.pgwatchdog.daemon.peer;

import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.model.NodeId;

/// A request between nodes has no result. The message names the other node.
public final class RequestFailure extends IOException {
    private static final long serialVersionUID = 1;

    private final Reason reason;

    /// Why there is no result.
    public enum Reason {
        /// The request needs TLS, so it was not sent or not accepted.
        NO_TLS("may connect without TLS; upgrade it, and do not set peer_tls = 'optional'"),
        /// The request was not sent.
        NOT_CONNECTED("is not connected"),
        /// The node may have carried out the request, or may still do so.
        NO_REPLY("does not answer"),
        /// The same, but the node was lost before the timeout.
        LOST("was lost before it reported the result; see pgwatchdog status"),
        /// The same, but the waiting thread was interrupted.
        INTERRUPTED("has not answered yet, and the local daemon is stopping"),
        /// Each type of request defines what else this can mean.
        EMPTY_REPLY("is starting, or runs an earlier release; try again, or upgrade all nodes"),
        /// The request or the reply cannot be read.
        MALFORMED("has sent a message that is not understood; upgrade all nodes"),
        /// The node could not carry out the request. The cause says why.
        FAILED("reports an error");

        private final String text;

        Reason(String text) {
            this.text = text;
        }
    }

    RequestFailure(NodeId node, Reason reason) {
        this(node, reason, null);
    }

    RequestFailure(NodeId node, Reason reason, @Nullable Throwable cause) {
        super(
                "node "
                        + node
                        + " "
                        + reason.text
                        + (reason == Reason.FAILED && cause != null
                                ? ": " + cause.getMessage()
                                : ""),
                cause);
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }

    /// The explanation for a message that has already named the node.
    public String explanation() {
        return reason == Reason.FAILED ? causeMessage() : "it " + reason.text;
    }

    /// The message of the parser or the handler that has failed.
    public String causeMessage() {
        return String.valueOf(Objects.requireNonNullElse(getCause(), this).getMessage());
    }
}
