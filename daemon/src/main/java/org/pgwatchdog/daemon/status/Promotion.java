package org.pgwatchdog.daemon.status;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.pgwatchdog.core.model.HybridTime;
import org.pgwatchdog.daemon.json.JsonIn;
import org.pgwatchdog.daemon.json.JsonOut;
import org.pgwatchdog.replication.PromotionSummary;

/// One finished change of the PostgreSQL primary. All nodes have the same values.
///
/// @param at when it ended, on the wall clock of the node that carried it out
/// @param stamp the same moment on that node's hybrid clock; it identifies and orders the changes
/// @param commitsKept whether the new primary is known to have all acknowledged commits
public record Promotion(
        Instant at, HybridTime stamp, PromotionSummary summary, boolean commitsKept) {
    /// For example `failover from backend 0 to backend 1 at 2026-01-31T11:00:00Z`.
    public String toText() {
        return HistoryEntry.plain(
                summary.kind()
                        + (summary.from().isPresent()
                                ? " from backend " + summary.from().getAsInt()
                                : "")
                        + " to backend "
                        + summary.to()
                        + " at "
                        + at.truncatedTo(ChronoUnit.SECONDS));
    }

    JsonOut toJson() {
        return new JsonOut()
                .put("at", at)
                .put("stamp", stamp.toString())
                .put("kind", summary.kind())
                .put("from", summary.from())
                .put("to", summary.to())
                .put("lostBytes", summary.lostBytes())
                .put("commitsKept", commitsKept);
    }

    /// Reads the result of [#toJson].
    static Promotion of(JsonIn json) {
        return new Promotion(
                json.moment("at"),
                HybridTime.parse(json.text("stamp")),
                new PromotionSummary(
                        HistoryEntry.cut(json.text("kind")),
                        json.optional("from", json::whole)
                                .map(OptionalInt::of)
                                .orElse(OptionalInt.empty()),
                        json.whole("to"),
                        json.optional("lostBytes", json::wholeLong)
                                .map(OptionalLong::of)
                                .orElse(OptionalLong.empty())),
                json.flag("commitsKept"));
    }
}
