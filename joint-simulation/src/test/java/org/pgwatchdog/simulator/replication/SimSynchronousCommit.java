package org.pgwatchdog.simulator.replication;

import java.util.Arrays;
import java.util.Comparator;
import java.util.stream.Stream;
import org.pgwatchdog.replication.rules.Confirmations;
import org.pgwatchdog.replication.rules.Confirmations.Sender;
import org.pgwatchdog.replication.rules.SynchronousStandbys;

/// A model of `synchronous_standby_names` on one server, while pgwatchdog changes it. After a reload, the sessions, each WAL
/// sender and the checkpointer take up the new value at different times. Commits wait only while the checkpointer's value is
/// not empty, and each WAL sender decides by its own value whether it confirms them.
final class SimSynchronousCommit {
    private final World world;
    private final SimPostgres database;

    /// The value that sessions show.
    String running;

    /// The standby whose name and replication slot a copy of it has taken; negative if none. The copy never lags.
    int cloned = -1;

    /// Whether that copy replays WAL. Otherwise it stands for `pg_receivewal`.
    boolean cloneReplays = true;

    /// The standby whose WAL sender processes no reload; negative if none.
    int blockedSender = -1;

    /// The highest position that has been confirmed since the start. `SyncRepWaitForLSN` lets no commit up to it wait.
    private long released;

    /// The value in `postgresql.auto.conf`.
    String inFile;

    private boolean commitsWait;
    private int count;
    private final boolean[] confirms;
    private final long[] senderReloadsAt;
    private long checkpointerReloadsAt;

    SimSynchronousCommit(World world, SimPostgres database, String initial) {
        this.world = world;
        this.database = database;
        this.running = initial;
        this.inFile = initial;
        this.confirms = new boolean[world.plan.size()];
        this.senderReloadsAt = new long[world.plan.size()];
        restart();
    }

    void reload() {
        if (running.equals(inFile)) {
            return;
        }
        show(inFile);
        checkpointerReloadsAt = world.now() + delay();
        for (int id = 0; id < confirms.length; id++) {
            senderReloadsAt[id] = world.now() + delay();
        }
        takeUp();
    }

    private void show(String setting) {
        running = setting;
        count = Math.max(1, SynchronousStandbys.of(setting).count());
    }

    private long delay() {
        return world.chance.below(3) == 0 ? world.chance.below(8000) : 0;
    }

    /// A start reads the file.
    void restart() {
        show(inFile);
        released = 0;
        checkpointerReloadsAt = 0;
        Arrays.fill(senderReloadsAt, 0);
        takeUp();
    }

    /// Lets the processes take up the value whose time has come.
    void takeUp() {
        commitsWait = isCheckpointerBusy() ? commitsWait : !running.isEmpty();
        for (int id = 0; id < confirms.length; id++) {
            boolean connected = world.databases.size() > id && isConnected(world.databases.get(id));
            // A new WAL sender starts with the current value.
            if (senderReloadsAt[id] != Long.MAX_VALUE
                    && ((world.now() >= senderReloadsAt[id] && id != blockedSender)
                            || !connected)) {
                senderReloadsAt[id] = Long.MAX_VALUE;
                confirms[id] = SynchronousStandbys.of(running).includes(Plan.nameOf(id));
            }
        }
    }

    /// A WAL receiver reports its replay position as flushed, and disconnects. The primary cannot tell whose WAL that is.
    void reportOnce(SimPostgres standby) {
        confirm(standby, standby.replayed);
    }

    /// A standby confirms this position although it lacks the primary's WAL before it.
    void confirm(SimPostgres standby, long record) {
        if (count == 1 && SynchronousStandbys.of(running).includes(Plan.nameOf(standby.id))) {
            released = Math.max(released, record);
            world.log("the diverged backend " + standby.id + " confirms record " + record);
        }
    }

    boolean isCheckpointerBusy() {
        return world.now() < checkpointerReloadsAt;
    }

    /// The last record whose commit is acknowledged now.
    long acknowledged() {
        takeUp();
        long confirmed =
                senders()
                        .filter(Sender::confirms)
                        .map(Sender::flushed)
                        .sorted(Comparator.reverseOrder())
                        .skip(count - 1)
                        .findFirst()
                        .orElse(0L);
        released =
                Math.max(released, database.branch.lastRecordUpTo(confirmed / Branch.RECORD_BYTES));
        return commitsWait ? Math.min(released, database.end) : database.end;
    }

    private Stream<Sender> senders() {
        return world.databases.stream()
                .filter(one -> one.id == cloned || isConnected(one))
                .map(one -> sender(one.id, one.id == cloned ? database : one));
    }

    private Sender sender(int name, SimPostgres wal) {
        return new Sender(
                name,
                true,
                confirms[name],
                wal.tail.isAbandonedBy(database.branch)
                        ? wal.end * Branch.RECORD_BYTES
                        : wal.tail.lsn(),
                name == cloned && !cloneReplays ? -1 : wal.replayed * Branch.RECORD_BYTES,
                wal.id + " port " + wal.connections);
    }

    private boolean isConnected(SimPostgres standby) {
        return standby.streamsFrom(database.id) && standby.canReceiveFrom(database);
    }

    Confirmations observe() {
        takeUp();
        return new Confirmations(
                database.branch.number,
                database.tail.lsn(),
                running,
                isCheckpointerBusy(),
                senders().toList(),
                new Confirmations.Wal(
                        SimPostgres.SYSTEM_ID,
                        database.branch.ends(),
                        database.end * Branch.RECORD_BYTES));
    }
}
