package org.pgwatchdog.simulator.replication;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.pgwatchdog.replication.rules.Confirmations;
import org.pgwatchdog.replication.rules.SynchronousStandbys;

/// A model of `synchronous_standby_names` on one server, while pgwatchdog changes it. After a reload, the sessions, each WAL
/// sender and the checkpointer take up the new value at different times. Commits wait only while the checkpointer's value is
/// not empty, and each WAL sender decides by its own value whether it confirms them.
final class SimSynchronousCommit {
    private final World world;
    private final SimPostgres database;

    /// The value that sessions show.
    String running;

    private String inFile;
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

    /// Writes the file, and reloads.
    void configure(String setting) {
        inFile = setting;
        if (database.isMisconfigured() || running.equals(setting)) {
            return;
        }
        show(setting);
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
                    && (world.now() >= senderReloadsAt[id] || !connected)) {
                senderReloadsAt[id] = Long.MAX_VALUE;
                confirms[id] = SynchronousStandbys.of(running).includes(Plan.nameOf(id));
            }
        }
    }

    boolean isCheckpointerBusy() {
        return world.now() < checkpointerReloadsAt;
    }

    /// The last record whose commit is acknowledged now.
    long acknowledged() {
        takeUp();
        return !commitsWait
                ? database.end
                : standbys().stream()
                        .filter(one -> confirms[one.id])
                        .map(one -> one.end)
                        .sorted(Comparator.reverseOrder())
                        .skip(count - 1)
                        .findFirst()
                        .orElse(0L);
    }

    private List<SimPostgres> standbys() {
        return world.databases.stream().filter(this::isConnected).toList();
    }

    private boolean isConnected(SimPostgres standby) {
        return standby.streamsFrom(database.id) && standby.canReceiveFrom(database);
    }

    Confirmations observe() {
        takeUp();
        return new Confirmations(
                database.branch.number,
                database.end * Branch.RECORD_BYTES,
                running,
                isCheckpointerBusy(),
                standbys().stream()
                        .map(one ->
                                new Confirmations.Sender(
                                        one.id,
                                        true,
                                        confirms[one.id],
                                        one.end * Branch.RECORD_BYTES,
                                        one.replayed * Branch.RECORD_BYTES,
                                        one.id + " port " + one.connections))
                        .toList(),
                new Confirmations.Wal(
                        SimPostgres.SYSTEM_ID,
                        database.branch.ends(),
                        database.end * Branch.RECORD_BYTES));
    }
}
