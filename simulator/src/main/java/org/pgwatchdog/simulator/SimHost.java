package org.pgwatchdog.simulator;

import java.util.Optional;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.model.WatchdogState;

/// A host for Pgpool-II 3.5 and later. It may lose power, and its kernel keeps only some datagrams for a frozen process.
final class SimHost extends SimulatedHost<NodeLife> {
    /// Maximum number of datagrams that the kernel keeps for a process that does not read (about 208 KiB of buffer).
    private static final int DATAGRAM_BACKLOG_MAX = 128;

    private final String address;
    private boolean powered = true;
    private long thawedAt = Long.MIN_VALUE / 2;
    private int waitingDatagrams;

    SimHost(int id) {
        super(id);
        this.address = addressOf(id);
    }

    static String addressOf(int id) {
        return "10.0.0." + (10 + id);
    }

    /// The numeric IP address, which is also the configured host name.
    String address() {
        return address;
    }

    boolean powered() {
        return powered;
    }

    void power(boolean on) {
        powered = on;
    }

    /// Whether the kernel would accept a connection.
    boolean listening() {
        return powered && life().isPresent();
    }

    /// The state of the process after its last step; empty without one.
    Optional<WatchdogState> state() {
        return life().map(life -> life.snapshot().localNode().state());
    }

    boolean leads() {
        return state().orElse(null) == WatchdogState.LEADER;
    }

    /// Whether the process takes the cluster for paused.
    boolean isPaused() {
        return life().filter(life -> life.snapshot().paused()).isPresent();
    }

    /// Queues an event for the process, if there is one.
    void offer(Event event) {
        life().ifPresent(life -> life.offer(event));
    }

    /// The end of the last freeze, in virtual time.
    long thawedAt() {
        return thawedAt;
    }

    @Override
    void ended() {
        life().ifPresent(NodeLife::end);
        super.ended();
    }

    @Override
    void freeze() {
        super.freeze();
        waitingDatagrams = 0;
    }

    void thaw(long now) {
        thawedAt = now;
        thaw(() ->
                life().filter(life -> life.wakeAt() <= now).ifPresent(NodeLife::deadlineReached));
    }

    /// Delivers a datagram. The kernel drops it if its buffer is full.
    void receiveDatagram(Runnable delivery) {
        if (frozen() && waitingDatagrams++ >= DATAGRAM_BACKLOG_MAX) {
            return;
        }
        receive(delivery);
    }
}
