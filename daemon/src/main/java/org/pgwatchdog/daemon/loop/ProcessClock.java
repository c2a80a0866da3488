package org.pgwatchdog.daemon.loop;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.pgwatchdog.core.model.MonotonicTime;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The monotonic clock of the process. It starts at zero and includes the time for which the machine was suspended,
/// which the JVM's own clock leaves out. During a suspension a lease ends for the other nodes, so it must end here,
/// too.
///
/// Steps of the wall clock do not change this clock; they only trigger a check. When the wall clock and the JVM's clock
/// have drifted apart by [#CLOCKS_APART_MAX], the kernel's time since boot (`/proc/uptime`, which includes
/// suspensions) tells whether the machine was suspended. Without that file, suspensions are not counted. Thread-safe.
public final class ProcessClock implements Supplier<MonotonicTime> {
    private static final Logger LOG = LoggerFactory.getLogger(ProcessClock.class);

    /// The kernel's time since boot.
    public static final Path UPTIME = Path.of("/proc/uptime");

    /// How far the wall clock and the JVM's clock may drift apart before [ProcessClock] checks whether the machine was
    /// suspended. Shorter suspensions go unnoticed.
    private static final Duration CLOCKS_APART_MAX = Duration.ofMillis(200);

    /// Maximum duration of one reading of the kernel's time since boot; a slower reading is discarded.
    private static final Duration CLOCK_READING_MAX = Duration.ofMillis(20);

    /// How often the time since boot is read until one reading is fast enough.
    static final int CLOCK_READINGS_MAX = 5;

    private final LongSupplier nanos;
    private final LongSupplier wallMillis;
    private final Supplier<Optional<Duration>> uptime;
    private final long origin;
    private final Optional<Duration> awakeSince;
    private volatile long apartMillis;
    private volatile long suspended;

    /// The clocks of this machine.
    public static ProcessClock ofThisMachine() {
        return new ProcessClock(
                System::nanoTime, System::currentTimeMillis, ProcessClock::sinceBoot);
    }

    /// @param nanos the JVM's clock, which stops while the machine is suspended
    /// @param wallMillis the wall clock
    /// @param uptime the time since boot, including suspensions; empty if unknown
    ProcessClock(LongSupplier nanos, LongSupplier wallMillis, Supplier<Optional<Duration>> uptime) {
        this.nanos = nanos;
        this.wallMillis = wallMillis;
        this.uptime = uptime;
        this.origin = nanos.getAsLong();
        this.awakeSince = beyondAwake();
        this.apartMillis = apart(origin);
    }

    @Override
    public MonotonicTime get() {
        long now = nanos.getAsLong();
        if (Math.abs(apart(now) - apartMillis) > CLOCKS_APART_MAX.toMillis()) {
            checkSuspension();
        }
        return new MonotonicTime(now - origin + suspended);
    }

    private long apart(long now) {
        return wallMillis.getAsLong() - now / 1_000_000;
    }

    /// The kernel's time since boot minus the JVM's clock. Empty if `/proc/uptime` is missing, or if this thread was
    /// delayed between the two readings each time, so that the difference would be wrong.
    private Optional<Duration> beyondAwake() {
        for (int attempt = 0; attempt < CLOCK_READINGS_MAX; attempt++) {
            long before = nanos.getAsLong();
            Optional<Duration> since = uptime.get();
            long after = nanos.getAsLong();
            if (after - before < CLOCK_READING_MAX.toNanos()) {
                return since.map(time -> time.minusNanos(after));
            }
        }
        return Optional.empty();
    }

    private synchronized void checkSuspension() {
        Optional<Duration> beyond = beyondAwake();
        if (awakeSince.isPresent() && beyond.isEmpty()) {
            return; // The next call of get() checks again.
        }
        apartMillis = apart(nanos.getAsLong());
        if (awakeSince.isEmpty()) {
            return;
        }
        Duration all = beyond.orElseThrow().minus(awakeSince.get());
        Duration added = all.minusNanos(suspended);
        if (added.compareTo(CLOCKS_APART_MAX) > 0) {
            suspended = all.toNanos();
            LOG.warn("this machine was suspended for {} ms", added.toMillis());
        }
    }

    private static Optional<Duration> sinceBoot() {
        try {
            return Optional.of(parseUptime(Files.readString(UPTIME, StandardCharsets.US_ASCII)));
        } catch (IOException | RuntimeException _) { // Treated as a system without /proc/uptime.
            return Optional.empty();
        }
    }

    /// The time in the text of [#UPTIME].
    public static Duration parseUptime(String text) {
        double seconds = Double.parseDouble(text.substring(0, text.indexOf(' ')));
        return Duration.ofMillis(Math.round(seconds * 1000));
    }
}
