package org.pgwatchdog.simulator.replication;

import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.pgwatchdog.command.scheduling.Scheduler;
import org.pgwatchdog.daemon.failover.FencedHost;
import org.pgwatchdog.database.Outcome;
import org.pgwatchdog.database.PrimaryFence;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.database.control.Fence;
import org.pgwatchdog.simulator.replication.SimFence.Last;

/// Watches, suspends and terminates the processes of a [SimPostgres] for the real `LocalFencing`, as `PrimaryFence` does in one
/// process of a daemon. Times are milliseconds.
final class SimFencedHost implements FencedHost, Fence {
    private static final int NONE = -1;
    private static final long NANOS = 1_000_000;

    /// How long Debian's start command continues to run after the server has started.
    private static final int START_COMMAND = 2100;

    private final World world;
    private final SimDaemon daemon;
    private final SimFence fence;
    private final SimPostgres database;
    private Optional<PrimaryFence.Listener> listener = Optional.empty();

    /// The process and its role at the last look.
    private Sighting seen = new Sighting(NONE, false);

    private boolean wasValid = true;
    private boolean wasAllowed = true;
    private long suspendedAt = Long.MAX_VALUE;

    /// The timeline on which the server is held back, and the newest one that it knew then.
    private int heldBack = NONE;

    private int heldOn = NONE;

    /// @param start identifies the postmaster; zero if none runs
    private record Sighting(int start, boolean primary) {}

    SimFencedHost(SimDaemon daemon, SimFence fence) {
        this.world = daemon.world;
        this.daemon = daemon;
        this.fence = fence;
        this.database = world.databases.get(daemon.host.id);
    }

    @Override
    public boolean isInMaintenance() {
        return false;
    }

    @Override
    public Fence startFence(PrimaryFence.Listener given) {
        listener = Optional.of(given);
        fence.daemonStarted();
        look();
        return this;
    }

    @Override
    public void stopFence() {
        listener = Optional.empty();
    }

    /// Reports a change of the server's role.
    void look() {
        if (listener.isEmpty()) {
            return;
        }
        suspendedAt = database.isSuspended() ? Math.min(suspendedAt, world.now()) : Long.MAX_VALUE;
        boolean lapsed = fence.isValid() != wasValid;
        if (lapsed) {
            fence.lapse();
        }
        Sighting now = new Sighting(database.runs() ? database.starts : 0, database.isPrimary());
        boolean changed = hasFollowedAnother() || !now.equals(seen);
        if (changed || lapsed || fence.isAllowed() != wasAllowed) {
            note();
        }
        seen = now;
        wasValid = fence.isValid();
        wasAllowed = fence.isAllowed();
        if (changed) {
            daemon.process.enter(() -> listener.ifPresent(this::tell));
        }
    }

    private boolean hasFollowedAnother() {
        if (heldBack == NONE) {
            return false;
        }
        if (database.newestKnown > heldOn) {
            database.heldBack = false;
        }
        return !database.heldBack;
    }

    private void note() {
        heldBack = NONE;
        if (database.isPrimary()) {
            heldOn = NONE;
            fence.last = fence.isValid() && fence.isAllowed() ? Last.PRIMARY : Last.FORMER;
        } else if (database.runs()) {
            if (database.heldBack) {
                heldBack = database.branch.number;
                heldOn = heldOn == NONE ? database.newestKnown : heldOn;
            }
            fence.last = Last.STANDBY;
        } else if (!fence.isAllowed()) {
            fence.lapse();
        }
    }

    private void tell(PrimaryFence.Listener fencing) {
        fencing.primariesRunning(
                new TreeSet<>(database.isPrimary() ? Set.of(database.id) : Set.of()));
        fencing.heldBack(
                new TreeMap<>(
                        heldBack == NONE
                                ? Map.of()
                                : Map.of(database.id, new WalPosition(heldBack, 0))));
    }

    @Override
    public int newestTimeline(int backend) {
        return database.newestKnown;
    }

    @Override
    public int timelineBeforeNewest(int backend) {
        return database.branch.at(database.branch.fork).number;
    }

    @Override
    public boolean hasCrashed(int backend) {
        return database.phase == SimPostgres.Phase.CRASHED;
    }

    @Override
    public Map<Integer, Integer> mistakenPromotions() {
        return fence.mistaken;
    }

    @Override
    public void storeMistakenPromotions(Map<Integer, Integer> timelines) {
        fence.mistaken = timelines;
    }

    @Override
    public void permit(Collection<Integer> backends, long untilNanos) {
        permitUntil(backends, (world.timeline.now() + untilNanos - Scheduler.now()) / NANOS);
    }

    @Override
    public void permitAlways(Collection<Integer> backends) {
        permitUntil(backends, Long.MAX_VALUE);
    }

    private void permitUntil(Collection<Integer> backends, long end) {
        fence.permit(backends.contains(database.id), end);
        daemon.after(0, this::look);
    }

    @Override
    public Duration timeWithoutPermit(int backend) {
        long since = Math.min(fence.permitEnd(), Math.min(suspendedAt, world.now()));
        return Duration.ofMillis(seen.primary() ? world.now() - since : 0);
    }

    @Override
    public Outcome end(int backend, boolean orderly) {
        daemon.spend(1, 20);
        if (database.runs() && database.standby) {
            return new Outcome.RunsAsStandby();
        }
        boolean restarts = orderly && database.isPrimary() && !database.isSuspended();
        if (restarts) {
            database.stop();
            database.awaitsRestart = true;
        }
        database.crash();
        fence.last = Last.REPLACED;
        database.markStandby();
        database.heldBack = false;
        daemon.spend(restarts ? 100 : 1, restarts ? 1500 : 20);
        if (!restarts || !database.start(true)) {
            return new Outcome.Stopped();
        }
        daemon.spend(START_COMMAND, START_COMMAND);
        return new Outcome.RunsAsStandby();
    }

    @Override
    public void disconnectStandbys() {
        database.disconnect();
    }

    @Override
    public Optional<String> resumeAsPrimary(int backend) {
        daemon.spend(1, 20);
        if (!fence.isValid()) {
            return Optional.of("this host has no permit now");
        }
        if (fence.last == Last.REPLACED) {
            daemon.world.checker.startedByFence(backend);
            database.start(true);
        }
        database.promote();
        return daemon.blockUntil(120_000, database::isPrimary)
                ? Optional.empty()
                : Optional.of("the promotion has not finished");
    }

    @Override
    public boolean isFormerPrimary(int backend) {
        return fence.last == Last.FORMER || fence.last == Last.REPLACED;
    }
}
