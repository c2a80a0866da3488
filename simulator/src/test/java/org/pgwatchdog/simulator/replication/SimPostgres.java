package org.pgwatchdog.simulator.replication;

import static org.pgwatchdog.simulator.replication.Branch.RECORD_BYTES;

import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.replication.rules.Details;
import org.pgwatchdog.replication.rules.Details.Flag;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Report.Activity;
import org.pgwatchdog.replication.rules.Report.Receiver;
import org.pgwatchdog.replication.rules.Report.State;
import org.pgwatchdog.replication.rules.Slots;
import org.pgwatchdog.replication.rules.SynchronousSet;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.replication.rules.WalHistory;

/// A model of one PostgreSQL server: its log, its receiver, its slots, and the clients that commit on it. Positions count records.
final class SimPostgres {
    /// How much log it keeps behind a checkpoint without a slot.
    static final long KEPT = 150;

    /// How many clients may wait for a confirmation.
    private static final long CLIENTS = 20;

    static final String SYSTEM_ID = "7000";

    final int id;
    final SimHost host;
    private final World world;

    /// For each standby with a slot, the record from which the log is kept.
    final SortedMap<Integer, Long> slots = new TreeMap<>();

    final SimSynchronousCommit synchronous;

    Phase phase = Phase.RUNNING;
    Branch branch;
    long end = 10;
    long replayed = end;
    long oldest;

    /// Whether it runs, or will start, as a standby.
    boolean standby;

    /// Whether clients have been led to it as the primary.
    boolean hasClients;

    boolean damaged;
    boolean diskFull;
    boolean refusesRewind;

    /// A former primary that starts without `primary_conninfo` and `restore_command`.
    boolean isolated;

    /// Whether pgwatchdog has stopped it, in order to start it again.
    boolean awaitsRestart;

    /// Until then a query blocks its replay.
    long blockedUntil;

    /// Until then its configuration has a misspelled parameter: reloads are ignored, and a start fails.
    long misconfiguredUntil;

    /// Until then writes to its WAL do not complete.
    long stalledUntil;

    /// Whether replay has paused because the primary has a higher `max_connections`.
    boolean needsRestart;

    /// Whether it crashed with so many open subtransactions that, as a standby, it accepts no connections before it has
    /// received new WAL.
    boolean overflowed;

    boolean checkpointDue;
    int source = Receiver.NOBODY;

    /// Whether its `standby.signal` says that fencing may resume it as the primary.
    boolean heldBack;

    /// Whether a permit limits it. It does not before the first one, or after its daemon and the guard have ended.
    boolean fenced;

    /// From then on it is suspended if it is a primary.
    long permittedUntil = Long.MAX_VALUE;

    /// How often it has been started.
    int starts = 1;

    /// How often its WAL receiver has tried to connect. The number identifies the current connection.
    int connections;

    /// Until then its WAL receiver stays connected, but receives nothing.
    long receivesFrom;

    /// Until then its WAL receiver does not try to connect.
    long connectsFrom;

    /// Whether it has not been started since a restore.
    private boolean restored;

    private boolean wroteItsWal;
    private boolean usesSlot;
    private boolean streaming;
    long checkpoint = end;

    /// The highest timeline of which it has a history file.
    int newestKnown = 1;

    /// After a start it does not know how much it has until it has replayed all.
    private boolean knowsItsEnd = true;

    private long answersFrom;

    private long promotedAt = Long.MAX_VALUE;

    enum Phase {
        RUNNING,
        STOPPED,
        CRASHED,
        REPAIRING
    }

    /// A copy of the data directory.
    record Backup(
            Branch branch,
            long end,
            long checkpoint,
            long oldest,
            int newestKnown,
            boolean standby,
            boolean isolated,
            int source,
            boolean usesSlot,
            Map<Integer, Long> slots,
            String synchronousNames) {}

    SimPostgres(World world, SimHost host, Branch branch) {
        this.world = world;
        this.host = host;
        this.id = host.id;
        this.branch = branch;
        this.synchronous =
                new SimSynchronousCommit(
                        world,
                        this,
                        world.plan.isManaged()
                                ? SynchronousSet.standbySetting(
                                        id, world.plan.limits(), world.plan.names())
                                : world.synchronousNames);
    }

    boolean answers() {
        return phase == Phase.RUNNING
                && world.now() >= answersFrom
                && !(standby && overflowed)
                && !isSuspended();
    }

    boolean isSuspended() {
        return isPrimary() && world.now() >= permittedUntil;
    }

    boolean isBlocked() {
        return standby && world.now() < blockedUntil && replayed < end;
    }

    boolean isMisconfigured() {
        return world.now() < misconfiguredUntil;
    }

