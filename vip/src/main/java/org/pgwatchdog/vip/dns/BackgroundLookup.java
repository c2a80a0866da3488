package org.pgwatchdog.vip.dns;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.command.time.Task;

/// Resolves one name repeatedly in the background, because a lookup may hang for as long as the resolver likes. At most
/// one lookup runs at a time. Thread-safe; only [#once] blocks.
public final class BackgroundLookup {
    /// Time after which a lookup counts as failed. It goes on nevertheless, because it cannot be cancelled.
    static final Duration PATIENCE = Duration.ofSeconds(10);

    private final NameLookup lookup;
    private final String name;
    private final boolean ipv6;
    private final AtomicBoolean underWay = new AtomicBoolean();
    private volatile long startedNanos;
    private volatile @Nullable Resolved latest;

    /// @param name a full name without the final dot
    /// @param ipv6 whether to look for IPv6 addresses instead of IPv4
    public BackgroundLookup(NameLookup lookup, String name, boolean ipv6) {
        this.lookup = lookup;
        this.name = name;
        this.ipv6 = ipv6;
    }

    /// Resolves a name once and waits for the answer for at most the limit. Blocks; an interrupt ends the wait.
    ///
    /// @param ipv6 whether to look for IPv6 addresses instead of IPv4
    public static Resolved once(NameLookup lookup, String name, boolean ipv6, Duration limit) {
        return Task.start("lookup-" + name, () -> lookup.resolve(name, ipv6))
                .await(limit)
                .orElseGet(() ->
                        new Resolved.Failed(
                                Thread.currentThread().isInterrupted()
                                        ? "interrupted"
                                        : "no answer within " + limit.toMillis() + " ms"));
    }

    /// The name of the resolver, for messages.
    public String resolver() {
        return lookup.resolver();
    }

    /// Starts a lookup unless one is running.
    public void refresh() {
        if (!underWay.compareAndSet(false, true)) {
            return;
        }
        startedNanos = System.nanoTime();
        Thread.ofPlatform().daemon().name("name-lookup").start(this::run);
    }

    private void run() {
        try {
            latest = lookup.resolve(name, ipv6);
        } finally {
            underWay.set(false);
        }
    }

    /// The latest answer; empty before the first one.
    public Optional<Resolved> latest() {
        if (underWay.get() && System.nanoTime() - startedNanos > PATIENCE.toNanos()) {
            return Optional.of(
                    new Resolved.Failed("no answer within " + PATIENCE.toSeconds() + " s"));
        }
        return Optional.ofNullable(latest);
    }
}
