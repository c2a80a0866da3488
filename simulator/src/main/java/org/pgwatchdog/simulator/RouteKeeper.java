package org.pgwatchdog.simulator;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/// Changes the route tables for one process, by the same rules as the daemon. The permission to change them begins when
/// the address is raised and ends with the lease or with the order to release the address, whichever comes first; no
/// call waits longer. Routes stay as they are until the next leader replaces them. While the node holds the address, it
/// checks the tables once per `vip_check_interval` and repairs them.
final class RouteKeeper {
    /// `vip_check_interval`.
    static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);

    /// `aws_api_timeout`. The first attempt may take a quarter of it, the second one half.
    private static final long CALL_LIMIT = Duration.ofSeconds(5).toNanos();

    private static final int TRIES_MAX = 16;
    private static final Duration PAUSE_MIN = Duration.ofMillis(25);
    private static final Duration PAUSE_MAX = Duration.ofMillis(400);

    /// A check that runs this much too late means that the process was frozen; nothing is repaired for [#SETTLE].
    private static final long LATE = Duration.ofSeconds(1).toNanos();

    private static final long SETTLE = Duration.ofSeconds(15).toNanos();

    private final NodeLife life;
    private final SimCluster cluster;
    private final SimRoutes routes;
    private final Prng prng;
    private final RouteJudge judge;
    private final List<Integer> changedAgain;
    private long permitUntil;
    private long hold;
    private boolean raised;
    private boolean repairing;
    private long settledAt;

    RouteKeeper(NodeLife life, SimCluster cluster) {
        this.life = life;
        this.cluster = cluster;
        this.routes = cluster.routes;
        this.prng = life.prng;
        this.judge = routes.newJudge();
        this.changedAgain = new ArrayList<>(Collections.nCopies(routes.tables(), 0));
    }

    void begin() {
        if (routes.isOn()) {
            lookAfter(now());
        }
    }

    private long now() {
        return cluster.timeline.now();
    }

    private boolean isPermitted() {
        return life.isCurrent() && now() < permitUntil;
    }

    // Raising and dropping.

    /// Begins to raise the address: the tables may be changed until the end of the lease.
    void permit(long until) {
        permitUntil = until;
        raised = false;
        hold++;
        Collections.fill(changedAgain, 0);
    }

    /// Leads all tables to this host while that is permitted.
    ///
    /// @param limit the time limit for all tables, in nanoseconds
    /// @param then receives whether at least one table leads here
    void point(long limit, Consumer<Boolean> then) {
        long mine = hold;
        int[] open = {routes.tables()};
        for (int table = 0; table < routes.tables(); table++) {
            int each = table;
            tell(
                    each,
                    new RouteChange(mine, now() + limit, 1, 0),
                    changes -> {
                        if (mine == hold) {
                            changedAgain.set(each, Math.max(0, changes - 1));
                        }
                        if (--open[0] == 0) {
                            boolean reached = mine == hold && isPermitted() && leadsAny();
                            raised = mine == hold ? reached : raised;
                            then.accept(reached);
                        }
                    });
        }
    }

    private boolean leadsAny() {
        for (int table = 0; table < routes.tables(); table++) {
            if (routes.leads(table, life.host)) {
                return true;
            }
        }
        return false;
    }

    /// Changes the end of the lease, to a later or an earlier time.
    void renew(long until) {
        permitUntil = permitUntil == 0 ? 0 : until;
    }

    /// Ends the permission while the address is still here, because the next leader takes it over.
    void endChanges() {
        permitUntil = 0;
    }

    /// Ends the permission. No more calls are sent; the routes stay.
    void revoke() {
        permitUntil = 0;
        raised = false;
        hold++;
    }

    /// Whether the address was raised here and this node may repair the tables.
    boolean isSettled() {
        return raised && isPermitted() && life.surelyLeads() && now() >= settledAt;
    }

    // Calls of the API.

    /// @param hold identifies the raising of the address that the call belongs to
    /// @param changes the number of calls so far that may have changed the table
    private record RouteChange(long hold, long deadline, int tries, int changes) {}

    /// Repeats the call until it succeeds or the time or the permission ends. A call without an answer may have
    /// succeeded.
    private void tell(int table, RouteChange change, Consumer<Integer> then) {
        long patience =
                switch (change.tries()) {
                    case 1 -> CALL_LIMIT / 4;
                    case 2 -> CALL_LIMIT / 2;
                    default -> CALL_LIMIT;
                };
        long limit = Math.min(patience, Math.min(change.deadline(), permitUntil) - now());
        if (change.hold() != hold || !isPermitted() || limit <= 0 || change.tries() > TRIES_MAX) {
            then.accept(change.changes());
            return;
        }
        routes.change(
                life,
                table,
                limit,
                answer -> {
                    int changes = change.changes() + (answer == SimRoutes.Answer.REFUSED ? 0 : 1);
                    if (answer == SimRoutes.Answer.DONE || routes.leads(table, life.host)) {
                        then.accept(changes);
                        return;
                    }
                    RouteChange next =
                            new RouteChange(
                                    change.hold(), change.deadline(), change.tries() + 1, changes);
                    cluster.timeline.after(
                            prng.nanosBetween(PAUSE_MIN, PAUSE_MAX),
                            () -> life.host.receive(() -> tell(table, next, then)));
                });
    }

    // The monitor.

    private void lookAfter(long planned) {
        long due = planned + CHECK_INTERVAL.toNanos();
        life.at(due, () -> look(due));
    }

    private void look(long due) {
        if (now() - due > LATE) {
            settledAt = now() + SETTLE;
        }
        if (raised && !repairing) {
            judge(now());
        }
        lookAfter(now());
    }

    private void judge(long now) {
        RouteJudge.Look look =
                new RouteJudge.Look(
                        Duration.ofNanos(now),
                        hold,
                        isSettled(),
                        life.host.id(),
                        routes.look(),
                        changedAgain);
        List<Integer> wrong = judge.judge(look);
        int[] open = {wrong.size()};
        repairing = open[0] > 0;
        for (int table : wrong) {
            long limit = SimEscalation.COMMAND_TIMEOUT.toNanos();
            tell(
                    table,
                    new RouteChange(hold, now + limit, 1, 0),
                    changes -> {
                        judge.repaired(Duration.ofNanos(now()), table, changes);
                        repairing = --open[0] > 0;
                    });
        }
    }
}
