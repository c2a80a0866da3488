package org.pgwatchdog.simulator;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.pgwatchdog.core.legacy.message.InterlockLock;
import org.pgwatchdog.core.model.MonotonicTime;

/// Checks the interlock: only one node holds it, the holder runs the commands of a change, each command runs once, and
/// no change is lost.
///
/// The protocol cannot guarantee that each command runs once while nodes die and are cut off, because the successor of
/// a lost holder cannot know which command had begun. A command may therefore run again if a fault happened after its
/// first start or shortly before. Two holders at the same time are always an error, except in a cluster of two that is
/// cut in two.
final class LegacyInterlockChecker {
    private final LegacySimulation cluster;
    private final TreeSet<Integer> holders = new TreeSet<>();
    private final TreeMap<String, List<Run>> runs = new TreeMap<>();
    private MonotonicTime troubleUntil = MonotonicTime.ZERO;

    private record Run(int host, InterlockLock lock, MonotonicTime began) {}

    LegacyInterlockChecker(LegacySimulation cluster) {
        this.cluster = cluster;
    }

    /// Records a fault whose effects may last until `time`.
    void troubleUntil(MonotonicTime time) {
        troubleUntil = troubleUntil.laterOf(time);
    }

    /// Records whether a host's node holds the interlock. A frozen process counts as not holding it, until its first
    /// step after the freeze.
    void holds(LegacySimHost host, boolean holding) {
        if (!holding) {
            holders.remove(host.id());
        } else if (holders.add(host.id()) && holders.size() > 1 && !cluster.isExcused()) {
            throw Violation.safety("the interlock is held by " + holders);
        }
    }

    /// Checks that the host that is ordered to run the commands of a change holds the interlock. It may finish them
    /// even if it loses the interlock meanwhile, because no other node can know how far it is.
    void ordered(LegacySimHost host, String change) {
        if (!holders.contains(host.id())) {
            throw Violation.safety(
                    host + " runs the commands of " + change + " without the interlock");
        }
    }

    /// Records and checks the start of a command.
    void begins(LegacySimHost host, String change, InterlockLock lock) {
        List<Run> before = runs.computeIfAbsent(change, _ -> new ArrayList<>());
        for (Run run : before) {
            if (run.lock() == lock && !run.began().isBefore(troubleUntil)) {
                throw Violation.safety(
                        lock
                                + " of "
                                + change
                                + " is run by n"
                                + host.id()
                                + ", n"
                                + run.host()
                                + " has run it");
            }
        }
        before.add(new Run(host.id(), lock, cluster.now()));
    }

    /// Checks a change in a cluster without faults: it reached all nodes, and one node ran each command once, in order.
    void requireDone(String change, List<InterlockLock> commands) {
        List<Run> done = runs.getOrDefault(change, List.of());
        for (LegacySimHost host : cluster.hosts) {
            if (!host.pool().hasChanged(change)) {
                throw Violation.liveness(change + " is lost on n" + host.id());
            }
        }
        if (!done.stream().map(Run::lock).toList().equals(commands)
                || done.stream().map(Run::host).distinct().count() != 1) {
            throw Violation.safety(change + " should have run " + commands + " once, not " + done);
        }
    }

    /// Checks that no node holds the interlock and no pool waits for a change.
    void requireRest() {
        for (LegacySimHost host : cluster.hosts) {
            if (!host.pool().pending().isEmpty()) {
                throw Violation.liveness(host + " still wants " + host.pool().pending().keySet());
            }
        }
        if (!holders.isEmpty()) {
            throw Violation.liveness("the interlock is never given back by " + holders);
        }
    }
}