    boolean isPrimary() {
        return phase == Phase.RUNNING && !standby;
    }

    boolean isPromoting() {
        return promotedAt != Long.MAX_VALUE;
    }

    boolean streamsFrom(int other) {
        return streaming && source == other;
    }

    /// Whether its log begins with that one.
    boolean has(Branch other, long length) {
        return length <= end && branch.at(length).equals(other.at(length));
    }

    /// A tenth of a second passes.
    void tick() {
        if (phase != Phase.RUNNING || host.isFrozen() || isSuspended()) {
            streaming = false;
            return;
        }
        synchronous.takeUp();
        if (standby) {
            if (!isBlocked() && !needsRestart) {
                replayed = Math.min(end, replayed + world.chance.below(12));
            }
            knowsItsEnd |= replayed == end;
            receive();
            if (world.now() >= promotedAt && replayed == end) {
                beginTimeline();
            }
        } else if (world.now() >= stalledUntil && answers() && world.cluster.hasClients(this)) {
            commit();
        }
        if (world.chance.below(50) == 0) {
            checkpoint = replayed;
            checkpointDue = false;
            long needed = slots.values().stream().reduce(checkpoint - KEPT, Math::min);
            oldest = Math.max(oldest, needed);
        }
    }

    private void commit() {
        Plan plan = world.plan;
        if (plan.isManaged()) {
            world.checker.acknowledged(this, synchronous.acknowledged());
        } else if (plan.confirmations() > 0) {
            long[] confirmed = new long[plan.any() ? plan.size() : plan.confirmations()];
            int count = 0;
            for (int listed : plan.listed()) {
                SimPostgres one = world.databases.get(listed);
                if (count < confirmed.length && one.streamsFrom(id) && one.canReceiveFrom(this)) {
                    confirmed[count++] = one.end;
                }
            }
            Arrays.sort(confirmed);
            world.checker.acknowledged(this, confirmed[confirmed.length - plan.confirmations()]);
        }
        if (plan.confirmations() == 0
                || world.commitsLocally
                || end < Math.max(branch.fork, branch.acknowledged) + CLIENTS) {
            end += world.chance.below(3);
            replayed = end;
        }
    }

    boolean canReceiveFrom(SimPostgres other) {
        return host.carriesReplication()
                && other.host.carriesReplication()
                && !host.isSeparatedFrom(other.host)
                && other.answers();
    }

    /// A receiver starts only when all that is there has been replayed.
    private void receive() {
        if (source < 0
                || isolated
                || (!streaming && (replayed < end || world.now() < connectsFrom))) {
            return;
        }
        SimPostgres from = world.databases.get(source);
        connections += streaming ? 0 : 1;
        boolean connects = canReceiveFrom(from);
        if (connects) {
            newestKnown = Math.max(newestKnown, from.branch.number);
        }
        // Streaming begins at the start of a WAL segment, so a standby that is ahead can connect.
        boolean ahead =
                from.branch.isRewrite() && from.branch.number == branch.number && end > from.end;
        streaming =
                connects
                        && (ahead || from.has(branch, end))
                        && from.synchronous.cloned != id
                        && end >= from.oldest
                        && (!usesSlot || from.slots.containsKey(id));
        if (!streaming) {
            connectsFrom = world.now() + 5000;
            return;
        }
        if (ahead || world.now() < receivesFrom) {
            return;
        }
        end = Math.min(from.end, end + world.chance.below(host.isSlow() ? 2 : 10));
        branch = from.branch.at(end);
        overflowed = false;
        wroteItsWal = false;
        if (usesSlot) {
            from.slots.put(id, end);
        }
    }

    /// Changes `primary_conninfo` and reloads.
    void receiveFrom(int other, boolean withSlot) {
        if (other >= 0) {
            heldBack = false;
        }
        if (isolated && other >= 0) {
            world.checker.released(this, world.databases.get(other));
            isolated = false;
            wroteItsWal = false;
        }
        if (isMisconfigured() && phase == Phase.RUNNING) {
            streaming = false;
            return;
        }
        if (source != other || usesSlot != withSlot) {
            streaming = false;
        }
        source = other;
        usesSlot = withSlot;
        connectsFrom = 0;
    }

    void makeSlot(int backend) {
        slots.putIfAbsent(backend, checkpoint);
    }

    /// `pg_promote`, without waiting.
    ///
    /// @param reserved the highest timeline number that it is told not to use
    void promote(int reserved) {
        isolated = false;
        wroteItsWal = false;
        newestKnown = Math.max(newestKnown, world.plan.archive() ? 0 : reserved);
        promotedAt = world.now() + world.chance.between(50, 900);
    }

