package org.pgwatchdog.replication.observation;

import java.time.Duration;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.replication.rules.Details.Flag;
import org.pgwatchdog.replication.rules.Report;

/// Takes the reports from which the health checks compute the lag of this host's standby. Thread-safe.
///
/// The primary is asked first. In the other order, the WAL that it writes between the two queries would count as lag.
public final class LagSample {
    /// How long a caller waits for a new sample, and the age from which one is taken.
    private static final Duration FRESH = Duration.ofMillis(500);

    /// How long a sample is used while the following queries time out. Afterwards the lag is unknown.
    private static final Duration STALE = Duration.ofSeconds(10);

    private final IntFunction<Report> look;
    private List<Report> reports = List.of();
    private TimeLimit usable = new TimeLimit(Duration.ZERO);
    private TimeLimit fresh = new TimeLimit(Duration.ZERO);
    private @Nullable Task<Boolean> sampling;

    /// @param look asks a backend for its report
    public LagSample(IntFunction<Report> look) {
        this.look = look;
    }

    /// Returns the reports of both servers; empty if there is no recent sample. Waits half a second at most.
    public List<Report> of(int primary, int standby) {
        var _ = begin(primary, standby).await(FRESH);
        synchronized (this) {
            return usable.spent() ? List.of() : reports;
        }
    }

    private synchronized Task<Boolean> begin(int primary, int standby) {
        if (sampling == null || (sampling.result().isDone() && fresh.spent())) {
            fresh = new TimeLimit(FRESH);
            sampling =
                    Task.run(
                            "lag-sample",
                            () -> note(List.of(look.apply(primary), look.apply(standby))));
        }
        return sampling;
    }

    private synchronized void note(List<Report> sample) {
        if (sample.stream().noneMatch(one -> one.has(Flag.QUERY_TIMED_OUT))) {
            reports = sample;
            usable = new TimeLimit(STALE);
        }
    }
}
