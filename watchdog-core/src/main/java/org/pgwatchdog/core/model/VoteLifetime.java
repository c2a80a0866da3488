package org.pgwatchdog.core.model;

import java.time.Duration;

/// How long a failover vote stays valid, so that the health check of every node has time for its verdict (protocol v4,
/// 12.5; native `update_failover_timeout`, watchdog.c).
public final class VoteLifetime {
    /// Upper limit for senseless settings of a peer; in native nodes they overflow.
    private static final Duration MAX = Duration.ofDays(1);

    private VoteLifetime() {}

    /// The lifetime of a vote: max(15 s, period + retry delay × retries), with the greatest value among the common
    /// settings and those of each backend. As in native nodes, retries count even if a period of 0 switches the health
    /// check off.
    ///
    /// @return [WatchdogConfig.Failover#VOTE_LIFETIME_MIN] to one day
    public static Duration of(PoolConfig config) {
        long seconds =
                window(
                        config.setting("health_check_period").orElse(0),
                        config.setting("health_check_retry_delay").orElse(0),
                        config.setting("health_check_max_retries").orElse(0));
        for (PoolConfig.HealthCheck check : config.healthChecks()) {
            seconds =
                    Math.max(
                            seconds,
                            window(check.period(), check.retryDelay(), check.maxRetries()));
        }
        return Durations.longer(
                Duration.ofSeconds(seconds), WatchdogConfig.Failover.VOTE_LIFETIME_MIN);
    }

    private static long window(int period, int retryDelay, int maxRetries) {
        long seconds = Math.max(0L, period) + Math.max(0L, retryDelay) * Math.max(0L, maxRetries);
        return Math.min(seconds, MAX.toSeconds());
    }
}