    private void beginTimeline() {
        branchOff();
        world.log(
                "backend "
                        + id
                        + " begins timeline "
                        + branch.number
                        + " after record "
                        + branch.fork);
        world.checker.promoted(this);
        world.checker.requireOneWriter();
        world.faults.promoted(this);
    }

    private void branchOff() {
        newestKnown =
                Math.max(
                                newestKnown,
                                world.archived.stream().mapToInt(one -> one.number).max().orElse(0))
                        + 1;
        branch = new Branch(newestKnown, branch, end);
        if (world.plan.archive()) {
            world.archived.add(branch);
        }
        end++;
        replayed = end;
        standby = false;
        heldBack = false;
        streaming = false;
        overflowed = false;
        checkpointDue = true;
        promotedAt = Long.MAX_VALUE;
    }

    /// An operator promotes it by mistake, notices, and restarts it as a standby. `primary_conninfo` stays as it was.
    void strayOff() {
        branchOff();
        branch.stray = true;
        world.checker.strayed(branch);
        standby = true;
    }

    void crash() {
        if (phase == Phase.RUNNING) {
            halt(Phase.CRASHED);
        }
    }

    /// A primary writes a last checkpoint, and sends all to the standbys that stream.
    void stop() {
        if (phase != Phase.RUNNING) {
            return;
        }
        if (!standby) {
            replayed = ++end;
            for (SimPostgres other : world.databases) {
                if (other.streamsFrom(id) && other.canReceiveFrom(this)) {
                    other.end = end;
                    other.branch = branch;
                }
            }
        }
        checkpoint = replayed;
        halt(Phase.STOPPED);
    }

    private void halt(Phase next) {
        phase = next;
        streaming = false;
        promotedAt = Long.MAX_VALUE;
        blockedUntil = 0;
        needsRestart = false;
    }

    /// Starts it unless it cannot, and says whether it runs.
    boolean start(boolean asStandby) {
        return start(asStandby, true);
    }

    /// Starts it as pgwatchdog does, which tries again without the archive.
    boolean startAsStandby() {
        return start(true, true) || start(true, false);
    }

    private boolean start(boolean asStandby, boolean withArchive) {
        if ((phase == Phase.STOPPED || phase == Phase.CRASHED) && !damaged) {
            if (asStandby) {
                markStandby();
            }
            hasClients &= !standby;
            if (!diskFull && !isMisconfigured() && !(withArchive && refusesArchivedTimeline())) {
                awaitsRestart = false;
                starts++;
                if (restored && !standby) {
                    branch = new Branch(branch.number, branch, end);
                }
                restored = false;
                synchronous.restart();
                phase = Phase.RUNNING;
                replayed = standby ? Math.max(checkpoint, end - 100) : end;
                knowsItsEnd = !standby;
                answersFrom = world.now() + world.chance.between(100, 3000);
                connectsFrom = 0;
            }
        }
        return phase == Phase.RUNNING;
    }

    /// Has a former primary start as a standby that fencing may resume.
    void holdBack() {
        heldBack |= !standby;
        markStandby();
    }

    void markStandby() {
        isolated |= !standby && world.mutant != Mutant.STARTS_A_FORMER_PRIMARY_WITH_THE_ARCHIVE;
        wroteItsWal |= !standby;
        standby = true;
    }

    /// A standby heads for the latest timeline in the archive. It refuses to start if it has replayed WAL beyond that timeline's
    /// switch point, but the control file of a former primary does not show how far its data pages have come.
    private boolean refusesArchivedTimeline() {
        if (!standby || isolated || world.archived.isEmpty()) {
            return false;
        }
        Branch latest = world.archived.getLast();
        boolean diverged = !latest.stray && !latest.at(end).equals(branch.at(end));
        if (diverged && wroteItsWal && checkpoint <= latest.fork) {
            world.checker.replaysUncompared(this);
        }
        return diverged
                && latest.isOrFollows(world.checker.current())
                && !latest.at(replayed).equals(branch.at(replayed));
    }

    /// What a rewind or a copy leaves: the log of that primary, and no slots.
    void becomeCopyOf(SimPostgres primary) {
        branch = primary.branch;
        end = primary.end;
        checkpoint = primary.checkpoint;
        oldest = primary.checkpoint;
        newestKnown = branch.number;
        slots.clear();
        heldBack = false;
        damaged = false;
        isolated = false;
        wroteItsWal = false;
        overflowed = false;
        replayed = checkpoint;
        standby = true;
        phase = Phase.CRASHED;
        receiveFrom(primary.id, true);
    }

    Backup backUp() {
        return new Backup(
                branch,
                end,
                checkpoint,
                oldest,
                newestKnown,
                standby,
                isolated,
                source,
                usesSlot,
                Map.copyOf(slots),
                synchronous.running);
    }

