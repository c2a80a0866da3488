package org.pgwatchdog.daemon.key;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.json.JsonIn;
import org.pgwatchdog.daemon.json.JsonOut;
import org.pgwatchdog.daemon.peer.PeerRequests;
import org.pgwatchdog.daemon.peer.RequestFailure;
import org.pgwatchdog.daemon.peer.RequestType;
import org.pgwatchdog.daemon.peer.RequestType.Codec;
import org.pgwatchdog.daemon.peer.RequestType.Tls;

/// The request for one step of a key change. Steps and their replies contain keys, so they need TLS.
public final class KeyRequests {
    /// How long a peer may take for one step. After that the change stops, and can be resumed.
    private static final Duration STEP_MAX = Duration.ofSeconds(45);

    static final RequestType<Step, KeyState> STEP =
            new RequestType<>(
                    "key ",
                    new Codec<>(Step::format, Step::parse),
                    new Codec<>(
                            state -> ControlAnswer.of(state.toJson()).toJson(),
                            KeyRequests::parseReply),
                    failure -> ControlAnswer.failed(errorText(failure)).toJson(),
                    _ -> STEP_MAX,
                    Tls.REQUIRED);

    /// [#toString] reveals no key.
    record Step(KeyStep step, String key) {
        private String format() {
            return new JsonOut().put("step", step.name()).put("key", key).toString();
        }

        private static Step parse(String text) {
            JsonIn json = JsonIn.parse(text);
            return new Step(KeyStep.valueOf(json.text("step")), json.text("key"));
        }

        @Override
        public String toString() {
            return step.name();
        }
    }

    private KeyRequests() {}

    /// Applies the requested steps to this node's key.
    public static void register(PeerRequests peers, LocalKey local) {
        peers.register(
                STEP, (_, request) -> Optional.of(local.take(request.step(), request.key())));
    }

    private static KeyState parseReply(String text) throws IOException {
        ControlAnswer answer = ControlAnswer.parse(text);
        if (!answer.done()) {
            throw new IOException(answer.text());
        }
        return KeyState.of(JsonIn.of(answer.data()));
    }

    private static String errorText(RequestFailure failure) {
        return switch (failure.reason()) {
            case NO_TLS ->
                    "it allows connections without TLS; do not set peer_tls = 'optional' there";
            case MALFORMED -> "it does not understand the request; upgrade all nodes";
            default -> failure.explanation();
        };
    }
}
