package org.pgwatchdog.daemon.status;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.pgwatchdog.core.model.HybridTime;
import org.pgwatchdog.replication.PromotionEvent;
import org.pgwatchdog.replication.PromotionSummary;

/// Finds the changes of the primary in one node's events: those that the node has carried out, and those that it has
/// copied from other nodes. Pure.
public final class PrimaryHistory {
    /// The maximum number of changes in the status and in an answer to a peer. The oldest are left out.
    static final int CHANGES_MAX = 20;

    private PrimaryHistory() {}

    /// The changes, newest first.
    public static List<Promotion> in(List<HistoryEntry> events) {
        return events(events).reversed().stream().flatMap(one -> one.promotion().stream()).toList();
    }

    /// One event for each change, oldest first. Each has its [HistoryEntry#promotion].
    public static List<HistoryEntry> events(List<HistoryEntry> events) {
        var found = new TreeMap<HybridTime, HistoryEntry>();
        String cause = "";
        String loss = "";
        for (HistoryEntry event : events) {
            Optional<Promotion> promotion = event.promotion();
            if (is(event, PromotionEvent.PROMOTION_STARTED)) {
                cause = event.text();
                loss = "";
            } else if (is(event, PromotionEvent.PROMOTION_LOSS)) {
                loss = event.text();
            } else if (is(event, PromotionEvent.PRIMARY_CHANGED) && promotion.isEmpty()) {
                promotion = ofEarlierRelease(cause, loss, event);
            }
            promotion.ifPresent(one -> found.put(one.stamp(), event.with(one)));
        }
        return found.values().stream().skip(Math.max(0, found.size() - CHANGES_MAX)).toList();
    }

    /// Earlier releases stored only the texts of the events.
    private static Optional<Promotion> ofEarlierRelease(
            String cause, String loss, HistoryEntry result) {
        boolean commitsKept =
                loss.contains("no acknowledged commit") || loss.startsWith("no WAL is lost");
        return PromotionSummary.read(cause, loss, result.text())
                .map(summary -> new Promotion(result.at(), result.stamp(), summary, commitsKept));
    }

    private static boolean is(HistoryEntry event, PromotionEvent code) {
        return event.code().equals(code.name());
    }
}
