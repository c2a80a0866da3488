package org.pgwatchdog.simulator;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The route tables of a cloud, each of which leads the address to one host, and the API that changes them.
///
/// A change takes effect at once, late, or never, and its answer may be lost. A call that its caller has given up, or
/// whose caller has died, may still take effect up to [#LATE_MAX] after it was sent. There are no conditional changes:
/// the last one wins. Reading always works.
///
/// The class also checks that no node changes a route after its lease has ended, and that a table that does not lead to
/// a settled leader is repaired in time.
final class SimRoutes {
    /// The maximum time from the call to the effect of a change.
    static final Duration LATE_MAX = Duration.ofSeconds(30);

    private static final Duration FASTEST = Duration.ofMillis(15);
    private static final Duration SLOWEST = Duration.ofMillis(250);
    private static final int NOWHERE = -1;

    private final SimCluster cluster;
    private final Prng prng;
    private final int[] leadsTo;
    private final long[] awaySince;
    private boolean on;
    private boolean spoilt;
    private long fairSince;
    private int staleChanges;
    private RouteJudge.Maker judges = RouteJudge::simple;

    /// The time limit for a repair: one `vip_check_interval` and the call.
    private Duration repairedWithin = RouteKeeper.CHECK_INTERVAL.plus(Duration.ofSeconds(1));

    SimRoutes(SimCluster cluster, Prng prng) {
        this.cluster = cluster;
        this.prng = prng;
        this.leadsTo = new int[prng.between(1, 3)];
        this.awaySince = new long[leadsTo.length];
        Arrays.fill(leadsTo, NOWHERE);
        Arrays.fill(awaySince, NOWHERE);
    }

    /// Uses route tables for the address from now on.
    void begin() {
        on = true;
    }

    boolean isOn() {
        return on;
    }

    /// Replaces the judges.
    ///
    /// @param within the time limit for a repair
    void judgedBy(RouteJudge.Maker maker, Duration within) {
        judges = maker;
        repairedWithin = within;
    }

    /// The time limit from a stale change to its repair.
    Duration repairedWithin() {
        return repairedWithin;
    }

    RouteJudge newJudge() {
        return judges.make();
    }

    int tables() {
        return leadsTo.length;
    }

    boolean leads(int table, SimHost host) {
        return leadsTo[table] == host.id();
    }

    /// The id of the host that each table leads to.
    List<Integer> look() {
        return Arrays.stream(leadsTo).boxed().toList();
    }

    /// Begins or ends a phase in which calls are slow or refused and answers get lost.
    void spoil(boolean bad) {
        spoilt = bad;
        fairSince = cluster.timeline.now();
        if (on) {
            cluster.trace.note("", bad ? "the API is in trouble" : "the API works again");
        }
    }

    /// The result of a call as its caller sees it.
    enum Answer {
        DONE,
        /// The call has changed nothing and will not.
        REFUSED,
        /// No answer came; the result is unknown.
        NONE
    }

    /// Sends a change that leads a table to the caller's host.
    ///
    /// @param limit how long the caller waits for the answer, in nanoseconds
    void change(NodeLife caller, int table, long limit, Consumer<Answer> answer) {
        requireLease(caller);
        SimHost host = caller.host;
        if (spoilt && prng.chance(Ratio.percent(20))) {
            answerAfter(host, prng.nanosBetween(FASTEST, SLOWEST), limit, Answer.REFUSED, answer);
            return;
        }
        boolean late = spoilt && prng.chance(Ratio.percent(50));
        boolean lost = spoilt && prng.chance(Ratio.percent(30));
        long takes = prng.nanosBetween(FASTEST, late ? LATE_MAX : SLOWEST);
        cluster.timeline.after(takes, () -> carryOut(host, table));
        answerAfter(host, lost ? Long.MAX_VALUE : takes, limit, Answer.DONE, answer);
    }

    private void answerAfter(
            SimHost host, long takes, long limit, Answer outcome, Consumer<Answer> answer) {
        Answer heard = takes <= limit ? outcome : Answer.NONE;
        cluster.timeline.after(
                Math.min(takes, limit), () -> host.receive(() -> answer.accept(heard)));
    }

    private void carryOut(SimHost host, int table) {
        if (!cluster.segment.holds(host)) {
            staleChanges++;
            cluster.trace.note(host, "a late call takes table " + table);
        }
        leadsTo[table] = host.id();
    }

    private static boolean holdsAddress(SimHost host) {
        return host.life().map(life -> life.routes.isSettled()).orElse(false);
    }

    private static void requireLease(NodeLife caller) {
        if (caller.config.lease().isPresent() && !caller.holdsLease()) {
            throw Violation.safety(
                    "n%d changes a route though its lease is over".formatted(caller.host.id()));
        }
    }

    /// The number of changes that took effect after their node had released the address.
    int staleChanges() {
        return staleChanges;
    }

    /// Checks the tables; called after every event.
    void check() {
        if (!on) {
            return;
        }
        long now = cluster.timeline.now();
        SimHost holder = settledHolder();
        for (int table = 0; table < leadsTo.length; table++) {
            if (holder == null || spoilt || leads(table, holder)) {
                awaySince[table] = NOWHERE;
                continue;
            }
            long since = awaySince[table] == NOWHERE ? now : awaySince[table];
            awaySince[table] = since;
            // A repair that began during a phase of API faults may still wait for its answer.
            long calm = fairSince + SimEscalation.COMMAND_TIMEOUT.toNanos();
            if (now - Math.max(since, calm) > repairedWithin.toNanos()) {
                throw Violation.safety(
                        "table %d leads to n%d for more than %s s, though n%d holds the address"
                                .formatted(
                                        table,
                                        leadsTo[table],
                                        repairedWithin.toSeconds(),
                                        holder.id()));
            }
        }
    }

    /// The only node that has raised the address, knows that it leads, and may repair; null if there is none.
    private @Nullable SimHost settledHolder() {
        SimHost found = null;
        for (SimHost host : cluster.hosts) {
            if (host.running() && holdsAddress(host)) {
                if (found != null) {
                    return null;
                }
                found = host;
            }
        }
        return found;
    }

    /// The problems in a cluster that should have settled; empty if there are none.
    List<String> complaints(SimHost leader) {
        List<String> complaints = new ArrayList<>();
        for (int table = 0; on && table < leadsTo.length; table++) {
            if (!leads(table, leader)) {
                complaints.add("table " + table + " leads to n" + leadsTo[table]);
            }
        }
        return complaints;
    }
}
