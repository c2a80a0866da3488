package org.pgwatchdog.lifecheck.detect;

/// The result of a port probe, which is an attempt to connect to the port of Pgpool-II.
public enum PortSight {
    ACCEPTED,
    /// The host refused the connection, because no process listens.
    REFUSED,
    /// There was no answer in time, or no route.
    SILENT,
    /// This process could not try, because it lacks the right or a free file descriptor.
    UNSEEN,
    NOT_WATCHED
}
