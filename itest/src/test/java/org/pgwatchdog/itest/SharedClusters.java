package org.pgwatchdog.itest;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.pgwatchdog.itest.cluster.ClusterPlan;
import org.pgwatchdog.itest.cluster.ClusterSlot;

/// Clusters that one scenario class has done with and another may go on with: starting one takes longer
/// than most scenarios.
///
/// An idle one is not free: its pools go on checking their databases, a third of a core's work for each
/// cluster. So at most one of a plan waits. All are closed when no further class can use them.
final class SharedClusters implements AfterAllCallback {

    private static final Deque<Idle> IDLE = new ArrayDeque<>();

    /// A slot nobody uses, and the plan of the cluster in it.
    private record Idle(ClusterPlan plan, ClusterSlot slot) {}

    /// A slot with a running cluster of the plan if one is idle; else an empty one.
    static synchronized ClusterSlot take(ClusterPlan plan) {
        for (Iterator<Idle> idle = IDLE.iterator(); idle.hasNext(); ) {
            Idle found = idle.next();
            if (found.plan().equals(plan)) {
                idle.remove();
                return found.slot();
            }
        }
        return new ClusterSlot();
    }

    /// Keeps the slot for the next class, unless a scenario failed in it or one of its plan waits already.
    static synchronized void giveBack(ClusterPlan plan, ClusterSlot slot) {
        if (slot.isSpoilt() || IDLE.stream().anyMatch(idle -> idle.plan().equals(plan))) {
            slot.close();
            return;
        }
        IDLE.addLast(new Idle(plan, slot));
    }

    @Override
    public void afterAll(ExtensionContext context) {
        if (!Scheduler.isSharedClusterWanted()) {
            closeIdle();
        }
    }

    private static synchronized void closeIdle() {
        while (!IDLE.isEmpty()) {
            IDLE.removeFirst().slot().close();
        }
    }
}
