package org.pgwatchdog.replication.rules;

import java.time.Duration;
import org.pgwatchdog.replication.report.Outage;
import org.pgwatchdog.replication.rules.Report.Receiver;
import org.pgwatchdog.replication.rules.Report.State;

/// Keeps a standby from reconnecting to the old primary after a failover has stopped its WAL receiver.
///
/// For example, a failover stops the WAL receivers of B and C, compares them, and promotes B. The node of C still
/// regards A as the primary. If it pointed C at A again, C could confirm a commit that B lacks, and that commit would
/// be lost although A had acknowledged it.
final class CutOff {
    /// Longer than a failover waits.
    private static final Duration LENGTH = Duration.ofSeconds(30);

    private Duration until = Duration.ZERO;

    /// The upstream of the standby when it last responded.
    private int source = Receiver.STRANGER;

    /// The primary's timeline when it last answered; zero if it has not.
    private long primaryTimeline;

    /// The timeline of the primary that the standby is kept from; zero until that is known.
    private long forbidden;

    /// Whether the standby has another reason to have no upstream: it ran as a primary, was repaired, or an operator
    /// has told it to follow.
    private boolean rejoins;

    /// Records one observation.
    ///
    /// @param primary the cluster's primary
    /// @param report its report; may be unknown
    void note(Duration now, Report own, int primary, Report report) {
        if (own.is(State.STANDBY) || own.has(Details.Flag.DISCONNECTED)) {
            int next = own.receiver().source();
            boolean left =
                    own.has(Details.Flag.DISCONNECTED)
                            || source == primary
                            || (next == Receiver.NOBODY && !rejoins);
            if (next != source && next != primary && primary >= 0 && left) {
                until = now.plus(LENGTH);
                // An old primary that its host has started as a standby looks the same as one
                // that is cut off, but is a timeline behind.
                boolean certain = source == primary || (source >= 0 && knowsPrimary());
                forbidden = certain ? primaryTimeline : own.timeline();
            }
            source = next;
            rejoins = false;
        } else if (own.is(State.PRIMARY)
                || own.is(State.CRASHED_PRIMARY)
                || own.is(State.REPAIRING)) {
            source = Receiver.STRANGER;
            rejoins = true;
        } else if (rejoins && (own.is(State.STOPPED) || own.is(State.CRASHED_STANDBY))) {
            // The operator may have restored a backup. Its empty primary_conninfo would look
            // as if a failover had stopped the WAL receiver.
            source = Receiver.STRANGER;
        } else if (source == Receiver.NOBODY && Outage.mayStreamWithoutSql(own)) {
            // It may have got a source again, which only SQL would show.
            source = Receiver.STRANGER;
        }
        if (report.is(State.PRIMARY) && report.backend() == primary) {
            primaryTimeline = report.timeline();
            forbidden = forbidden == 0 ? primaryTimeline : forbidden;
        }
    }

    /// The cluster has another primary.
    void primaryChanged() {
        until = Duration.ZERO;
        primaryTimeline = 0;
    }

    /// An operator wants the standby to follow now.
    void ordered() {
        until = Duration.ZERO;
        rejoins = true;
    }

    /// Whether the cluster's primary has responded since it became the primary.
    boolean knowsPrimary() {
        return primaryTimeline > 0;
    }

    /// Whether the standby must not connect to this primary yet. A primary with a later timeline is the result of the
    /// failover, so the standby may follow it.
    boolean holds(Duration now, Report primary) {
        return now.compareTo(until) < 0 && primary.timeline() <= forbidden;
    }
}
