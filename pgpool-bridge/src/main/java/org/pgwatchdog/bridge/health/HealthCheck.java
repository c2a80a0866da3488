package org.pgwatchdog.bridge.health;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import org.pgwatchdog.command.time.TimeLimit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The health check of all backends, as pgpool makes it (health_check.c), with parameters of the same names and
/// meaning: one login per period and backend, retried as often as allowed, then reported.
///
/// It detects failures earlier than natives: the session of the last check stays open and is monitored, so that the end
/// of a server starts a check immediately, whatever the period. If a host vanishes, that takes up to four seconds. The
/// price is one idle session per backend, for at most the period or [HealthLimits#WATCH_MAX]; a smart shutdown waits
/// that long.
///
/// Thread-safe. Loads no classes of JDBC before [#start].
public final class HealthCheck implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HealthCheck.class);

    private final SortedMap<Integer, BackendWatch> watches = new TreeMap<>();

    /// @param targets all backends. Those with `health_check_period` 0 are left out, and those without a user, which
    /// natively are checked with an empty name and so fail
    /// @param wanted called before each check, on its thread, with the backend's number. If it is false, the check
    /// counts as skipped. Natives skip backends that are down, unless they are in quarantine or due to be attached
    /// again ([AutoFailback])
    public HealthCheck(List<BackendTarget> targets, IntPredicate wanted, HealthListener listener) {
        this(targets, wanted, listener, Optional.empty(), HealthLimits.PROBE_MAX);
    }

    /// The same for a cluster with managed replication, if `slowness` is present.
    ///
    /// @param loginMax how long a login may take before even a server that is doing its work counts as failed
    public HealthCheck(
            List<BackendTarget> targets,
            IntPredicate wanted,
            HealthListener listener,
            Optional<SlownessEvidence> slowness,
            Duration loginMax) {
        for (BackendTarget target : targets) {
            if (target.isChecked()) {
                watches.put(
                        target.id(),
                        new BackendWatch(
                                target,
                                wanted,
                                listener,
                                slowness,
                                loginMax,
                                HealthLimits.PASSING_MAX));
            } else if (!target.times().period().isZero()) {
                LOG.warn(
                        "no health check: health_check_user is empty node={} host={}",
                        target.id(),
                        target.host());
            }
        }
    }

    /// Starts the checks; may be called once.
    public void start() {
        watches.values().forEach(BackendWatch::start);
    }

    /// Starts the next check of that backend immediately, or after the one that is running.
    public void checkNow(int id) {
        Optional.ofNullable(watches.get(id)).ifPresent(BackendWatch::checkNow);
    }

    /// Whether a login to that backend has failed even with the long time limit for slow servers.
    public boolean doLoginsHang(int id) {
        return Optional.ofNullable(watches.get(id)).filter(BackendWatch::doLoginsHang).isPresent();
    }

    /// Whether that backend has rejected the last login because it is starting up or shutting down.
    public boolean isStartingOrStopping(int id) {
        return Optional.ofNullable(watches.get(id))
                .filter(BackendWatch::isStartingOrStopping)
                .isPresent();
    }

    /// The statistics of that backend; [HealthStatistics#NONE] if it is not checked.
    public HealthStatistics statistics(int id) {
        return Optional.ofNullable(watches.get(id))
                .map(BackendWatch::statistics)
                .orElse(HealthStatistics.NONE);
    }

    /// Ends all checks and sessions; waits for them at most [HealthLimits#CLOSE_MAX].
    @Override
    public void close() {
        watches.values().forEach(BackendWatch::close);
        TimeLimit budget = new TimeLimit(HealthLimits.CLOSE_MAX);
        watches.values().forEach(watch -> watch.join(budget.asTimeout()));
    }
}
