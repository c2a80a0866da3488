package org.pgwatchdog.daemon.peer;

import java.io.IOException;
import java.time.Duration;
import java.util.function.Function;

/// The definition of one type of request between nodes. Nodes of other releases depend on its texts (docs/development/protocol/peer.md).
///
/// @param prefix precedes the text of a request; the receiver selects the type with the longest matching prefix
/// @param errorReply the reply to a request that the receiver refuses, cannot read or cannot carry out
/// @param timeout how long the sender waits for the reply
/// @param <Q> the request, which is limited to [PeerRpc#QUESTION_BYTES_MAX] bytes
/// @param <R> the reply
public record RequestType<Q, R>(
        String prefix,
        Codec<Q> request,
        Codec<R> reply,
        Function<RequestFailure, String> errorReply,
        Function<Q, Duration> timeout,
        Tls tls) {

    /// Whether both nodes insist that every connection between them uses TLS.
    public enum Tls {
        REQUIRED,
        OPTIONAL
    }

    /// Reads a value from its text.
    public interface Parser<T> {
        /// Returns the value.
        ///
        /// @throws IllegalArgumentException if the text is malformed
        /// @throws IOException if the text is an error reply
        T parse(String text) throws IOException;
    }

    /// Converts between a value and its text.
    public record Codec<T>(Function<T, String> formatter, Parser<T> parser) {
        /// The value is the text itself.
        public static final Codec<String> TEXT = new Codec<>(text -> text, text -> text);

        /// The same format with a prefix, which distinguishes a reply from that of a node that does not know the request.
        public Codec<T> withPrefix(String prefix) {
            return new Codec<>(
                    value -> prefix + formatter.apply(value),
                    text -> {
                        if (!text.startsWith(prefix)) {
                            throw new IllegalArgumentException(
                                    "the text does not begin with " + prefix);
                        }
                        return parser.parse(text.substring(prefix.length()));
                    });
        }
    }
}
