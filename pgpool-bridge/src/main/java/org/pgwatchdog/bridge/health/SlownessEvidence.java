package org.pgwatchdog.bridge.health;

/// Evidence from outside the health check that a server whose logins time out is slow, and has not failed. Thread-safe.
public interface SlownessEvidence {
    /// A login has timed out, so [#isOnlySlow] may be asked in a few seconds. Returns at once.
    void expectQuestion(int backend);

    /// Whether this server is still doing its work. Blocks, with a limit.
    boolean isOnlySlow(int backend);

    /// Whether a server that has been starting up or shutting down for [HealthLimits#PASSING_MAX] should get more time. Blocks,
    /// with a limit.
    default boolean isMakingProgress(int backend) {
        return false;
    }
}
