package org.pgwatchdog.daemon.reach;

import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.daemon.status.ClientService;

/// Shares the probe's logins among all who ask for a status: one runs at a time, and its result is reused briefly.
/// Thread-safe.
final class ClientLogins {
    /// How long a result is reused.
    static final Duration FRESH = Duration.ofSeconds(3);

    /// How long after the start of a login a status waits for it.
    private static final Duration PATIENCE = Duration.ofMillis(500);

    /// How long a result may stand in for a login that is late. This is longer than the usual scrape intervals.
    static final Duration STALE = Duration.ofSeconds(90);

    private final LongSupplier nanoTime;

    // Guarded by this.
    private @Nullable Attempt running;
    private @Nullable Result last;

    private record Attempt(Task<ClientService> task, TimeLimit patience) {}

    private record Result(ClientService service, long endedNanos, boolean late) {}

    ClientLogins(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /// Starts the login if one is due, and returns at once.
    ///
    /// @return waits for the result, for [#PATIENCE] at most
    synchronized Supplier<ClientService> request(Supplier<ClientService> login) {
        Optional<Result> fresh = lastWithin(FRESH);
        if (fresh.isPresent()) {
            return fresh.get()::service;
        }
        if (running == null || running.task().result().isDone()) {
            var patience = new TimeLimit(PATIENCE);
            running =
                    new Attempt(
                            Task.start("client-probe", () -> remember(login.get(), patience)),
                            patience);
        }
        Attempt attempt = running;
        return () ->
                attempt.task().await(attempt.patience().remaining()).orElseGet(this::provisional);
    }

    private synchronized ClientService remember(ClientService service, TimeLimit patience) {
        last = new Result(service, nanoTime.getAsLong(), !patience.remaining().isPositive());
        running = null;
        return service;
    }

    /// While all logins are slow or time out, each status shows the previous one. A quick success proves nothing about a login
    /// that hangs now.
    private synchronized ClientService provisional() {
        return lastWithin(STALE)
                .filter(one -> one.late() || one.service().state() != ClientService.State.SERVED)
                .map(Result::service)
                .orElseGet(() ->
                        ClientService.unknown(
                                "the login through the virtual IP has not finished yet"))
                .asPending();
    }

    private Optional<Result> lastWithin(Duration age) {
        return Optional.ofNullable(last)
                .filter(one -> nanoTime.getAsLong() - one.endedNanos() < age.toNanos());
    }
}