    /// Replaces the data directory of a server that is not running.
    void restore(Backup backup) {
        world.log("FAULT backend " + id + " is set back from record " + end + " to " + backup.end);
        branch = backup.branch;
        end = backup.end;
        checkpoint = backup.checkpoint;
        replayed = checkpoint;
        oldest = backup.oldest;
        newestKnown = backup.newestKnown;
        standby = backup.standby;
        isolated = backup.isolated;
        wroteItsWal = isolated;
        source = backup.source;
        usesSlot = backup.usesSlot;
        slots.clear();
        slots.putAll(backup.slots);
        synchronous.configure(backup.synchronousNames);
        heldBack = false;
        damaged = false;
        overflowed = false;
        restored = true;
        world.checker.restored(this);
    }

    WalHistory history() {
        return new WalHistory(branch.ends(), oldest * RECORD_BYTES);
    }

    /// What SQL finds out.
    Report answer() {
        if (!answers()) {
            return Report.of(id, State.UNKNOWN);
        }
        Activity activity =
                streaming ? Activity.STREAMING : knowsItsEnd ? Activity.ABSENT : Activity.BUSY;
        Receiver receiver =
                standby
                        ? new Receiver(
                                isolated ? Receiver.NOBODY : source,
                                activity,
                                usesSlot ? Slots.of(id) : "",
                                usesSlot)
                        : Receiver.NONE;
        long position = knowsItsEnd ? end : replayed;
        List<Report.Slot> kept =
                slots.entrySet().stream()
                        .map(slot ->
                                new Report.Slot(
                                        Slots.of(slot.getKey()),
                                        world.databases.get(slot.getKey()).streamsFrom(id),
                                        Math.max(0, position - slot.getValue()) * RECORD_BYTES,
                                        false))
                        .toList();
        return new Report(
                id,
                standby ? State.STANDBY : State.PRIMARY,
                SYSTEM_ID,
                new WalPosition(branch.number, position * RECORD_BYTES),
                new Report.Server(17, replayed * RECORD_BYTES, receiver, synchronous.running, kept),
                Trouble.NONE,
                details());
    }

    private Details details() {
        Map<Flag, Boolean> flags = new EnumMap<>(Flag.class);
        flags.put(Flag.REPLAY_BLOCKED, isBlocked());
        flags.put(Flag.REPLAY_PAUSED, needsRestart);
        flags.put(Flag.NEEDS_RESTART, needsRestart);
        flags.put(Flag.RELOAD_FAILS, isMisconfigured());
        flags.put(Flag.WRITING_WAL, !standby && world.now() < stalledUntil);
        flags.put(Flag.CHECKPOINT_DUE, !standby && checkpointDue);
        flags.put(Flag.CHECKPOINTER_BUSY, standby && synchronous.isCheckpointerBusy());
        flags.put(Flag.COMMITS_LOCALLY, world.commitsLocally);
        flags.values().removeIf(set -> !set);
        return new Details(
                        branch.ends(),
                        isolated ? Receiver.NOBODY : source,
                        List.copyOf(flags.keySet()),
                        Map.of(),
                        List.of())
                .with(
                        isMisconfigured()
                                ? new Trouble(Trouble.Code.CONFIGURATION_ERROR, "a typo", "")
                                : Trouble.NONE);
    }

    /// What the daemon of its host finds out, which also reads its files.
    Report examine() {
        if (phase == Phase.REPAIRING || damaged) {
            return Report.of(id, phase == Phase.REPAIRING ? State.REPAIRING : State.DAMAGED);
        }
        if (answers() && (!isolated || knowsItsEnd)) {
            return isolated ? answer().with(details().with(Flag.ISOLATED)) : answer();
        }
        State state =
                switch (phase) {
                    case RUNNING, REPAIRING -> standby ? State.STARTING : State.UNKNOWN;
                    case STOPPED -> awaitsRestart ? State.CRASHED_STANDBY : State.STOPPED;
                    case CRASHED -> standby ? State.CRASHED_STANDBY : State.CRASHED_PRIMARY;
                };
        Details stored = Details.NONE.withHistory(branch.ends());
        boolean ofPrimary = isolated || (!standby && phase != Phase.RUNNING);
        return new Report(
                id,
                state,
                SYSTEM_ID,
                new WalPosition(branch.number, end * RECORD_BYTES),
                Report.Server.UNKNOWN,
                diskFull
                        ? new Trouble(Trouble.Code.DISK_FULL, "the disk is full", "")
                        : Trouble.NONE,
                ofPrimary ? stored.with(Flag.ISOLATED) : stored);
    }
}
