package org.pgwatchdog.daemon;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.daemon.service.SystemdNotifier;
import org.pgwatchdog.daemon.wiring.RunOptions;
import org.pgwatchdog.daemon.wiring.StartupFailure;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts the daemon. Under a service manager it retries while the obstacle may pass: the host's address is not up yet,
/// a stopping pgpool still uses the port, a directory is missing. Without a service manager the first failure ends the
/// process, because a person reads the message.
final class StartupRetry {
    private static final Logger LOG = LoggerFactory.getLogger(StartupRetry.class);

    /// The pause between two attempts.
    private static final Duration PAUSE = Duration.ofSeconds(1);

    /// Interval after which the same reason is logged again.
    private static final Duration REMINDER = Duration.ofMinutes(10);

    private final RunOptions options;
    private final WatchdogSettings settings;
    private final SystemdNotifier systemd;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private volatile Optional<Daemon> current = Optional.empty();
    private String lastReason = "";
    private long lastTold;

    StartupRetry(RunOptions options, WatchdogSettings settings, SystemdNotifier systemd) {
        this.options = options;
        this.settings = settings;
        this.systemd = systemd;
    }

    /// Starts the daemon. Returns empty if the process was told to stop before the start succeeded.
    ///
    /// @throws StartupFailure if the daemon cannot start and retrying is useless or not wanted
    Optional<Daemon> start() throws StartupFailure, InterruptedException {
        while (stopped.getCount() > 0) {
            Daemon daemon = new Daemon(options, settings);
            current = Optional.of(daemon);
            try {
                daemon.start();
                return Optional.of(daemon);
            } catch (StartupFailure failure) {
                daemon.await();
                current = Optional.empty();
                if (!failure.mayPass() || !systemd.isPresent()) {
                    throw failure;
                }
                tell(String.valueOf(failure.getMessage()));
            }
            if (stopped.await(PAUSE.toNanos(), TimeUnit.NANOSECONDS)) {
                LOG.info("stopped while waiting to start");
            }
        }
        return Optional.empty();
    }

    private void tell(String reason) {
        systemd.waiting(reason);
        long now = System.nanoTime();
        if (!reason.equals(lastReason) || now - lastTold > REMINDER.toNanos()) {
            LOG.warn("waiting to start: {}", reason);
            lastReason = reason;
            lastTold = now;
        }
    }

    /// Stops the daemon in order, or the attempts to start it.
    void stop(String reason) {
        stopped.countDown();
        current.ifPresent(daemon -> daemon.stop(reason));
    }

    void reload() {
        current.ifPresent(Daemon::reload);
    }

    void releaseNow() {
        current.ifPresent(Daemon::releaseNow);
    }
}
