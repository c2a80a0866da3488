package org.pgwatchdog.bridge.conf;

import java.time.Duration;
import java.util.Optional;
import org.pgwatchdog.bridge.conf.WatchdogSettings.VipMethod;
import org.pgwatchdog.core.model.WatchdogConfig.Lease;

/// Determines how soon a silent leader is replaced. With natives in the cluster that takes `wd_heartbeat_deadtime`.
/// Among pgwatchdog nodes it takes `leader_deadtime`, which may be shorter, because leases and terms make it harmless
/// to suspect a leader that is only slow.
record LeaseTimes(ConfigValues configValues) {
    /// The value of the tests in docs/development/benchmarks.md, in which no load made a busy leader count as dead.
    private static final Duration LEADER_DEADTIME = Duration.ofSeconds(3);

    /// Longer, because a call to AWS must end within the lease, and some take seconds.
    private static final Duration LEADER_DEADTIME_AWS = Duration.ofSeconds(6);

    /// @param length `vip_lease`, or its default
    Lease withLength(Duration length) {
        Duration deadtime = LifecheckSection.deadtime(configValues);
        Duration shorter =
                leaderDeadtime().map(TimeoutFactor.of(configValues)::applyTo).orElse(deadtime);
        boolean helps = Lease.defaultLength(shorter).compareTo(length) < 0;
        return new Lease(
                length, deadtime, helps ? Optional.of(Lease.of(shorter)) : Optional.empty());
    }

    /// The explicit `leader_deadtime`, otherwise the default; empty if only `vip_lease` is set, which then determines
    /// the times.
    private Optional<Duration> leaderDeadtime() {
        if (configValues.isLegacy()) {
            return Optional.empty();
        }
        if (!configValues.text("leader_deadtime").isEmpty()) {
            return Optional.of(configValues.time("leader_deadtime"));
        }
        if (!configValues.text("vip_lease").isEmpty()) {
            return Optional.empty();
        }
        boolean aws = VipMethods.of(configValues).stream().anyMatch(VipMethod::isAws);
        return Optional.of(aws ? LEADER_DEADTIME_AWS : LEADER_DEADTIME);
    }
}
