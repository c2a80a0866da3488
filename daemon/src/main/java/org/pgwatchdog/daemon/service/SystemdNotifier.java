package org.pgwatchdog.daemon.service;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.pgwatchdog.bridge.conf.TimeoutFactor;
import org.pgwatchdog.command.time.PeriodicWatch;
import org.pgwatchdog.core.model.Durations;
import org.pgwatchdog.vip.SystemCalls;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reports the daemon's state to systemd, if systemd started the process and expects such reports (`NOTIFY_SOCKET`).
///
/// With a watchdog time (`WATCHDOG_USEC`, the unit's `WatchdogSec=`), it sends a sign of life three times in that time,
/// each only after the core and the bridge have responded. systemd therefore restarts a daemon in which one is stuck. Errors
/// here never affect the daemon. Thread-safe.
public final class SystemdNotifier implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SystemdNotifier.class);
    private static final int SIGNS_OF_LIFE = 3;

    /// How long a start may delay the job that ordered it.
    private static final Duration START_MAX = Duration.ofSeconds(15);

    private final Optional<String> socket;

    private final long begun = System.nanoTime();
    private volatile Supplier<CompletableFuture<?>> core =
            () -> CompletableFuture.completedFuture("");
    private volatile boolean stopping;
    private final Optional<Duration> watchdogTime;
    private final Optional<PeriodicWatch> pulse;

    /// @param environment the environment of this process
    /// @param pid the id of this process
    public SystemdNotifier(Map<String, String> environment, long pid) {
        socket = Optional.ofNullable(environment.get("NOTIFY_SOCKET")).filter(at -> !at.isEmpty());
        boolean meant =
                Optional.ofNullable(environment.get("WATCHDOG_PID"))
                        .map(wanted -> wanted.equals(Long.toString(pid)))
                        .orElse(true);
        watchdogTime =
                Optional.ofNullable(environment.get("WATCHDOG_USEC"))
                        .filter(_ -> meant && socket.isPresent())
                        .filter(text -> text.matches("[1-9][0-9]{0,15}"))
                        .map(text -> Duration.ofNanos(Long.parseLong(text) * 1000));
        pulse =
                watchdogTime
                        .map(time -> Durations.part(time, 1, SIGNS_OF_LIFE))
                        .map(period ->
                                new PeriodicWatch("service-watchdog", this::beat, period)
                                        .onItsOwnThread());
    }

    /// Asks systemd to multiply `WatchdogSec=`, so that a host that stalls does not lose its daemon. Versions before 233 ignore this.
    public void extendWatchdogTime(TimeoutFactor factor) {
        watchdogTime
                .filter(_ -> factor.value() > 1)
                .ifPresent(time -> tell("WATCHDOG_USEC=" + factor.applyTo(time).toNanos() / 1000));
    }

    /// Whether systemd expects reports.
    public boolean isPresent() {
        return socket.isPresent();
    }

    /// Reports that the daemon cannot start yet. After [#START_MAX] the service counts as started, so that a boot or an
    /// installation that waits for it can continue; the status text shows the reason.
    ///
    /// @param reason one line
    public synchronized void waiting(String reason) {
        String status = "STATUS=waiting to start: " + reason.replace('\n', ' ');
        if (System.nanoTime() - begun < START_MAX.toNanos()) {
            tell(status + "\nEXTEND_TIMEOUT_USEC=" + START_MAX.toNanos() / 1000);
        } else {
            tell("READY=1\n" + status);
            pulse.ifPresent(PeriodicWatch::start);
        }
    }

    /// Reports that the start is complete.
    ///
    /// @param core asks the core a question; completes when it has answered
    public synchronized void ready(Supplier<CompletableFuture<?>> core) {
        this.core = core;
        tell("READY=1\nSTATUS=taking part in the cluster");
        pulse.ifPresent(PeriodicWatch::start);
    }

    /// Reports the start of an orderly stop. A core that ends from then on is no news.
    public void stopping() {
        stopping = true;
        tell("STOPPING=1\nSTATUS=shutting down");
    }

    @Override
    public synchronized void close() {
        pulse.ifPresent(PeriodicWatch::close);
    }

    private void beat() {
        core.get()
                .thenRun(() -> tell("WATCHDOG=1"))
                .exceptionally(_ -> {
                    warnOfSilence();
                    return null;
                });
    }

    private void warnOfSilence() {
        if (!stopping) {
            LOG.warn("the core does not answer, so no keep-alive message is sent to systemd");
        }
    }

    private void tell(String words) {
        if (socket.isEmpty()) {
            return;
        }
        try {
            SystemCalls.sendToLocalSocket(socket.get(), words);
        } catch (IOException e) {
            LOG.warn(
                    "could not notify the service manager: socket={} error={}",
                    socket.get(),
                    e.getMessage());
        }
    }
}
