package org.pgwatchdog.replication.rules;

import java.time.Duration;
import org.pgwatchdog.replication.rules.Report.State;

/// Derives from successive reports how long a server has been in its state, and how long it has received no WAL.
final class StandbyProgress {
    private Duration now = Duration.ZERO;
    private Duration stateSince = Duration.ZERO;
    private Duration movedAt = Duration.ZERO;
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
        last = own;
    }
}
