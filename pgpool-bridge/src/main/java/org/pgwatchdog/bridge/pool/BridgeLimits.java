package org.pgwatchdog.bridge.pool;

import java.time.Duration;

/// Limits of [PoolBridge].
public final class BridgeLimits {
    /// Shortest time between two logins at the local pgpool ([StaleBackendMapProbe]).
    public static final Duration LOGIN_INTERVAL = Duration.ofSeconds(5);

    /// Events waiting for the engine; more are dropped with an error in the log.
    public static final int QUEUE = 10_000;

    /// Longest time between two steps of the engine.
    public static final Duration IDLE = Duration.ofSeconds(30);

    /// Time after which a caller gets an answer even if the engine forgot it.
    public static final Duration VISIT_MAX = Duration.ofMinutes(2);

    /// Longest status query of the local pgpool: it probes its backends meanwhile, up to its `connect_timeout` each.
    public static final Duration LOOK_MAX = Duration.ofSeconds(30);

    /// Longest request for a change of the local pgpool.
    public static final Duration CHANGE_MAX = Duration.ofSeconds(10);

    /// Interval at which [PoolAccess#sign] is read.
    public static final Duration SIGN_INTERVAL = Duration.ofMillis(100);

    /// The interval for a Pgpool-II that uses only the primary, while no change is in progress. Only the bridge changes its status.
    static final Duration SIGN_INTERVAL_PRIMARY_ONLY = Duration.ofSeconds(1);

    /// Interval between status queries while the pool answers and [PoolAccess#sign] can be read.
    public static final Duration LOOK_WITH_SIGN = Duration.ofSeconds(5);

    /// The same once two queries have shown the same, with a primary that is attached. Each query writes three lines to the log
    /// of Pgpool-II, and from 4.2 on nine more if it has three backends.
    public static final Duration LOOK_WHEN_CALM = Duration.ofSeconds(30);

    /// The same if, in addition, [PoolAccess#signShowsAllChanges].
    static final Duration LOOK_WHEN_IDLE = Duration.ofHours(1);

    /// Interval between status queries after [PoolAccess#sign] changed or the engine asked for a query.
    public static final Duration ALERT_INTERVAL = Duration.ofMillis(300);

    /// How long [#ALERT_INTERVAL] applies then.
    public static final Duration ALERT = Duration.ofSeconds(3);

    private BridgeLimits() {}
}
