package org.pgwatchdog.daemon.ending;

import java.util.Optional;
import java.util.function.Predicate;
import org.pgwatchdog.core.event.Event;

/// Keeps this node from leading for reasons other than its own health: it cannot reach hosts outside the cluster
/// (`np_action`), its host is about to end, or it is a duplicate. The core knows only one such reason, [Event.OutsideReported]. It is
/// informed when the first reason begins and when the last one ends. Thread-safe.
public final class LeaderEligibility {
    private final Predicate<Event> core;
    private boolean reached = true;
    private boolean aside;

    /// @param core takes an event; false if it refuses it
    public LeaderEligibility(Predicate<Event> core) {
        this.core = core;
    }

    /// Passes an event to the core, except one that would let this node lead although its host is about to end.
    public synchronized boolean offer(Event event) {
        if (event instanceof Event.OutsideReported report) {
            reached = report.reached();
            return aside || core.test(event);
        }
        return core.test(event);
    }

    /// Why this node must not lead; empty if it may.
    public synchronized Optional<String> objection() {
        if (aside) {
            return Optional.of("its host is about to be stopped");
        }
        return reached
                ? Optional.empty()
                : Optional.of("it cannot reach the hosts outside the cluster");
    }

    /// Makes the node stand aside, or lets it lead again.
    ///
    /// @param why the reason, for operators
    public synchronized void set(boolean wanted, String why) {
        if (wanted != aside && (!reached || core.test(new Event.OutsideReported(!wanted, why)))) {
            aside = wanted;
        }
    }
}
