package org.pgwatchdog.replication.sql;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.pgwatchdog.database.TimelineHistory;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.session.SessionException;

/// Reads the timeline history files of a running server, and finds out with them which timeline a standby is on. PostgreSQL
/// has no SQL function for that. Thread-safe.
public final class ServerTimelines {
    private final Sql sql;
    private final Map<Long, List<WalPosition>> histories = new ConcurrentHashMap<>();
    private volatile String startTime = "";

    public ServerTimelines(Sql sql) {
        this.sql = sql;
    }

    /// A history file can change only while the server is stopped.
    void serverStartedAt(String time) {
        if (!time.equals(startTime)) {
            histories.clear();
            startTime = time;
        }
    }

    /// The ancestors of a timeline; none if the server lacks its history file or does not let this user read it.
    public List<WalPosition> history(long timeline) throws SessionException {
        List<WalPosition> known = timeline > 1 ? histories.get(timeline) : List.of();
        if (known != null) {
            return known;
        }
        String file = Sql.literal(TimelineHistory.file(timeline));
        Optional<List<WalPosition>> history =
                sql.tryAsk("SELECT encode(pg_read_binary_file(" + file + "), 'escape')")
                        .map(rows -> TimelineHistory.parse(rows.getFirst().getFirst()));
        history.ifPresent(found -> histories.put(timeline, found));
        return history.orElse(List.of());
    }

    /// The timeline of a standby that is not streaming. The name of a segment alone proves nothing, because an archive can
    /// supply segments of any timeline.
    ///
    /// @param candidates the timelines that have a segment for this LSN, the highest first
    /// @param recorded the position in `pg_control`, which is certain but lags behind
    long ofIdleStandby(long lsn, List<Long> candidates, WalPosition recorded)
            throws SessionException {
        for (long timeline : candidates) {
            if (timeline > recorded.timeline()
                    && TimelineHistory.leads(history(timeline), recorded, Long.MAX_VALUE)) {
                return at(lsn, timeline);
            }
        }
        return recorded.timeline();
    }

    /// The timeline on which the WAL before this LSN was written. The first segment of a timeline begins with a copy of its
    /// parent's WAL.
    long at(long lsn, long timeline) throws SessionException {
        return history(timeline).stream()
                .filter(end -> lsn <= end.offset())
                .mapToLong(WalPosition::timeline)
                .findFirst()
                .orElse(timeline);
    }
}
