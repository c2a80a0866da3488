package org.pgwatchdog.simulator;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// The time within which a cluster must settle after all faults are repaired: the sum of all waits that may be
/// necessary one after the other in the worst case.
///
/// @param terms the waits, in order
record StabilisationBound(List<Term> terms) {
    record Term(String name, Duration length) {}

    StabilisationBound {
        terms = List.copyOf(terms);
    }

    /// The time limit for the configurations that are now in force.
    static StabilisationBound of(SimCluster cluster) {
        ClusterPlan plan = cluster.plan;
        NodeSettings.Waits waits = cluster.configFiles.slowest();
        List<Term> terms = new ArrayList<>();
        // A process that was down when the faults ended must start, and releases the address first.
        terms.add(new Term("restart", SimCluster.RESTART_AFTER.plus(SimCluster.BOOT_MAX)));
        // An old connection may be silent until TCP repeats the data held back by a cut.
        terms.add(new Term("TCP repetition", NetworkTimes.REPEAT_MAX));
        // A node may still be declared dead for silence just before the repair, which closes its
        // connections. A process that was frozen delays such decisions by two keepalives.
        terms.add(new Term("life check", waits.deadtime().plus(waits.keepalive().multipliedBy(2))));
        // A standby tolerates a silent leader for three beacon periods.
        terms.add(new Term("leader silence", Duration.ofSeconds(30)));
        // A connection attempt that began during a cut must time out first.
        terms.add(new Term("connect timeout", NetworkTimes.CONNECT_TIMEOUT));
        // A lost peer is tried again more than 10 s after the last attempt.
        terms.add(new Term("reconnect", Duration.ofSeconds(11)));
        // A rejected node waits before it joins again.
        terms.add(new Term("network isolation", Duration.ofSeconds(10)));
        // First round: LOADING 5 s, JOINING 5 s, INITIALIZING 1 s, STANDING 5 s, DECLARE 5 s.
        terms.add(new Term("first election", Duration.ofSeconds(21)));
        // Two equal leaders both resign, and all nodes start again from JOINING.
        terms.add(new Term("second election", Duration.ofSeconds(16)));
        // A losing voter waits 5 s, joins again, and its JOIN is answered within 5 s.
        terms.add(new Term("join", Duration.ofSeconds(16)));
        // A beacon must be sent and answered before a standby that does not answer is corrected.
        terms.add(new Term("beacon", Duration.ofSeconds(15)));
        // An opposite operation may still run before the address is raised.
        terms.add(
                new Term(
                        "escalation",
                        waits.patience()
                                .plus(SimEscalation.COMMAND_TIMEOUT)
                                .plus(VipConduct.PROMPT.slowest())));
        if (cluster.routes.isOn()) {
            // The last change of a former leader may take effect late, and the next check repairs
            // it.
            terms.add(
                    new Term(
                            "late change",
                            SimRoutes.LATE_MAX.plus(cluster.routes.repairedWithin())));
        }
        if (plan.databases()) {
            terms.addAll(databaseTerms());
        }
        // Several places round down to whole seconds.
        terms.add(new Term("rounding", Duration.ofSeconds(5)));
        return new StabilisationBound(terms);
    }

    private static List<Term> databaseTerms() {
        return List.of(
                // A new leader waits for the work of a former leader that is still alive before it
                // repeats it.
                new Term("resumption", Duration.ofSeconds(30)),
                // A pool with an outdated status asks for the missing changes, and the operator
                // makes rounds.
                new Term(
                        "wishes",
                        SimBridge.REPEAT_MAX.plus(DatabaseFaults.ROUND_MAX.multipliedBy(4))),
                // One command per database.
                new Term("commands", FailoverCommands.COMMAND_MAX.multipliedBy(SimDatabases.COUNT)),
                // A standby that missed the last message asks for the status.
                new Term("book", Duration.ofSeconds(11)));
    }

    Duration total() {
        Duration sum = Duration.ZERO;
        for (Term term : terms) {
            sum = sum.plus(term.length());
        }
        return sum;
    }

    @Override
    public String toString() {
        return terms.stream()
                .map(term -> term.name() + " " + term.length().toMillis() / 1000.0)
                .collect(Collectors.joining(" + "));
    }
}
