package org.pgwatchdog.daemon.status;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.core.effect.NoticeLevel;
import org.pgwatchdog.core.model.HybridTime;
import org.pgwatchdog.daemon.json.JsonIn;
import org.pgwatchdog.daemon.json.JsonOut;

/// One event in a node's history.
///
/// @param sequence the event's number, counted from 1 across restarts and unique on its node
/// @param at the time on this node's wall clock
/// @param stamp the time on this node's hybrid clock, which orders the events of several nodes
/// @param code the stable name of the kind of event: a notice code, or a code of the daemon
/// @param takeover present if the event is a change of leadership
/// @param promotion present if the event summarizes a change of the primary
public record HistoryEntry(
        long sequence,
        Instant at,
        HybridTime stamp,
        String code,
        NoticeLevel level,
        String text,
        Optional<Takeover> takeover,
        Optional<Promotion> promotion,
        EventDetails details) {
    /// The code for a change of leadership as this node saw it.
    public static final String TAKEOVER = "TAKEOVER";

    /// The code for a new leader that now holds the virtual IP.
    public static final String TAKEOVER_DONE = "TAKEOVER_DONE";

    /// The code for an action on a PostgreSQL server with `manage_replication`.
    public static final String REPLICATION = "REPLICATION";

    /// The code for a change of the primary that another node has carried out.
    static final String PRIMARY_CHANGE_SEEN = "PRIMARY_CHANGE_SEEN";

    /// The code for what the bridge says about backends and the operator's commands for them.
    public static final String BRIDGE = "BRIDGE";

    private static final DateTimeFormatter CLOCK = DateTimeFormatter.ofPattern("HH:mm:ss.SSS");

    /// Maximum length of an event's text, in characters; the rest is cut off.
    static final int TEXT_LENGTH_MAX = 1_000;

    /// Maximum length of an event's code, in characters; events with a longer one are rejected.
    private static final int CODE_LENGTH_MAX = 64;

    /// Maximum sequence number; a greater one means that the file is damaged.
    private static final long SEQUENCE_MAX = 1L << 53;

    public HistoryEntry {
        if (sequence < 1 || sequence > SEQUENCE_MAX) {
            throw new IllegalArgumentException(
                    "the event number " + sequence + " is not within 1.." + SEQUENCE_MAX);
        }
        if (code.isEmpty() || code.length() > CODE_LENGTH_MAX) {
            throw new IllegalArgumentException(
                    "an event code of "
                            + code.length()
                            + " characters is not within 1.."
                            + CODE_LENGTH_MAX);
        }
    }

    /// An event without details that does not summarize a change of the primary.
    public HistoryEntry(
            long sequence,
            Instant at,
            HybridTime stamp,
            String code,
            NoticeLevel level,
            String text,
            Optional<Takeover> takeover) {
        this(sequence, at, stamp, code, level, text, takeover, Optional.empty(), EventDetails.NONE);
    }

    public JsonObject toJson() {
        return new JsonOut()
                .put("sequence", sequence)
                .put("at", at)
                .put("stamp", stamp.toString())
                .put("code", code)
                .put("level", level.name())
                .put("text", text)
                .putIfPresent("takeover", takeover.map(Takeover::toJson))
                .putIfPresent("promotion", promotion.map(Promotion::toJson))
                .putIfPresent("details", details.toJson())
                .tree();
    }

    /// Reads the result of [#toJson].
    ///
    /// @throws IllegalArgumentException if `json` is not an event
    public static HistoryEntry fromJson(JsonObject json) {
        return of(new JsonIn(json));
    }

    /// Reads an array of the results of [#toJson].
    public static List<HistoryEntry> listOf(JsonElement array) {
        return array.getAsJsonArray().asList().stream()
                .map(JsonIn::of)
                .map(HistoryEntry::of)
                .toList();
    }

    /// Reads one line of a file or of a peer's answer.
    ///
    /// @throws IllegalArgumentException if the line is not an event
    public static HistoryEntry parse(String line) {
        return of(JsonIn.parse(line));
    }

    private static HistoryEntry of(JsonIn json) {
        return new HistoryEntry(
                json.wholeLong("sequence"),
                json.moment("at"),
                HybridTime.parse(json.text("stamp")),
                json.text("code"),
                NoticeLevel.valueOf(json.text("level")),
                cut(json.text("text")),
                json.optional("takeover", json::object).map(Takeover::of),
                json.optional("promotion", json::object).map(Promotion::of),
                json.optional("details", json::object)
                        .map(EventDetails::fromJson)
                        .orElseGet(() ->
                                EventDetails.ofEarlierRelease(
                                        json.text("code"), json.text("text"))));
    }

    /// One line for people, with local time in `zone`.
    public String toLine(ZoneId zone) {
        return plain(
                "%s %-5s %-20s %s".formatted(CLOCK.format(at.atZone(zone)), level, code, text));
    }

    /// Replaces control characters, which could confuse a terminal. Names and reasons in the line may come from peers.
    public static String plain(String line) {
        return line.replaceAll("[\\p{Cc}\\p{Cf}]", "?").stripTrailing();
    }

    /// The first [#TEXT_LENGTH_MAX] characters of `text`.
    static String cut(String text) {
        return text.length() > TEXT_LENGTH_MAX ? text.substring(0, TEXT_LENGTH_MAX) : text;
    }

    HistoryEntry numbered(long number) {
        return new HistoryEntry(number, at, stamp, code, level, text, takeover, promotion, details);
    }

    HistoryEntry with(Promotion summary) {
        return new HistoryEntry(
                sequence, at, stamp, code, level, text, takeover, Optional.of(summary), details);
    }
}
