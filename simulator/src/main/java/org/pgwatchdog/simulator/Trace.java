package org.pgwatchdog.simulator;

import static org.pgwatchdog.simulator.Seed.FNV_OFFSET;
import static org.pgwatchdog.simulator.Seed.FNV_PRIME;

import java.io.PrintStream;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.NodeId;

/// The record of one run: a fingerprint, counts, and text lines for people, one per transition, fault or change of the
/// address.
final class Trace {
    private static final VarHandle EIGHT_BYTES =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private static final int EVENT_TEXT_MAX = 110;

    /// The number of trace lines that are kept for the report of a failure.
    private static final int TRACE_LINES_MAX = 200;

    private final VirtualScheduler timeline;
    private final Optional<PrintStream> out;
    private final Map<NoticeCode, Long> notices = new EnumMap<>(NoticeCode.class);
    private final Deque<Line> lastLines = new ArrayDeque<>();
    private long hash = FNV_OFFSET;
    private long steps;
    private final boolean everyStep;

    /// @param out where lines are printed; if empty, they are formatted only when needed
    /// @param everyStep whether to print every step with its effects, not only transitions
    Trace(VirtualScheduler timeline, Optional<PrintStream> out, boolean everyStep) {
        this.timeline = timeline;
        this.out = out;
        this.everyStep = everyStep;
    }

    void step(
            SimHost host,
            Event event,
            ClusterSnapshot before,
            ClusterSnapshot after,
            List<Effect> effects) {
        steps++;
        if (everyStep) {
            out.ifPresent(stream -> printStep(stream, host, event, effects));
        }
        hash(host.id());
        hash(timeline.now());
        hash(event);
        for (Effect effect : effects) {
            hash(effect);
            if (effect instanceof Effect.Notice(var code, _, _)) {
                notices.merge(code, 1L, Long::sum);
            }
        }
        if (before.localNode().state() != after.localNode().state()
                || before.vip() != after.vip()
                || before.leaseRemaining().isPresent() != after.leaseRemaining().isPresent()
                || before.quorum() != after.quorum()) {
            line("n" + host.id(), () -> transition(event, after));
        }
    }

    /// Records a step of another kind of core.
    ///
    /// @param codes the notices among the effects
    void step(int host, Object event, List<?> effects, List<NoticeCode> codes) {
        steps++;
        hash(host);
        hash(timeline.now());
        hash(event.toString());
        effects.forEach(effect -> hash(effect.toString()));
        codes.forEach(code -> notices.merge(code, 1L, Long::sum));
        if (everyStep) {
            note("n" + host, "<- " + event + " -> " + effects);
        }
    }

    private void printStep(PrintStream stream, SimHost host, Event event, List<Effect> effects) {
        String time = clock(timeline.now());
        stream.println(time + "  n" + host.id() + " <- " + event);
        effects.forEach(effect -> stream.println(time + "  n" + host.id() + "    -> " + effect));
    }

    private static String transition(Event event, ClusterSnapshot after) {
        String text = event.toString();
        return "%-25s %-20s %-14s %-12s %s"
                .formatted(
                        after.localNode().state().label(),
                        after.quorum().label(),
                        after.leaseRemaining().isPresent() ? "lease, term " + after.term() : "",
                        after.vip() == ClusterSnapshot.VipPhase.IDLE ? "" : after.vip(),
                        text.length() > EVENT_TEXT_MAX
                                ? text.substring(0, EVENT_TEXT_MAX) + "…"
                                : text);
    }

    /// Records a fault, a repair, or a change of the address.
    void note(String who, String text) {
        hash(text);
        line(who, () -> text);
    }

    void note(SimulatedHost<?> host, String text) {
        note(host.toString(), text);
    }

    private void line(String who, Supplier<String> what) {
        Line line = new Line(timeline.now(), who, what);
        out.ifPresent(stream -> stream.println(line.inWords()));
        lastLines.add(line);
        if (lastLines.size() > TRACE_LINES_MAX) {
            lastLines.remove();
        }
    }

    /// Plays a whole run, which a [Violation] or a crash ends early, and sums it up.
    ///
    /// @param longestOverlap asked at the end
    SimulationResult resultOf(
            SimulationOptions options, Runnable play, Supplier<Duration> longestOverlap) {
        Optional<Violation> failure = Optional.empty();
        try {
            play.run();
        } catch (RuntimeException | AssertionError fault) {
            failure = Optional.of(Violation.crash("outside of a step", fault));
        }
        return new SimulationResult(
                failure.map(Violation::kind).orElse(SimulationResult.Kind.OK),
                options,
                failure.map(Violation::getMessage).orElse(""),
                Duration.ofNanos(timeline.now()),
                steps,
                longestOverlap.get(),
                hash,
                notices,
                failure.isEmpty() ? List.of() : lastLines.stream().map(Line::inWords).toList());
    }

    private record Line(long nanos, String who, Supplier<String> what) {
        String inWords() {
            return "%s  %-3s %s".formatted(clock(nanos), who, what.get()).stripTrailing();
        }
    }

    private static String clock(long nanos) {
        return String.format(
                Locale.ROOT, "%6d.%06d", nanos / 1_000_000_000L, nanos % 1_000_000_000L / 1000);
    }

    /// Records an outgoing packet. Its content is added to the fingerprint only here, not again with the effect that
    /// sends it or the event that it causes.
    ///
    /// @param content the fingerprint of its content
    void packet(long content) {
        hash(content);
    }

    /// The fingerprint of the bytes from `start` on.
    static long fingerprint(byte[] bytes, int start) {
        long result = FNV_OFFSET;
        int index = start;
        for (; index + Long.BYTES <= bytes.length; index += Long.BYTES) {
            result = (result ^ Prng.mix((long) EIGHT_BYTES.get(bytes, index))) * FNV_PRIME;
        }
        for (; index < bytes.length; index++) {
            result = (result ^ bytes[index]) * FNV_PRIME;
        }
        return result;
    }

    private void hash(Event event) {
        if (event instanceof Event.DeadlineReached) {
            hash(1);
        } else if (event instanceof Event.MessageReceived(var from, int id, _)) {
            hashEnvelope(2, from, id);
        } else if (event instanceof Event.PeerAccepted(var peer, int id, _)) {
            hashEnvelope(5, peer, id);
        } else if (event instanceof Event.LinkOpened(var peer)) {
            hashEnvelope(6, peer, 0);
        } else if (event instanceof Event.ConnectFailed(var peer, boolean refused, _)) {
            hashEnvelope(7, peer, refused ? 1 : 0);
        } else {
            hash(event.toString());
        }
    }

    private void hash(Effect effect) {
        if (effect instanceof Effect.Send(var to, int id, _)) {
            hashEnvelope(3, to, id);
        } else if (effect instanceof Effect.SendOutbound(var to, int id, _)) {
            hashEnvelope(4, to, id);
        } else if (effect instanceof Effect.RenewLease(var until, long term)) {
            hash(until.nanos());
            hash(term);
        } else if (effect instanceof Effect.Notice(var code, _, var text)) {
            hash(code.name());
            hash(text);
        } else if (effect instanceof Effect.Connect(var to)) {
            hashEnvelope(8, to, 0);
        } else {
            hash(effect.toString());
        }
    }

    private void hashEnvelope(int kind, NodeId peer, int id) {
        hash(kind);
        hash(peer.value());
        hash(id);
    }

    private void hash(long value) {
        hash = (hash ^ Prng.mix(value)) * FNV_PRIME;
    }

    private void hash(String text) {
        hash(((long) text.length() << 32) + text.hashCode());
    }
}
