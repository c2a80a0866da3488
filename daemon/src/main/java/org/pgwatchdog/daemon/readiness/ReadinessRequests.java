package org.pgwatchdog.daemon.readiness;

import java.io.IOException;
import java.util.Optional;
import java.util.function.Function;
import org.pgwatchdog.daemon.failover.OrderJson;
import org.pgwatchdog.daemon.peer.PeerRequests;
import org.pgwatchdog.daemon.peer.RequestType;
import org.pgwatchdog.daemon.peer.RequestType.Codec;
import org.pgwatchdog.daemon.peer.RequestType.Tls;

/// The request that carries a [HostQuestion]. A node that has no answer replies with the prefix alone.
final class ReadinessRequests {
    private static final String PREFIX = "readiness ";
    private static final String LATE = "it has not answered in time";

    static final RequestType<HostQuestion, HostAnswer> QUESTION =
            new RequestType<>(
                    PREFIX,
                    OrderJson.codec(HostQuestion.class),
                    new Codec<HostAnswer>(OrderJson::text, ReadinessRequests::parseReply)
                            .withPrefix(PREFIX),
                    _ -> PREFIX,
                    question -> question.kind().limit(),
                    Tls.OPTIONAL);

    private ReadinessRequests() {}

    /// Answers the questions with this function. Without TLS, the checksums of passwords are omitted.
    static void register(PeerRequests peers, Function<HostQuestion, Optional<HostAnswer>> host) {
        peers.register(
                QUESTION,
                (sender, question) -> {
                    HostAnswer answer =
                            host.apply(question).orElseThrow(() -> new IOException(LATE));
                    return Optional.of(peers.isSecure(sender) ? answer : answer.withoutPasswords());
                });
    }

    private static HostAnswer parseReply(String text) throws IOException {
        if (text.isEmpty()) {
            throw new IOException(LATE);
        }
        return OrderJson.codec(HostAnswer.class).parser().parse(text);
    }
}
