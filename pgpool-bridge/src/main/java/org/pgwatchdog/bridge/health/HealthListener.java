package org.pgwatchdog.bridge.health;

/// Receives the results of the health check. Called on the thread of the backend's check, which continues when
/// the call returns. Calls for different backends may come at the same time.
public interface HealthListener {
    /// The backend's health differs from the last report, or is known for the first time: checks began to fail or to
    /// succeed, or its role changed.
    void changed(BackendHealth health);

    /// One check has ended, even if its result is the same as before. As long as a failing backend is attached, natives
    /// request a failover at each check; otherwise the votes would expire.
    void checked(BackendHealth health);

    /// One check has ended without evidence for or against the backend, so the last report still holds. The next check
    /// follows within [HealthLimits#UNDECIDED_PAUSE_MAX].
    ///
    /// @param failure why, of a kind that is not [org.pgwatchdog.session.FailureKind#DOWN]
    default void undecided(int id, ProbeOutcome.Failed failure) {}

    /// One check has timed out, but there is [SlownessEvidence] that the backend has not failed.
    default void slow(int id, ProbeOutcome.Failed failure) {}
}
