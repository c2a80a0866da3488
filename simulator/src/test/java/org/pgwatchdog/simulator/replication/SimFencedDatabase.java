package org.pgwatchdog.simulator.replication;

import java.util.List;
import org.pgwatchdog.core.address.WritePermission;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.message.PrimaryRole;
import org.pgwatchdog.replication.rules.ClusterRecord;
import org.pgwatchdog.replication.rules.Rollback;
import org.pgwatchdog.replication.rules.SynchronousMode;
import org.pgwatchdog.simulator.CoreCluster;
import org.pgwatchdog.simulator.replication.SimFence.Last;

/// Reports the role of the local server to the core and carries out the core's orders for it, as `FencedDatabases`,
/// `UnpermittedPrimaries`, `WithheldPermits`, `RoleMonitor` and `Demotion` do in one process of a daemon.
final class SimFencedDatabase {
    private static final int NONE = -1;
    private static final long LONG_SUSPENSION = 5000;
    private static final long RECORD_MAX = 10_000;

    private final World world;
    private final SimDaemon daemon;
    private final CoreCluster.Node core;
    private final SimFence fence;
    private final SimPostgres database;
    private final Runnable died;

    /// Is told when [#writePermission] may have changed.
    Runnable onChange = () -> {};

    /// The process and its role at the last look.
    private Sighting seen = new Sighting(NONE, false);

    private boolean wasValid = true;
    private boolean wasAllowed = true;
    private boolean hasPermit;
    private boolean primary;
    private boolean ending;
    private boolean granted;
    private boolean withheld;
    private boolean comparing;
    private long suspendedAt = Long.MAX_VALUE;

    /// Whether the server was promoted without a permit.
    private boolean unpermitted;

    /// The timeline on which the server is held back, the newest one that it knew then, and the one on which it was ended.
    private int heldBack = NONE;

    private int heldOn = NONE;
    private int ended = NONE;

    /// @param start identifies the postmaster; zero if none runs
    private record Sighting(int start, boolean primary) {}

    /// @param died told when the primary has ended without being stopped
    SimFencedDatabase(
            World world, SimDaemon daemon, CoreCluster.Node core, SimFence fence, Runnable died) {
        this.world = world;
        this.daemon = daemon;
        this.core = core;
        this.fence = fence;
        this.database = world.databases.get(daemon.host.id);
        this.died = died;
        this.unpermitted = fence.mistaken;
        fence.daemonStarted();
        look();
    }

