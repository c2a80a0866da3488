package org.pgwatchdog.bridge.engine;

import java.util.List;

/// The replication relation between a backend and a given primary, based on what both servers report at the same time.
public enum Following {
    /// The primary itself, and it is one.
    PRIMARY,
    /// A standby that receives what this primary writes, from it or from another standby.
    FOLLOWS,
    /// A standby that receives nothing at the moment, or may not tell from whom.
    STANDBY,
    /// A standby that stayed behind when this primary was promoted: it is on an earlier timeline.
    LEFT_BEHIND,
    /// Another primary, which this one has replaced: it is on an earlier timeline.
    EARLIER_PRIMARY,
    /// Another primary; it is not known which of the two was promoted later.
    SECOND_PRIMARY,
    /// Another primary, which was promoted later than this one.
    LATER_PRIMARY,
    /// A primary, while the one in question does not answer, or is none.
    LONE_PRIMARY,
    /// No answer.
    UNKNOWN;

    /// The entry of one backend; unknown if there is none.
    static Following of(List<Following> answers, int backend) {
        return backend >= 0 && backend < answers.size() ? answers.get(backend) : UNKNOWN;
    }

    boolean isStandby() {
        return this == FOLLOWS || this == STANDBY || this == LEFT_BEHIND;
    }
}
