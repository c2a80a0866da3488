package org.pgwatchdog.simulator.replication;

import java.util.Optional;
import org.pgwatchdog.replication.epoch.FullCopy;
import org.pgwatchdog.replication.membership.Member;
import org.pgwatchdog.replication.membership.Members;
import org.pgwatchdog.replication.rules.ClusterRecord;
import org.pgwatchdog.replication.rules.ClusterView;

/// One host: its power, its network and its daemon. A host beyond the size of the plan is the witness store. Times are milliseconds.
final class SimHost {
    final int id;
    final SimDefects defects;
    private final World world;

    boolean powered = true;

    /// False for a host that has not been set up yet, or has been retired. It does not boot.
    boolean installed = true;

    /// The members in its `state_dir`.
    Members members = Members.NONE;

    String site = Member.FIRST_SITE;

    /// Whether it has booted with several sites, and has not confirmed the active one since.
    boolean awaitsOtherSite;

    long frozenUntil;

    /// Until then neither daemons nor pools get through.
    long cutUntil;

    /// Until then replication does not get through either.
    long isolatedUntil;

    long slowUntil;

    /// Until then the second request of each write of the record does not arrive.
    long losesProposalsUntil;

    /// For each other host, until when nothing passes between the two.
    final long[] separatedUntil;

    Optional<SimDaemon> daemon = Optional.empty();

    /// Its copy of the cluster record, which survives a power failure.
    FullCopy copy = FullCopy.BLANK;

    /// The copy that would be on the disk if it were never flushed, for [Mutant#LOSES_THE_RECORD_IN_A_POWER_FAILURE].
    FullCopy writtenBack = FullCopy.BLANK;

    /// The note about the last promotion in its `state_dir`.
    String promotionNote = "";

    /// The pending rewind or base backup.
    Optional<SimRepair.Program> program = Optional.empty();

    /// When its kernel removes the primary address.
    long primaryAddressUntil;

    /// The content of its `HolderMarker`; zero if there is none.
    int primaryAddressTimeline;

    SimHost(World world, int id) {
        this.world = world;
        this.id = id;
        this.defects = new SimDefects(world, id);
        this.separatedUntil = new long[world.plan.hosts()];
    }

    World world() {
        return world;
    }

    boolean isFrozen() {
        return world.now() < frozenUntil;
    }

    boolean hasPrimaryAddress() {
        return world.now() < primaryAddressUntil;
    }

    boolean isSlow() {
        return world.now() < slowUntil;
    }

    boolean carriesReplication() {
        return powered && !isFrozen() && world.now() >= isolatedUntil;
    }

    boolean isReachable() {
        return carriesReplication() && world.now() >= cutUntil;
    }

    boolean isSeparatedFrom(SimHost other) {
        return world.now() < separatedUntil[other.id];
    }

    /// Whether its daemon and its Pgpool-II can connect to that host.
    boolean reaches(SimHost other) {
        return equals(other) || (isReachable() && other.isReachable() && !isSeparatedFrom(other));
    }

    boolean isWitness() {
        return id == world.plan.size();
    }

    ClusterRecord record() {
        return copy.record().base();
    }

    /// Applies a request to its copy of the record, and returns the result.
    FullCopy store(FullCopy request) {
        FullCopy stored = copy.after(request, members);
        copy = stored;
        world.ledger.stored(stored.record().members());
        if (world.mutant == Mutant.LOSES_THE_RECORD_IN_A_POWER_FAILURE) {
            world.after(30_000, () -> writtenBack = copy.equals(stored) ? stored : writtenBack);
        }
        return stored;
    }

    /// Whether that host is a member as far as this one knows.
    boolean knowsOf(int other) {
        return members.isStored() ? members.has(other) : other < world.founders;
    }

    ClusterView view() {
        return world.cluster.view(this);
    }

    void startDaemon() {
        if (powered && daemon.isEmpty() && !isWitness() && knowsOf(id)) {
            world.cluster.cores.start(id);
        }
    }

    void killDaemon() {
        daemon = Optional.empty();
        world.cluster.daemonEnded(this);
        world.checker.daemonEnded(id);
    }
}
