package org.pgwatchdog.daemon.explain;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Predicate;
import org.pgwatchdog.core.effect.NoticeLevel;
import org.pgwatchdog.daemon.json.JsonIn;
import org.pgwatchdog.daemon.json.JsonOut;
import org.pgwatchdog.daemon.status.HistoryEntry;
import org.pgwatchdog.daemon.status.PrimaryHistory;

/// A question to another node about its history.
sealed interface HistoryQuestion {
    /// Maximum number of events about takeovers in an answer; the newest are chosen.
    static final int TAKEOVER_FACTS_MAX = 100;

    /// Maximum number of errors about backends in an answer; the newest are chosen.
    static final int BACKEND_ERRORS_MAX = 8;

    /// Maximum number of events about promotions in an answer; the newest are chosen.
    static final int PROMOTION_EVENTS_MAX = 200;

    /// Asks for the events of the latest promotion that the node has carried out.
    record Promotions() implements HistoryQuestion {}

    /// Asks for one event for each change of the primary that the node knows of. A node of an earlier release takes this
    /// for [Promotions], or does not answer. [PrimaryHistory] can read both answers.
    record PrimaryChanges() implements HistoryQuestion {}

    /// Asks for the newest errors about backends.
    record OfBackends() implements HistoryQuestion {}

    /// Asks for the newest events about takeovers.
    record Takeovers() implements HistoryQuestion {}

    /// Asks for all events of a period on the hybrid clock. If there are too many, the answer has the oldest.
    ///
    /// @param fromMillis inclusive
    /// @param untilMillis exclusive
    record Window(long fromMillis, long untilMillis) implements HistoryQuestion {}

    /// The events that match the question, oldest first.
    default List<HistoryEntry> among(List<HistoryEntry> facts) {
        return switch (this) {
            case Takeovers _ ->
                    newest(TAKEOVER_FACTS_MAX, facts, fact -> fact.takeover().isPresent());
            case Promotions _ ->
                    newest(PROMOTION_EVENTS_MAX, PrimaryChange.eventsOfLatest(facts), _ -> true);
            case PrimaryChanges _ -> PrimaryHistory.events(facts);
            case OfBackends _ ->
                    newest(
                            BACKEND_ERRORS_MAX,
                            facts,
                            fact ->
                                    fact.code().equals(HistoryEntry.BRIDGE)
                                            && fact.level() == NoticeLevel.ERROR);
            case Window(long from, long until) ->
                    facts.stream()
                            .filter(fact -> fact.stamp().millis() >= from)
                            .filter(fact -> fact.stamp().millis() < until)
                            .toList();
        };
    }

    private static List<HistoryEntry> newest(
            int count, List<HistoryEntry> facts, Predicate<HistoryEntry> wanted) {
        List<HistoryEntry> found = facts.stream().filter(wanted).toList();
        return found.subList(Math.max(0, found.size() - count), found.size());
    }

    /// The question as sent to a peer.
    default byte[] toBytes() {
        JsonOut json =
                switch (this) {
                    case Takeovers _ -> new JsonOut().put("ask", "takeovers");
                    case Promotions _ -> new JsonOut().put("ask", "promotions");
                    case PrimaryChanges _ ->
                            new JsonOut().put("ask", "promotions").put("summaries", true);
                    case OfBackends _ -> new JsonOut().put("ask", "backends");
                    case Window(long from, long until) ->
                            new JsonOut()
                                    .put("ask", "window")
                                    .put("from", from)
                                    .put("until", until);
                };
        return json.toString().getBytes(StandardCharsets.UTF_8);
    }

    /// Reads the result of [#toBytes].
    ///
    /// @throws IllegalArgumentException if these bytes are not a question
    static HistoryQuestion parse(byte[] bytes) {
        String text = new String(bytes, StandardCharsets.UTF_8);
        JsonIn json = JsonIn.parse(text);
        return switch (json.text("ask")) {
            case "takeovers" -> new Takeovers();
            case "promotions" -> json.flag("summaries") ? new PrimaryChanges() : new Promotions();
            case "backends" -> new OfBackends();
            case "window" -> new Window(json.wholeLong("from"), json.wholeLong("until"));
            default -> throw new IllegalArgumentException("unknown question: " + text);
        };
    }
}
