package org.pgwatchdog.wire.payload;

import java.util.Optional;
import org.pgwatchdog.core.message.BookMark;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.wire.json.JsonException;
import org.pgwatchdog.wire.json.JsonObject;
import org.pgwatchdog.wire.json.JsonWriter;

/// The JSON object `PgWatchdog` in the backends' status: the version of that status, and the failover that was in
/// progress (docs/development/protocol/peer.md). Never sent to native nodes.
public final class BookMarkPayload {
    private static final String TERM = "BookTerm";
    private static final String NUMBER = "BookNumber";
    private static final String WRITER = "BookWriter";

    private BookMarkPayload() {}

    public static void write(JsonWriter out, BookMark mark) {
        out.beginObject(ExtensionPayload.OBJECT)
                .field(TERM, mark.term())
                .field(NUMBER, mark.number())
                .field(WRITER, mark.writer().value());
        mark.begun().ifPresent(operation -> FailoverPayload.writeOperation(out, operation));
        out.end();
    }

    /// Reads the version; empty if there is none, or one in an unknown form, which a later release may use.
    public static Optional<BookMark> read(JsonObject root) {
        return root.optionalObject(ExtensionPayload.OBJECT).flatMap(BookMarkPayload::mark);
    }

    private static Optional<BookMark> mark(JsonObject object) {
        long term = ExtensionPayload.term(object, TERM);
        long number = object.optionalLong(NUMBER).orElse(0);
        Optional<NodeId> writer = ExtensionPayload.node(object, WRITER);
        if (term < 1 || number < 1 || writer.isEmpty()) {
            return Optional.empty();
        }
        try {
            return Optional.of(
                    new BookMark(
                            term, number, writer.get(), FailoverPayload.readOperation(object)));
        } catch (JsonException _) {
            return Optional.empty();
        }
    }
}
