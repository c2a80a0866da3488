package org.pgwatchdog.replication.rules;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/// Slows down the failovers of primaries that are still running. If one such failover follows another, the cause is probably
/// the load or something else that all servers share, and each further failover only ends all sessions again. A primary that
/// has exited, or whose host is lost, is not subject to this. Thread-safe.
public final class FailoverPace {
    /// How long a failover is remembered.
    private static final Duration MEMORY = Duration.ofMinutes(15);

    /// The pause after the second failover. It doubles with each further one.
    private static final Duration PAUSE = Duration.ofMinutes(1);

    private static final int DOUBLINGS_MAX = 2;

    private final Deque<Duration> failovers = new ArrayDeque<>();

    /// Until then, a crash probably has the same cause as the last failover.
    private Duration relatedUntil = Duration.ZERO;

    /// Records the failover of a running primary.
    public synchronized void count(Duration now) {
        forgetOld(now);
        failovers.addLast(now);
        relatedUntil = now.plus(MEMORY);
    }

    /// Records that the primary is recovering from a crash, and returns whether the crash follows a recent failover. Each such
    /// crash extends that period, so a query that keeps crashing every server causes only one failover.
    public synchronized boolean noteCrash(Duration now) {
        boolean related = now.compareTo(relatedUntil) < 0;
        if (related) {
            relatedUntil = now.plus(MEMORY);
        }
        return related;
    }

    /// Why a running primary must not be replaced now; empty if it may be.
    public synchronized Optional<String> objection(Duration now) {
        forgetOld(now);
        Duration rest =
                failovers.size() < 2 ? Duration.ZERO : failovers.getLast().plus(pause()).minus(now);
        return rest.isPositive()
                ? Optional.of(
                        history()
                                + ", so the next one waits for another "
                                + (rest.toSeconds() + 1)
                                + " s")
                : Optional.empty();
    }

    /// The warning for the operator; [Trouble#NONE] unless failovers are being slowed down.
    public synchronized Trouble warning(Duration now) {
        forgetOld(now);
        return failovers.size() < 2
                ? Trouble.NONE
                : new Trouble(
                        Trouble.Code.REPEATED_FAILOVERS,
                        history()
                                + ", so such failovers are now at least "
                                + pause().toSeconds()
                                + " s apart",
                        "look for a cause that affects all servers, such as an overload or slow storage");
    }

    private String history() {
        return "the cluster has replaced a running primary "
                + failovers.size()
                + " times in "
                + MEMORY.toMinutes()
                + " minutes";
    }

    private Duration pause() {
        return PAUSE.multipliedBy(1L << Math.min(failovers.size() - 2, DOUBLINGS_MAX));
    }

    private void forgetOld(Duration now) {
        failovers.removeIf(time -> now.minus(time).compareTo(MEMORY) > 0);
    }
}
