package org.pgwatchdog.simulator;

import java.util.Arrays;
import java.util.function.IntConsumer;
import org.pgwatchdog.core.model.DatabaseEventId;

/// The simulated database servers, one primary and its standbys, and which pgpools can reach them. A needless promotion
/// is a violation, because it creates two primaries.
final class SimDatabases {
    static final int COUNT = 3;
    static final int NONE = -1;

    private final boolean[] alive = new boolean[COUNT];
    private final boolean[][] cut;
    private final Trace trace;
    private final IntConsumer promoted;
    private int primary;
    private int count = COUNT;

    /// @param promoted told of each new primary
    SimDatabases(int hosts, Trace trace, IntConsumer promoted) {
        this.trace = trace;
        this.promoted = promoted;
        this.cut = new boolean[hosts][COUNT];
        Arrays.fill(alive, true);
    }

    int primary() {
        return primary;
    }

    boolean isAlive(int database) {
        return database != NONE && alive[database];
    }

    boolean reaches(SimHost host, int database) {
        return isAlive(database) && !cut[host.id()][database];
    }

    void kill(int database) {
        if (alive[database]) {
            alive[database] = false;
            trace.note("db" + database, "dies" + (database == primary ? ", the primary" : ""));
        }
    }

    /// Leaves only so many databases; the others are dead for ever.
    void keepOnly(int first) {
        count = first;
        Arrays.fill(alive, first, COUNT, false);
    }

    /// Restarts a database in its old role: as the primary if it was not replaced, otherwise as a standby.
    void revive(int database) {
        if (!alive[database] && database < count) {
            alive[database] = true;
            trace.note("db" + database, "is back" + (database == primary ? ", the primary" : ""));
        }
    }

    void cut(SimHost host, int database) {
        cut[host.id()][database] = true;
    }

    void heal(SimHost host, int database) {
        cut[host.id()][database] = false;
    }

    void healAll() {
        for (boolean[] paths : cut) {
            Arrays.fill(paths, false);
        }
    }

    /// Runs a failover command, which acts on what it was told at its start, whatever has happened since.
    ///
    /// @param candidate the database to promote
    /// @param replaced the primary that the command must replace
    /// @param event the reason
    /// @param promised whether the rules exclude a needless promotion here; see [CommandChecker#isPromised]
    /// @return whether there is a new primary now
    boolean promote(int candidate, int replaced, DatabaseEventId event, boolean promised) {
        if (!isAlive(candidate) || candidate == primary) {
            return false;
        }
        boolean needed = primary == replaced || !alive[primary];
        if (!needed && !promised) {
            trace.note("db" + candidate, "not promoted: db" + primary + " is the primary");
            return false;
        }
        if (!needed) {
            throw Violation.safety(
                    "event %s promotes db%d in place of db%d, but db%d is the primary and alive"
                            .formatted(event, candidate, replaced, primary));
        }
        trace.note("db" + candidate, "promoted by event " + event);
        primary = candidate;
        promoted.accept(candidate);
        return true;
    }
}
