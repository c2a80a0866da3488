package org.pgwatchdog.simulator;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// One machine with at most one watchdog process, of either generation. While the process is frozen, the kernel keeps what
/// arrives for it.
///
/// @param <P> the process
abstract class SimulatedHost<P> {
    /// Maximum number of deliveries that wait for a frozen process; they stand for the kernel's socket buffers.
    private static final int BACKLOG_MAX = 20_000;

    private final int id;
    private final Deque<Runnable> backlog = new ArrayDeque<>();
    private @Nullable P life;
    private int lifeNumber;
    private boolean frozen;

    SimulatedHost(int id) {
        this.id = id;
    }

    int id() {
        return id;
    }

    /// The process, running or frozen.
    Optional<P> life() {
        return Optional.ofNullable(life);
    }

    /// The number of the latest process. What was scheduled under another number is discarded.
    int lifeNumber() {
        return lifeNumber;
    }

    int nextLifeNumber() {
        return ++lifeNumber;
    }

    boolean frozen() {
        return frozen;
    }

    /// Whether there is a process and it is not frozen.
    boolean running() {
        return life != null && !frozen;
    }

    void started(P newLife) {
        if (life != null) {
            throw new IllegalStateException(this + " runs already");
        }
        life = newLife;
    }

    /// Handles the end of the process. Data that it has not read is lost.
    void ended() {
        life = null;
        frozen = false;
        backlog.clear();
    }

    void freeze() {
        frozen = life != null;
    }

    /// Ends a freeze, and delivers what has arrived meanwhile in the order of arrival.
    ///
    /// @param first what the process does before that: as in the daemon's loop, it handles a passed deadline
    void thaw(Runnable first) {
        frozen = false;
        first.run();
        while (running() && !backlog.isEmpty()) {
            backlog.remove().run();
        }
    }

    /// Delivers something that the kernel must not lose.
    void receive(Runnable delivery) {
        if (life == null) {
            return;
        }
        if (!frozen && backlog.isEmpty()) {
            delivery.run();
            return;
        }
        if (backlog.size() >= BACKLOG_MAX) {
            throw Violation.safety(this + ": " + backlog.size() + " deliveries are waiting");
        }
        backlog.add(delivery);
    }

    /// Its name in traces and complaints.
    @Override
    public String toString() {
        return "n" + id;
    }
}
