package org.pgwatchdog.simulator;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.pgwatchdog.core.model.Durations;

/// The network between the hosts: connections that behave like TCP, datagrams that behave like UDP, and cuts in each
/// direction. A connection never loses bytes silently: it is delayed, stalls, or ends on one or both sides.
final class SimNetwork {
    private final VirtualScheduler timeline;
    private final Prng prng;
    final Cuts cuts;
    private final List<SimStream> streams = new ArrayList<>();
    private DatagramFaults datagramFaults = DatagramFaults.NONE;

    SimNetwork(VirtualScheduler timeline, Prng prng, int hosts) {
        this.timeline = timeline;
        this.prng = prng;
        this.cuts = new Cuts(hosts, this::resumeStalled);
    }

    /// Whether packets from `from` reach `to`.
    boolean passes(SimHost from, SimHost to) {
        return from.powered() && to.powered() && cuts.passes(from, to);
    }

    boolean passesBothWays(SimHost one, SimHost other) {
        return passes(one, other) && passes(other, one);
    }

    /// Whether two running processes can reach each other.
    boolean joined(SimHost one, SimHost other) {
        return one.running() && other.running() && passesBothWays(one, other);
    }

    /// Whether data sent during a cut still waits for its repetition.
    boolean anythingHeldBack() {
        return streams.stream().anyMatch(stream -> stream.isHeldBack(timeline.now()));
    }

    void datagramFaults(DatagramFaults faults) {
        datagramFaults = faults;
    }

    private long latencyNanos() {
        return prng.chance(NetworkTimes.LATENCY_TAIL)
                ? prng.nanosBetween(NetworkTimes.LATENCY_MAX, NetworkTimes.LATENCY_TAIL_MAX)
                : prng.nanosBetween(NetworkTimes.LATENCY_MIN, NetworkTimes.LATENCY_MAX);
    }

    /// Opens a connection. `caller` gets the outcome, unless it cancels the attempt.
    ConnectAttempt connect(SimHost from, SimHost to, ConnectAttempt.Caller caller) {
        ConnectAttempt attempt = new ConnectAttempt(from, caller);
        timeline.after(latencyNanos(), () -> arriveFirst(attempt, to, Duration.ZERO));
        return attempt;
    }

    /// Handles the arrival or loss of a connection request.
    ///
    /// @param waited the time since the first request; each repetition waits twice as long as the last
    private void arriveFirst(ConnectAttempt attempt, SimHost to, Duration waited) {
        if (attempt.over()) {
            return;
        }
        SimHost from = attempt.from;
        if (!passesBothWays(from, to)) {
            Duration next = waited.plus(NetworkTimes.CONNECT_REPEAT);
            if (waited.plus(next).compareTo(NetworkTimes.CONNECT_TIMEOUT) > 0) {
                Duration rest = NetworkTimes.CONNECT_TIMEOUT.minus(waited);
                timeline.after(rest, () -> attempt.fail(false, "connect timed out"));
                return;
            }
            timeline.after(next, () -> arriveFirst(attempt, to, waited.plus(next)));
            return;
        }
        if (!to.listening()) {
            timeline.after(latencyNanos(), () -> attempt.fail(true, "connection refused"));
            return;
        }
        SimEndpoint near = new SimEndpoint(this, from);
        SimEndpoint far = new SimEndpoint(this, to);
        near.attach(new SimStream(near, far));
        far.attach(new SimStream(far, near));
        streams.add(near.outgoing());
        streams.add(far.outgoing());
        to.receive(() -> to.life().ifPresent(life -> life.mesh.accepted(far)));
        // Data from the accepting side must not arrive before its answer.
        long answered = far.outgoing().arrivalNotBefore(timeline.now() + latencyNanos());
        timeline.at(answered, () -> attempt.open(near));
    }

    void write(SimStream stream, byte[] bytes) {
        int from = 0;
        while (from < bytes.length) {
            int length = piece(bytes.length - from);
            byte[] piece =
                    length == bytes.length ? bytes : Arrays.copyOfRange(bytes, from, from + length);
            send(stream, Segment.ofBytes(piece, arrival(stream)));
            from += length;
        }
    }

    /// Splits and delays a packet as if it were bytes. It is delivered with its last piece.
    void write(SimStream stream, SimPacket packet) {
        int left = packet.length();
        while (left > 0) {
            int length = piece(left);
            left -= length;
            send(stream, Segment.ofPart(length, left == 0 ? packet : null, arrival(stream)));
        }
    }

    /// The number of bytes that arrive in one piece.
    private int piece(int left) {
        return prng.chance(NetworkTimes.SPLIT) ? prng.between(1, left) : left;
    }

    /// The time of arrival of data sent now.
    private long arrival(SimStream stream) {
        return stream.arrivalNotBefore(timeline.now() + latencyNanos());
    }

