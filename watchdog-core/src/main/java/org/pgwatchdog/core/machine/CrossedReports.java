package org.pgwatchdog.core.machine;

import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.model.BackendStatuses;
import org.pgwatchdog.core.model.MonotonicTime;

/// Keeps a new leader from accepting a report that its bridge made before it got the newer backend status of a standby.
///
/// For example, B has replaced the primary A while the host of A was isolated. That host becomes the leader and learns of B, but a
/// report that names A is still in its queue. If that report counted even for a moment, the leader would permit A to accept writes.
final class CrossedReports {
    /// How long the bridge may take to report the newer status. After that, its last report counts. A daemon whose bridge does not
    /// respond for this time is restarted by systemd.
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private @Nullable BackendStatuses awaited;
    private @Nullable BackendStatuses postponed;
    private MonotonicTime until = MonotonicTime.NEVER;

    /// The bridge is being given this status, and will report it.
    void await(BackendStatuses newer, MonotonicTime now) {
        awaited = newer;
        postponed = null;
        until = now.plus(PATIENCE);
    }

    /// Whether this report counts now.
    boolean admits(BackendStatuses reported) {
        if (awaited != null && !awaited.equals(reported)) {
            postponed = reported;
            return false;
        }
        forget();
        return true;
    }

    /// The last report of a bridge that has not reported the newer status in time.
    Optional<BackendStatuses> overdue(MonotonicTime now) {
        if (!now.hasReached(until)) {
            return Optional.empty();
        }
        Optional<BackendStatuses> last = Optional.ofNullable(postponed);
        forget();
        return last;
    }

    void forget() {
        awaited = null;
        postponed = null;
        until = MonotonicTime.NEVER;
    }
}
