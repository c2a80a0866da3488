package org.pgwatchdog.daemon.status;

import java.time.Instant;
import org.pgwatchdog.daemon.failover.ReplicationStatus;
import org.pgwatchdog.daemon.json.JsonOut;

/// Whether clients are served through the virtual IP, as one node sees it.
///
/// @param detail the evidence or the reason, as a sentence without a final period
/// @param pending whether a newer check is still in progress
public record ClientService(State state, String detail, Instant checkedAt, boolean pending) {
    /// The result of the check.
    public enum State {
        SERVED,
        NOT_SERVED,
        UNKNOWN
    }

    public static ClientService served(String evidence) {
        return new ClientService(State.SERVED, evidence, Instant.now(), false);
    }

    public static ClientService notServed(String reason) {
        return new ClientService(State.NOT_SERVED, reason, Instant.now(), false);
    }

    public static ClientService unknown(String reason) {
        return new ClientService(State.UNKNOWN, reason, Instant.now(), false);
    }

    public ClientService asPending() {
        return new ClientService(state, detail, checkedAt, true);
    }

    /// This result, corrected by what the nodes know about the primary. A query succeeds even while commits hang.
    public ClientService considering(ReplicationStatus replication) {
        return replication
                .whyCommitsHang()
                .filter(_ -> state != State.NOT_SERVED)
                .map(ClientService::notServed)
                .orElse(this);
    }

    JsonOut toJson() {
        return new JsonOut()
                .put("state", ReplicationStatus.word(state))
                .put("detail", HistoryEntry.plain(HistoryEntry.cut(detail).replaceAll("\\s+", " ")))
                .put("checkedAt", checkedAt)
                .put("pending", pending);
    }
}
