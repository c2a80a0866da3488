package org.pgwatchdog.replication.rules;

import org.pgwatchdog.replication.rules.Details.Flag;
import org.pgwatchdog.replication.rules.Report.State;
import org.pgwatchdog.replication.rules.Trouble.Code;

/// Remembers that a server has written a timeline that does not belong to the cluster.
final class TimelineConflict {
    private final int backend;

    /// Why the server's timeline does not belong to the cluster. It is kept after the primary has failed, so that a
    /// failover does not choose this server.
    ///
    /// For example, C was promoted by hand while A was the primary. When A fails later, C has the highest timeline, but
    /// it lacks what A has written since. The failover must choose B.
    private Trouble stray = Trouble.NONE;

    /// The timeline on which the server was last seen as a primary; zero if there is none, or if the server has
    /// streamed from a primary since.
    private long written;

    private boolean reusedId;

    TimelineConflict(int backend) {
        this.backend = backend;
    }

    /// Whether the cluster's primary has written a timeline with the same ID as this server. Neither PostgreSQL nor
    /// `pg_rewind` can distinguish the two timelines. Timeline 1 is exempt, because no promotion chooses that ID.
    ///
    /// For example, A is the primary on timeline 1, and C is promoted by hand to timeline 2. A failover then promotes
    /// B, which also chooses timeline 2. C has different data under the same timeline ID, so it is detached and left to
    /// an operator.
    boolean hasReusedTimelineId() {
        return reusedId;
    }

    Trouble trouble(Report own) {
        return reusedId ? secondPrimary(own) : stray;
    }

    /// @param source the report of the cluster's primary
    /// @param streams whether the server streams from that primary
    /// @param record the cluster record; not in use if it does not apply
    void note(Report own, Report source, int primary, boolean streams, ClusterRecord record) {
        // An isolated server that is not ahead can also be a file system snapshot of the primary.
        boolean ahead = own.has(Flag.ISOLATED) && source.is(State.PRIMARY) && !source.hasAllOf(own);
        boolean late =
                own.timeline() == record.timeline()
                        && (reusedId || own.is(State.PRIMARY) || primary == backend)
                        && Rollback.isLateSuccessor(record, own);
        if (own.is(State.PRIMARY) || own.is(State.CRASHED_PRIMARY) || ahead || late) {
            written = own.timeline();
        } else if (streams || own.is(State.EMPTY)) {
            written = 0;
        }
        boolean same =
                source.is(State.PRIMARY)
                        && source.timeline() == written
                        && !Rollback.isSuperseded(record, source);
        reusedId = written > 1 && (late || (primary != backend && (reusedId || same)));
        if (streams || own.is(State.EMPTY) || (own.is(State.PRIMARY) && primary == backend)) {
            stray = Trouble.NONE;
        }
    }

    /// Records that the server's timeline descends from the primary's, and returns the problem.
    Trouble foundAhead(Report own) {
        stray =
                Trouble.needsCopy(
                        Code.AHEAD_OF_PRIMARY,
                        backend,
                        "it is on timeline "
                                + own.timeline()
                                + ", which is later than the primary's");
        return stray;
    }

    /// Records that the server has another history under the primary's timeline ID, and returns the problem.
    Trouble foundUnrelated(Report own) {
        stray = secondPrimary(own);
        return stray;
    }

    /// Records that the server has written a timeline whose ID a later epoch has used again, and returns the problem.
    Trouble foundTwin(Report own) {
        written = own.timeline();
        reusedId = true;
        return secondPrimary(own);
    }

    /// Records that the server can follow the primary, at least after a rewind.
    void foundRelated() {
        stray = Trouble.NONE;
    }

    /// Records that a rewind or a base backup has replaced the server's timeline.
    void repaired() {
        written = 0;
        stray = Trouble.NONE;
    }

    Trouble secondPrimary(Report own) {
        return new Trouble(
                Code.SECOND_PRIMARY,
                own.is(State.PRIMARY)
                        ? "it runs as a second primary"
                        : "it has run as a second primary",
                "save the data that was written to it, then run on its host: pgwatchdog database copy "
                        + backend);
    }
}
