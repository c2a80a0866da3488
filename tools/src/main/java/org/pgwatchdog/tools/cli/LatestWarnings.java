package org.pgwatchdog.tools.cli;

import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.effect.NoticeLevel;
import org.pgwatchdog.daemon.status.HistoryEntry;

/// The warnings of a node that may explain its status: the last few that are not over, of each kind the latest.
final class LatestWarnings {
    static final Duration AGE_MAX = Duration.ofMinutes(10);
    static final int COUNT_MAX = 3;

    /// The first start of each node gives this warning.
    private static final String NORMAL = NoticeCode.ABSTAINING.name();

    /// The codes of good news, each with those of the warnings that are over with it. Good news ends warnings of its own
    /// code, too.
    private static final Map<String, Set<String>> OVER =
            Map.ofEntries(
                    Map.entry("PEER_FOUND", Set.of("PEER_LOST", "PEER_DEAD")),
                    Map.entry("PEER_FOUND_US", Set.of("PEER_LOST_US")),
                    Map.entry("MEMBERSHIP_RESTORED", Set.of("MEMBERSHIP_REVOKED")),
                    Map.entry("ESCALATION_DONE", Set.of("ESCALATION_FAILED")),
                    Map.entry("DEESCALATION_DONE", Set.of("DEESCALATION_FAILED")),
                    Map.entry("LEASE_GAINED", Set.of("LEASE_LOST", "LEASE_MISSING")),
                    Map.entry("LOCAL_NODE_FOUND", Set.of("LOCAL_NODE_LOST")),
                    Map.entry("NETWORK_BACK", Set.of("NETWORK_TROUBLE")),
                    Map.entry("LOCAL_PGPOOL_UP", Set.of("LOCAL_PGPOOL_DOWN")),
                    Map.entry("WITNESS_FOUND", Set.of("WITNESS_LOST")),
                    Map.entry("OUTSIDE_REACHED", Set.of("OUTSIDE_LOST")),
                    Map.entry("TRUSTED_AGAIN", Set.of("SUSPECTED")),
                    Map.entry("VIP_REACHABLE", Set.of("VIP_UNREACHABLE")),
                    Map.entry("PEER_VIP_REACHABLE", Set.of("PEER_VIP_UNREACHABLE")),
                    Map.entry("DELEGATE_IP_AGREES", Set.of("DELEGATE_IP_DIFFERS")),
                    Map.entry("HOST_STAYS", Set.of("HOST_ENDING")),
                    Map.entry("VIP_READY", Set.of("VIP_NOT_READY")),
                    Map.entry("ZONE_AVAILABLE", Set.of("ZONE_WARNING")));

    private LatestWarnings() {}

    /// @param events what has happened on the node, the oldest first
    static List<HistoryEntry> among(List<HistoryEntry> events, Instant now) {
        Map<String, HistoryEntry> latest = new LinkedHashMap<>();
        for (HistoryEntry event : events) {
            boolean bad = event.level() == NoticeLevel.WARN || event.level() == NoticeLevel.ERROR;
            if (!bad) {
                latest.values().removeIf(warning -> isOver(warning, event));
            } else if (event.at().isAfter(now.minus(AGE_MAX)) && !event.code().equals(NORMAL)) {
                latest.remove(event.code());
                latest.put(event.code(), event);
            }
        }
        return latest.values().stream().skip(Math.max(0, latest.size() - COUNT_MAX)).toList();
    }

    private static boolean isOver(HistoryEntry warning, HistoryEntry news) {
        boolean fits =
                news.code().equals(warning.code())
                        || OVER.getOrDefault(news.code(), Set.of()).contains(warning.code());
        return fits && news.details().peer().equals(warning.details().peer());
    }
}
