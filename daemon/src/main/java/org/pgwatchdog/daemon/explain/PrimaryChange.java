package org.pgwatchdog.daemon.explain;

import static org.pgwatchdog.replication.PromotionEvent.PRIMARY_CHANGED;
import static org.pgwatchdog.replication.PromotionEvent.PROMOTION_CANDIDATE;
import static org.pgwatchdog.replication.PromotionEvent.PROMOTION_CHOICE;
import static org.pgwatchdog.replication.PromotionEvent.PROMOTION_LOSS;
import static org.pgwatchdog.replication.PromotionEvent.PROMOTION_STARTED;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.model.HybridTime;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.json.JsonOut;
import org.pgwatchdog.daemon.status.HistoryEntry;
import org.pgwatchdog.replication.PromotionEvent;

/// The latest promotion of a standby, as the node that carried it out has recorded it. Pure.
///
/// @param node the history of that node
/// @param choice the event that precedes the command to promote
/// @param events the events of this failover or switchover, oldest first
record PrimaryChange(PeerHistory node, HistoryEntry choice, List<HistoryEntry> events) {
    /// The codes of the events that a promotion records.
    private static final Set<String> CODES =
            Arrays.stream(PromotionEvent.values())
                    .map(Enum::name)
                    .collect(Collectors.toUnmodifiableSet());

    /// The codes of other events that the timeline shows.
    private static final Set<String> RELATED =
            Set.of(
                    HistoryEntry.BRIDGE,
                    HistoryEntry.TAKEOVER,
                    HistoryEntry.TAKEOVER_DONE,
                    HistoryEntry.REPLICATION,
                    "PRIMARY_IP_ASSIGNED",
                    "PRIMARY_IP_RELEASED",
                    "PRIMARY_IP_WAITING",
                    "PRIMARY_IP_FAILED",
                    NoticeCode.PEER_LOST.name(),
                    NoticeCode.PRIMARY_FENCED.name(),
                    NoticeCode.FAILOVER_DECIDED.name(),
                    NoticeCode.FAILOVER_EXPIRED.name(),
                    NoticeCode.FAILOVER_STARTED.name(),
                    NoticeCode.FAILOVER_RESUMED.name(),
                    NoticeCode.FAILOVER_ENDED.name());

    /// How far the timeline extends before the first and after the last event of the promotion.
    private static final Duration MARGIN = Duration.ofSeconds(30);

    PrimaryChange {
        events = List.copyOf(events);
    }

    /// One event of the timeline.
    ///
    /// @param at its time on the asking node's clock
    private record Line(int node, HistoryEntry event, Instant at) {}

    /// Returns the latest promotion in the answers to [HistoryQuestion.Promotions].
    static Optional<PrimaryChange> latest(CollectedHistories histories) {
        return histories.witnesses().stream()
                .flatMap(one -> latest(one).stream())
                .max(Comparator.comparing(PrimaryChange::stamp));
    }

    private static Optional<PrimaryChange> latest(PeerHistory node) {
        List<HistoryEntry> events = eventsOfLatest(node.facts());
        return events.reversed().stream()
                .filter(one -> is(one, PROMOTION_CHOICE))
                .findFirst()
                .map(choice -> new PrimaryChange(node, choice, events));
    }

    /// Returns the events of the last failover or switchover in one node's history that has chosen a successor.
    static List<HistoryEntry> eventsOfLatest(List<HistoryEntry> history) {
        List<HistoryEntry> all =
                history.stream().filter(one -> CODES.contains(one.code())).toList();
        int choice = all.size() - 1;
        while (choice >= 0 && !is(all.get(choice), PROMOTION_CHOICE)) {
            choice--;
        }
        if (choice < 0) {
            return List.of();
        }
        int from = choice;
        while (from > 0 && !is(all.get(from), PROMOTION_STARTED)) {
            from--;
        }
        int until = choice + 1;
        while (until < all.size() && !is(all.get(until), PROMOTION_STARTED)) {
            until++;
        }
        return all.subList(from, until);
    }

    private static boolean is(HistoryEntry event, PromotionEvent code) {
        return event.code().equals(code.name());
    }

    HybridTime stamp() {
        return choice.stamp();
    }

    /// The period for which the nodes are asked.
    HistoryQuestion.Window window() {
        return new HistoryQuestion.Window(
                events.getFirst().stamp().millis() - MARGIN.toMillis(),
                events.getLast().stamp().millis() + MARGIN.toMillis());
    }

