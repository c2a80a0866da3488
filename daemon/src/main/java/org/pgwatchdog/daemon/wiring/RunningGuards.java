package org.pgwatchdog.daemon.wiring;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.vip.guard.Guard;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The guards that drop the virtual IP if this process dies, by any signal, while they are armed (safety rule S3). They
/// are started beforehand, since starting a process costs a takeover tens of milliseconds. A guard that somebody has
/// ended is replaced when they are armed the next time. Thread-safe.
public final class RunningGuards {
    private static final Logger LOG = LoggerFactory.getLogger(RunningGuards.class);

    private final List<Slot> slots;
    private boolean dismissed;

    /// Starts one kind of guard.
    @FunctionalInterface
    public interface Starter {
        Guard start() throws IOException;
    }

    /// One guard, and how to replace it if it is gone.
    private static final class Slot {
        private final Starter starter;
        private @Nullable Guard guard;

        Slot(Starter starter) {
            this.starter = starter;
        }

        void vacate() {
            if (guard != null) {
                guard.close();
                guard = null;
            }
        }
    }

    /// Starts nothing yet.
    ///
    /// @param guards empty if there is nothing to guard
    public RunningGuards(List<Starter> guards) {
        this.slots = guards.stream().map(Slot::new).toList();
    }

    /// Starts those that do not run.
    public synchronized void standBy() {
        slots.forEach(this::occupied);
    }

    /// From now on the end of this process drops the address.
    public synchronized void arm() {
        slots.forEach(slot -> occupied(slot).ifPresent(Guard::arm));
    }

    /// From now on it does not. That ends the guards that serve only once.
    public synchronized void disarm() {
        for (Slot slot : slots) {
            if (slot.guard != null) {
                slot.guard.disarm();
            }
        }
    }

    /// Ends all guards for good, without dropping anything.
    public synchronized void dismiss() {
        dismissed = true;
        disarm();
        slots.forEach(Slot::vacate);
    }

    private Optional<Guard> occupied(Slot slot) {
        if (!dismissed && (slot.guard == null || !slot.guard.isAlive())) {
            slot.vacate();
            try {
                slot.guard = slot.starter.start();
            } catch (IOException e) {
                LOG.warn(
                        "could not start the guard for the virtual IP: if this process is killed, the"
                                + " address stays on this host until its lease expires",
                        e);
            }
        }
        return Optional.ofNullable(slot.guard);
    }
}
