package org.pgwatchdog.daemon.legacy;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.wire.ProtocolLimits;
import org.pgwatchdog.wire.legacy.LegacyPacket;
import org.pgwatchdog.wire.legacy.LegacyPacketCodec;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds the send time for which a peer has computed the hash of its request. Used on the event loop only.
///
/// The threads of a built-in watchdog overwrite each other's send time (protocol v3, 7.6). On a busy host, the signed time
/// precedes the one in the packet by as long as a thread had to wait for a CPU. Each microsecond costs one hash, so a long
/// search runs on a worker thread. All long searches share a budget, which bounds the cost of forged packets and wrong keys.
final class SignedTimeSearch {
    private static final Logger LOG = LoggerFactory.getLogger(SignedTimeSearch.class);

    /// How far one search goes back, in microseconds.
    static final int SEARCH_MAX = 500_000;

    /// The budget of a node that has not searched lately, in the same unit.
    static final int BUDGET_MAX = 2 * SEARCH_MAX;

    /// The time in which an empty budget is restored.
    static final Duration REFILL = Duration.ofMinutes(1);

    /// The number of searches that run at the same time; one more request is refused.
    private static final int SEARCHES_MAX = 4;

    private final LegacyPacketCodec codec;
    private final Executor loop;
    private final LongSupplier nanoTime;
    private double budget = BUDGET_MAX;
    private long refilledNanos;

    /// @param loop runs tasks on the event loop
    SignedTimeSearch(LegacyPacketCodec codec, Executor loop, LongSupplier nanoTime) {
        this.codec = codec;
        this.loop = loop;
        this.nanoTime = nanoTime;
        this.refilledNanos = nanoTime.getAsLong();
    }

    /// @param then receives the request as it was signed, or nothing if the hash is wrong
    void find(LegacyPacket request, Consumer<Optional<LegacyPacket>> then) {
        Optional<LegacyPacket> near =
                codec.findSigned(request, ProtocolLimits.LEGACY_HASH_RACE_MICROS);
        int micros = (int) Math.min(refill(), SEARCH_MAX);
        if (near.isEmpty()
                && micros > ProtocolLimits.LEGACY_HASH_RACE_MICROS
                && Task.tryRun("signed time", SEARCHES_MAX, () -> search(request, micros, then))) {
            budget -= micros;
        } else {
            then.accept(near);
        }
    }

    private double refill() {
        long now = nanoTime.getAsLong();
        double earned = (double) BUDGET_MAX * (now - refilledNanos) / REFILL.toNanos();
        refilledNanos = now;
        budget = Math.min(BUDGET_MAX, budget + earned);
        return budget;
    }

    /// Runs on a worker thread, and returns the unused part of `micros` to the budget.
    private void search(LegacyPacket request, int micros, Consumer<Optional<LegacyPacket>> then) {
        Optional<LegacyPacket> found = codec.findSigned(request, micros);
        long used = found.map(signed -> microsOf(request) - microsOf(signed)).orElse((long) micros);
        LOG.debug("searched for the signed send time found={} micros={}", found.isPresent(), used);
        loop.execute(() -> {
            budget += micros - used;
            then.accept(found);
        });
    }

    private static long microsOf(LegacyPacket packet) {
        return packet.sent().seconds() * LegacySendTimes.MICROS + packet.sent().micros();
    }
}
