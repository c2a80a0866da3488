package org.pgwatchdog.replication;

import java.util.Optional;
import org.pgwatchdog.command.scheduling.Scheduler;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.replication.rules.FailoverPace;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.replication.step.Polling;

/// Keeps the [FailoverPace] of this node, and tells the other nodes about each failover, because any of them may lead next.
/// Thread-safe; never blocks.
final class RepeatedFailovers {
    private final FailoverPace pace = new FailoverPace();
    private final long started = Scheduler.now();

    private final ClusterServers databases;

    RepeatedFailovers(ClusterServers databases) {

        this.databases = databases;
    }

    /// Records on this node that a running primary has been replaced.
    void count() {
        pace.count(Polling.since(started));
    }

    /// Records that on all nodes.
    void countEverywhere() {
        count();
        for (int backend : databases.plan().backends()) {
            if (!databases.isHere(backend)) {
                Task.run(
                        "order",
                        () -> databases.askNode(Order.of(Order.Kind.COUNT_FAILOVER, backend)));
            }
        }
    }

    /// See [FailoverPace#noteCrash].
    boolean noteCrash() {
        return pace.noteCrash(Polling.since(started));
    }

    /// Why a running primary must not be replaced now; empty if it may be.
    Optional<String> objection() {
        return pace.objection(Polling.since(started));
    }

    /// The warning for the report of this server. Only the primary's report carries it.
    Trouble warningFor(Report server) {
        return server.is(Report.State.PRIMARY)
                ? pace.warning(Polling.since(started))
                : Trouble.NONE;
    }
}
