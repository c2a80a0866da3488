package org.pgwatchdog.itest;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.pgwatchdog.itest.cluster.BuiltPackages;
import org.pgwatchdog.itest.net.Await;

/// Decides when each test class begins, from its [Turn] and the load of the machine. An overloaded machine gains no time, and
/// makes healthy clusters fail over. Therefore only one class of each lane always runs, and more begin while there is CPU time to spare.
///
/// JUnit gives each class a thread at once, and the class waits here. This is an execution condition, so that the wait does not
/// count as time of the class.
final class Scheduler implements ExecutionCondition {
    private static final Lane DATABASES =
            new Lane(Integer.getInteger("itest.parallel.databases", 3));
    private static final Lane OTHERS = new Lane(Integer.getInteger("itest.parallel.others", 5));

    /// Spare time goes to the first of these that can use it. The classes with databases take longer in all.
    private static final List<Lane> LANES = List.of(DATABASES, OTHERS);

    private static final ExtensionContext.Namespace PLACES =
            ExtensionContext.Namespace.create(Scheduler.class);

    /// The time in which all classes of a run arrive.
    private static final Duration ARRIVAL = Duration.ofSeconds(2);

    private static boolean dispatching;

    private record Request(Class<?> test, int minutes, Semaphore admitted) {
        boolean sharesClusters() {
            return DatabaseScenario.class.isAssignableFrom(test);
        }
    }

    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
        boolean isClass = context.getParent().equals(Optional.of(context.getRoot()));
        if (isClass && TestEnvironment.obstacles().isEmpty()) {
            prepare();
            Class<?> test = context.getRequiredTestClass();
            Optional<Turn> turn = Optional.ofNullable(test.getAnnotation(Turn.class));
            Lane lane = turn.filter(Turn::databases).isPresent() ? DATABASES : OTHERS;
            var request = new Request(test, turn.map(Turn::minutes).orElse(1), new Semaphore(0));
            lane.waiting.add(request);
            request.admitted().acquireUninterruptibly();
            // JUnit closes the stored value when the class has ended.
            context.getStore(PLACES).put(lane, (AutoCloseable) lane.running::decrementAndGet);
        }
        return ConditionEvaluationResult.enabled("it is this class's turn");
    }

    /// Whether a class that has not begun yet could use one of the [SharedClusters].
    static boolean isSharedClusterWanted() {
        return DATABASES.waiting.stream().anyMatch(Request::sharesClusters);
    }

    private static synchronized void prepare() {
        if (System.getProperty("pgwatchdog.launcher") == null) {
            BuiltPackages.build();
        }
        if (!dispatching) {
            dispatching = true;
            Thread.ofPlatform().daemon().name("scheduler").start(Scheduler::dispatch);
        }
    }

    private static void dispatch() {
        Await.elapse(ARRIVAL);
        var load = new MachineLoad();
        while (true) {
            for (Lane lane : LANES) {
                if (lane.admit(load.hasRoom())) {
                    load.reset();
                }
            }
            Await.elapse(MachineLoad.PERIOD);
            load.sample();
        }
    }

    private static final class Lane {
        private final Queue<Request> waiting =
                new PriorityBlockingQueue<>(
                        1,
                        Comparator.comparingInt(Request::minutes)
                                .reversed()

                                // These follow each other, so that their clusters are not idle for
                                // long.
                                .thenComparing(request -> !request.sharesClusters())
                                .thenComparing(request -> request.test().getName()));
        private final AtomicInteger running = new AtomicInteger();

        private final int most;

        Lane(int most) {
            this.most = most;
        }

        /// Lets the next class begin if there is a place for it.
        boolean admit(boolean hasRoom) {
            if (waiting.isEmpty() || running.get() >= (hasRoom ? most : 1)) {
                return false;
            }
            running.incrementAndGet();
            waiting.remove().admitted().release();
            return true;
        }
    }
}
