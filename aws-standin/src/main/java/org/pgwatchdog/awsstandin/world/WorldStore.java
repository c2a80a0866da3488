package org.pgwatchdog.awsstandin.world;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Function;

/// The versions of the world. Each write publishes a new [World]. Reads may get an older one, as from an eventually
/// consistent API. Safe for use by several threads; writes exclude each other.
public final class WorldStore {
    /// A read is never older than this; older worlds are forgotten.
    public static final Duration LAG_MAX = Duration.ofMinutes(5);

    private record Version(Instant since, World world) {}

    private final Deque<Version> newestFirst = new ArrayDeque<>();

    public WorldStore(World first) {
        newestFirst.addFirst(new Version(Instant.MIN, first));
    }

    /// The world as it is.
    public synchronized World current() {
        return newestFirst.getFirst().world();
    }

    /// The world as it was `lag` before `now`.
    public synchronized World seenAt(Instant now, Duration lag) {
        if (lag.isZero()) {
            // The machine's clock may have been set back since the last write.
            return current();
        }
        Instant moment = now.minus(lag);
        for (Version version : newestFirst) {
            if (!version.since().isAfter(moment)) {
                return version.world();
            }
        }
        return newestFirst.getLast().world();
    }

    /// Carries out a change: `rules` gets a copy to change. If it throws, typically a [Refusal], nothing
    /// has happened.
    ///
    /// @return what `rules` returned
    public synchronized <T> T write(Instant now, Function<World, T> rules) {
        World next = current().copy();
        T result = rules.apply(next);
        newestFirst.addFirst(new Version(now, next));
        forgetBefore(now.minus(LAG_MAX));
        return result;
    }

    /// Keeps the newest world that is old enough, and all after it.
    private void forgetBefore(Instant moment) {
        Version oldest = newestFirst.removeLast();
        while (!newestFirst.isEmpty() && !newestFirst.getLast().since().isAfter(moment)) {
            oldest = newestFirst.removeLast();
        }
        newestFirst.addLast(oldest);
    }
}