    void look() {
        suspendedAt = database.isSuspended() ? Math.min(suspendedAt, world.now()) : Long.MAX_VALUE;
        boolean lapsed = fence.isValid() != wasValid;
        if (lapsed) {
            fence.lapse();
        }
        boolean runs = database.phase == SimPostgres.Phase.RUNNING;
        Sighting now = new Sighting(runs ? database.starts : 0, database.isPrimary());
        boolean changed = hasFollowedAnother() || !now.equals(seen);
        if (changed || lapsed || fence.isAllowed() != wasAllowed) {
            note(runs);
        }
        seen = now;
        wasValid = fence.isValid();
        wasAllowed = fence.isAllowed();
        if (changed) {
            tell();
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

    private void note(boolean runs) {
        heldBack = NONE;
        if (database.isPrimary()) {
            heldOn = NONE;
            fence.last = fence.isValid() && fence.isAllowed() ? Last.PRIMARY : Last.FORMER;
        } else if (runs) {
            if (database.heldBack) {
                heldBack = database.branch.number;
                heldOn = heldOn == NONE ? database.newestKnown : heldOn;
            }
            fence.last = Last.UNLISTED;
        } else if (!fence.isAllowed()) {
            fence.lapse();
        }
    }

    private void tell() {
        if (primary
                && !database.isPrimary()
                && !ending
                && database.phase == SimPostgres.Phase.CRASHED) {
            died.run();
        }
        if (database.isPrimary()) {
            if (hasPermit && !primary && !fence.isAllowed()) {
                unpermitted = true;
                fence.mistaken |= !daemon.wasToldToPromote();
            }
            ended = NONE;
        }
        primary = database.isPrimary();
        withheld &= primary;
        report();
    }

    WritePermission writePermission() {
        if (!primary || ending) {
            return WritePermission.of(WritePermission.Kind.NO_PRIMARY);
        }
        if (!hasPermit) {
            return WritePermission.of(WritePermission.Kind.UNDECIDED);
        }
        return fence.isValid() && fence.isAllowed()
                ? new WritePermission(
                        WritePermission.Kind.PERMITTED, SimPrimaryAddress.time(fence.permitEnd()))
                : WritePermission.of(WritePermission.Kind.SUSPENDED);
    }

    private void report() {
        onChange.run();
        int id = database.id;
        List<PrimaryRole> running = List.of();
        List<PrimaryRole> held = List.of();
        if (primary) {
            running =
                    List.of(
                            new PrimaryRole(
                                    id,
                                    fence.mistaken
                                            ? timelineBeforeNewest()
                                            : database.newestKnown));
        } else if (heldBack != NONE) {
            held = List.of(new PrimaryRole(id, ofStopped(heldBack)));
        } else if (ended != NONE) {
            held = List.of(new PrimaryRole(id, ended));
        } else if (fence.last == Last.FORMER || fence.last == Last.REPLACED) {
            held = List.of(new PrimaryRole(id, ofStopped(database.newestKnown)));
        }
        world.log("fence " + id + ": running " + running + ", held " + held);
        core.offer(new Event.DatabasesGuarded(List.of(id), running, held));
    }

    private int timelineBeforeNewest() {
        return database.branch.at(database.branch.fork).number;
    }

    private int ofStopped(int timeline) {
        return unpermitted ? 0 : timeline;
    }

    void permit(boolean isGranted, long end) {
        granted = isGranted;
        withheld |=
                primary
                        && world.plan.synchronous() != SynchronousMode.OFF
                        && world.now() - Math.min(fence.permitEnd(), suspendedAt)
                                >= LONG_SUSPENSION;
        allowGranted(end);
        if (granted && withheld && !comparing) {
            comparing = true;
            compareWithRecord(world.now() + RECORD_MAX);
        }
    }

    private void compareWithRecord(long limit) {
        daemon.record.read(read -> {
            if (read.isUnknown() && world.now() < limit) {
                compareWithRecord(limit);
                return;
            }
            comparing = false;
            ClusterRecord record = read.isUnknown() ? daemon.host.copy.record() : read;
            withheld &=
                    !record.permitsResuming(database.id)
                            && !Rollback.mayBeLaterPrimary(
                                    record, database.examine(), world.plan.names());
            if (!withheld) {
                allowGranted(fence.permitEnd());
            } else if (!ending) {
                world.log("fence " + database.id + ": the record shows a successor");
                end(false);
            }
        });
    }

    private void allowGranted(long end) {
        boolean allowed = granted && !withheld;
        hasPermit = true;
        fence.permit(allowed, end);
        if (allowed && primary) {
            unpermitted = false;
            if (fence.mistaken) {
                fence.mistaken = false;
                report();
            }
        }
        look();
        onChange.run();
    }

    void end(boolean orderly) {
        ending = true;
        onChange.run();
        daemon.after(
                world.latency(),
                () -> {
                    int timeline = database.newestKnown;
                    retire(
                            orderly,
                            () -> {
                                ending = false;
                                primary = false;
                                ended = ofStopped(timeline);
                                report();
                                core.offer(new Event.PrimaryEnded(database.id, true, "simulated"));
                            });
                });
    }

    private void retire(boolean orderly, Runnable then) {
        if (database.phase == SimPostgres.Phase.RUNNING && database.standby) {
            then.run();
            return;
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
        daemon.after(
                restarts ? world.chance.between(100, 1500) : world.latency(),
                () -> {
                    if (restarts) {
                        database.start(true);
                    }
                    then.run();
                });
    }

    void resume() {
        daemon.after(
                world.latency(),
                () -> {
                    if (heldBack == NONE && ended != NONE && ended < database.newestKnown) {
                        ended = NONE;
                        report();
                    } else {
                        daemon.record.read(record -> {
                            if (fence.isValid()
                                    && (record.permitsResuming(database.id)
                                            || world.mutant
                                                    == Mutant
                                                            .RESUMES_A_PRIMARY_WITHOUT_THE_RECORD)) {
                                promote();
                            }
                        });
                    }
                });
    }

    private void promote() {
        if (fence.last == Last.REPLACED) {
            database.start(true);
        }
        if (database.phase == SimPostgres.Phase.RUNNING
                && database.standby
                && !database.isPromoting()) {
            database.promote(0);
        }
    }
}
