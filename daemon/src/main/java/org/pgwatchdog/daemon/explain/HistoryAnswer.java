package org.pgwatchdog.daemon.explain;

import com.google.gson.JsonObject;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.pgwatchdog.daemon.json.JsonIn;
import org.pgwatchdog.daemon.json.JsonOut;
import org.pgwatchdog.daemon.peer.HistoryProvider;
import org.pgwatchdog.daemon.status.HistoryEntry;

/// A node's answer to a question about its history. Encoded as a line with the time, followed by one event per line.
///
/// @param now the node's wall clock when it answered
/// @param leftOut the number of matching events that did not fit
/// @param facts the events, oldest first
record HistoryAnswer(Instant now, int leftOut, List<HistoryEntry> facts) {
    /// Bytes reserved for the first line.
    private static final int HEAD_BYTES_MAX = 200;

    /// Maximum number of events of one node in an answer. Further ones are left out and counted.
    private static final int FACTS_PER_NODE_MAX = 400;

    HistoryAnswer {
        facts = List.copyOf(facts);
    }

    /// The answer of a node with these events. If not all fit, it contains the oldest events of a window, or the newest
    /// about takeovers.
    static HistoryAnswer to(HistoryQuestion question, List<HistoryEntry> all, Instant now) {
        List<HistoryEntry> asked = question.among(all);
        List<HistoryEntry> chosen = new ArrayList<>();
        boolean newestFirst = question instanceof HistoryQuestion.Takeovers;
        int bytes = HEAD_BYTES_MAX;
        for (HistoryEntry fact : newestFirst ? asked.reversed() : asked) {
            bytes += line(fact.toJson()).length;
            if (bytes > HistoryProvider.ANSWER_BYTES_MAX || chosen.size() == FACTS_PER_NODE_MAX) {
                break;
            }
            chosen.add(fact);
        }
        return new HistoryAnswer(
                now, asked.size() - chosen.size(), newestFirst ? chosen.reversed() : chosen);
    }

    byte[] toBytes() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.writeBytes(line(new JsonOut().put("now", now).put("leftOut", leftOut).tree()));
        facts.forEach(fact -> bytes.writeBytes(line(fact.toJson())));
        return bytes.toByteArray();
    }

    /// @throws IllegalArgumentException if these bytes are not an answer
    static HistoryAnswer parse(byte[] bytes) {
        if (bytes.length > HistoryProvider.ANSWER_BYTES_MAX) {
            throw new IllegalArgumentException(
                    bytes.length
                            + " bytes, at most "
                            + HistoryProvider.ANSWER_BYTES_MAX
                            + " are read");
        }
        List<String> lines = new String(bytes, StandardCharsets.UTF_8).lines().toList();
        if (lines.isEmpty()) {
            throw new IllegalArgumentException("nothing");
        }
        JsonIn head = JsonIn.parse(lines.getFirst());
        return new HistoryAnswer(
                head.moment("now"),
                head.whole("leftOut"),
                lines.stream().skip(1).map(HistoryEntry::parse).toList());
    }

    private static byte[] line(JsonObject json) {
        return (json + "\n").getBytes(StandardCharsets.UTF_8);
    }
}