    private void send(SimStream stream, Segment segment) {
        stream.add(segment);
        timeline.at(segment.arrival(), () -> pump(stream));
    }

    void finish(SimStream stream, Segment.Kind how) {
        if (!stream.source().host().powered()) {
            stream.clear();
            return;
        }
        send(stream, Segment.of(how, arrival(stream)));
    }

    private void pump(SimStream stream) {
        boolean ending = !stream.source().isOpen();
        for (Segment head = stream.due(timeline.now());
                head != null;
                head = stream.due(timeline.now())) {
            if (!passes(stream.source().host(), stream.target().host())) {
                stall(stream);
                return;
            }
            stream.resumeAt(0);
            stream.dropHead();
            deliver(stream, head);
        }
        if (ending) {
            forgetDone();
        }
    }

    private void deliver(SimStream stream, Segment segment) {
        SimEndpoint target = stream.target();
        if (!target.isOpen()) {
            if (segment.kind() == Segment.Kind.BYTES) {
                refuse(target.outgoing());
            }
            return;
        }
        switch (segment.kind()) {
            case BYTES -> target.host().receive(() -> target.arrived(segment));
            case END -> target.host().receive(() -> target.ended("closed by peer"));
            case RESET -> target.host().receive(() -> target.ended("connection reset"));
        }
    }

    /// Answers data for a closed connection with a reset, as the kernel does at once. Data that waits for its
    /// repetition after a cut is discarded.
    private void refuse(SimStream stream) {
        if (stream.isHeldBack(timeline.now())) {
            stream.clear();
            stream.resumeAt(0);
        }
        finish(stream, Segment.Kind.RESET);
    }

    private void stall(SimStream stream) {
        if (stream.stalled()) {
            return;
        }
        long since = timeline.now();
        stream.stall(since);
        Duration patience = prng.between(NetworkTimes.GIVE_UP_MIN, NetworkTimes.GIVE_UP_MAX);
        timeline.after(patience, () -> giveUp(stream, since));
    }

    private void giveUp(SimStream stream, long since) {
        if (stream.stalledSince() == since) {
            stream.clear();
            SimEndpoint source = stream.source();
            source.host().receive(() -> source.ended("connection timed out"));
        }
    }

    /// Continues stalled streams where the network works again, at the time of the next TCP repetition: after at most
    /// as long as they have already waited.
    private void resumeStalled() {
        for (SimStream stream : streams) {
            if (stream.stalled() && passes(stream.source().host(), stream.target().host())) {
                Duration waited = Duration.ofNanos(timeline.now() - stream.stalledSince());
                Duration most = Durations.shorter(waited, NetworkTimes.REPEAT_MAX);
                Duration delay = prng.between(Duration.ZERO, most);
                stream.resumeAt(timeline.now() + delay.toNanos());
                timeline.after(delay, () -> pump(stream));
            }
        }
    }

    /// Handles the end of a host's process. The kernel continues to run.
    void processEnded(SimHost host) {
        Segment.Kind how = prng.chance(NetworkTimes.RESET) ? Segment.Kind.RESET : Segment.Kind.END;
        for (SimStream stream : List.copyOf(streams)) {
            if (stream.source().host() == host) {
                stream.source().kill(how);
            }
        }
    }

    void powerLost(SimHost host) {
        host.power(false);
        for (SimStream stream : streams) {
            if (stream.source().host() == host) {
                stream.source().vanish();
            }
        }
        forgetDone();
    }

    void powerBack(SimHost host) {
        host.power(true);
        resumeStalled();
    }

    /// Sends a datagram, which may be lost, duplicated or delayed according to the current faults.
    void datagram(SimHost from, SimHost to, Runnable delivery) {
        int copies = prng.chance(datagramFaults.doubled()) ? 2 : 1;
        for (int copy = 0; copy < copies; copy++) {
            if (!passes(from, to) || prng.chance(datagramFaults.lost())) {
                continue;
            }
            long delay = latencyNanos();
            if (prng.chance(datagramFaults.late())) {
                delay += prng.nanosBetween(Duration.ZERO, NetworkTimes.DATAGRAM_LATE_MAX);
            }
            timeline.after(
                    delay,
                    () -> {
                        if (passes(from, to)) {
                            to.receiveDatagram(delivery);
                        }
                    });
        }
    }

    private void forgetDone() {
        streams.removeIf(stream ->
                stream.isEmpty() && !stream.source().isOpen() && !stream.target().isOpen());
    }

    /// The current faults of datagrams.
    record DatagramFaults(Ratio lost, Ratio doubled, Ratio late) {
        static final DatagramFaults NONE =
                new DatagramFaults(Ratio.NEVER, Ratio.NEVER, Ratio.NEVER);
    }
}