    /// The explanation as text and JSON.
    ///
    /// @param histories the answers to [#window]
    ControlAnswer explain(CollectedHistories histories, ZoneId zone) {
        List<Line> lines = lines(histories);
        return new ControlAnswer(true, text(lines, histories, zone), json(lines, histories).tree());
    }

    private Instant began() {
        return node.corrected(events.getFirst().at());
    }

    private List<String> texts(PromotionEvent code) {
        return events.stream().filter(one -> is(one, code)).map(HistoryEntry::text).toList();
    }

    private Optional<String> last(PromotionEvent code) {
        return texts(code).reversed().stream().findFirst();
    }

    private static int leftOut(CollectedHistories histories) {
        return histories.witnesses().stream().mapToInt(PeerHistory::leftOut).sum();
    }

    /// The promotion's own events are always included, even if they did not fit into the answer about the period.
    private List<Line> lines(CollectedHistories histories) {
        List<Line> lines = new ArrayList<>();
        events.forEach(one -> lines.add(new Line(node.id(), one, node.corrected(one.at()))));
        for (PeerHistory peer : histories.witnesses()) {
            peer.facts().stream()
                    .filter(one -> RELATED.contains(one.code()) || CODES.contains(one.code()))
                    .filter(one -> peer.id() != node.id() || !events.contains(one))
                    .forEach(one -> lines.add(new Line(peer.id(), one, peer.corrected(one.at()))));
        }
        lines.sort(
                Comparator.comparing((Line line) -> line.event().stamp())
                        .thenComparingInt(Line::node));
        return lines;
    }

    private String text(List<Line> lines, CollectedHistories histories, ZoneId zone) {
        List<String> out = new ArrayList<>();
        out.add(
                "Result:    "
                        + last(PRIMARY_CHANGED)
                                .orElse(
                                        "the end of this promotion was not recorded; see pgwatchdog status"));
        out.add("Cause:     " + last(PROMOTION_STARTED).orElse("no longer in the event history"));
        out.add("Choice:    " + choice.text());
        out.add("Lost WAL:  " + last(PROMOTION_LOSS).orElse("unknown"));
        out.add(
                "Began:     "
                        + TimelineText.MOMENT.format(began().atZone(zone))
                        + ", run by node "
                        + node.label());
        out.add("\nServers when they were compared:");
        texts(PROMOTION_CANDIDATE).forEach(one -> out.add("  " + one));
        out.add("\nTimeline:\n     seconds  node");
        for (Line line : lines) {
            out.add(
                    String.format(
                            Locale.ROOT,
                            "  %+10.3f  %4d  %-5s %-20s %s",
                            Duration.between(began(), line.at()).toMillis() / 1000.0,
                            line.node(),
                            line.event().level(),
                            line.event().code(),
                            line.event().text()));
        }
        if (leftOut(histories) > 0) {
            out.add("  Events that did not fit into the nodes' answers: " + leftOut(histories));
        }
        if (!histories.missing().isEmpty()) {
            out.add("\nThese nodes did not answer, and may know of a later change:");
            histories
                    .missing()
                    .forEach(one -> out.add("  " + histories.label(one.id()) + ": " + one.why()));
        }
        return String.join("\n", out);
    }

    private JsonOut json(List<Line> lines, CollectedHistories histories) {
        Stream<JsonOut> timeline =
                lines.stream()
                        .map(line ->
                                new JsonOut()
                                        .put("node", line.node())
                                        .put("at", line.at())
                                        .put("level", line.event().level().name())
                                        .put("code", line.event().code())
                                        .put("text", line.event().text()));
        Stream<JsonOut> missing =
                histories.missing().stream()
                        .map(one -> new JsonOut().put("node", one.id()).put("reason", one.why()));
        return new JsonOut()
                .put("result", last(PRIMARY_CHANGED))
                .put("cause", last(PROMOTION_STARTED))
                .put("choice", choice.text())
                .put("loss", last(PROMOTION_LOSS))
                .put("began", began())
                .put("node", node.id())
                .put("candidates", texts(PROMOTION_CANDIDATE))
                .put("timeline", timeline.toList())
                .put("leftOut", leftOut(histories))
                .put("missing", missing.toList());
    }
}
