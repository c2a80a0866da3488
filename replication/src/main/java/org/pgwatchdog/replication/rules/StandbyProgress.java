package org.pgwatchdog.replication.rules;

import java.time.Duration;
import org.pgwatchdog.replication.report.ReplayTime;
import org.pgwatchdog.replication.rules.Report.State;

/// Derives from successive reports how long a server has been in its state, and how long it has received or replayed no WAL.
final class StandbyProgress {
    private Duration now = Duration.ZERO;
    private Duration stateSince = Duration.ZERO;
    private Duration movedAt = Duration.ZERO;
    private Duration advancedAt = Duration.ZERO;
    private boolean streams;
    private Report last;

    StandbyProgress(int backend) {
        this.last = Report.unknown(backend);
    }

    /// The latest report.
    Report last() {
        return last;
    }

    /// Whether two reports in a row show the server streaming from the primary. A WAL receiver appears to stream for a
    /// moment even if the primary refuses its request.
    boolean streams() {
        return streams;
    }

    boolean isInStateFor(Duration length) {
        return now.minus(stateSince).compareTo(length) >= 0;
    }

    /// Whether the server has received no WAL for this long, although the primary responds.
    boolean isStalledFor(Duration length) {
        return now.minus(movedAt).compareTo(length) >= 0;
    }

    /// Whether the server has neither received nor replayed WAL for this long, and is not at work in another way.
    boolean isIdleFor(Duration length) {
        return now.minus(advancedAt).compareTo(length) >= 0 && !ReplayTime.isAdvancing(last);
    }

    /// Whether the server should have received WAL by now. Its WAL receiver starts only when it has replayed what it has.
    boolean isStuckFor(Duration length) {
        return isStalledFor(length) && isIdleFor(length);
    }

    void primaryChanged(Duration time) {
        movedAt = time;
    }

    /// @param source the report of the cluster's primary
    void note(Duration time, Report own, int primary, Report source) {
        now = time;
        boolean changed = own.state() != last.state();
        stateSince = changed ? now : stateSince;
        streams = own.streamsFrom(primary) && last.streamsFrom(primary);
        if (changed
                || streams
                || !(own.is(State.STANDBY) || own.is(State.STARTING))
                || !source.is(State.PRIMARY)
                || !own.position().equals(last.position())) {
            movedAt = now;
        }
        if (changed
                || !own.position().equals(last.position())
                || own.server().replayed() != last.server().replayed()) {
            advancedAt = now;
        }
        last = own;
    }
}
