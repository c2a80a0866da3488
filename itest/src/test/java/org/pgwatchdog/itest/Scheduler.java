package org.pgwatchdog.itest;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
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
import org.pgwatchdog.testrunner.ExpectedTimes;

/// Decides when each test class begins, from its [ExpectedTimes] and the load of the machine. An overloaded machine gains no time, and
/// makes healthy clusters fail over. Therefore only a few classes always run, and more begin while there is CPU time to spare. The longest
/// classes begin first, so that the run does not end with one of them.
///
/// JUnit gives each class a thread at once, and the class waits here. This is an execution condition, so that the wait does not
/// count as time of the class.
final class Scheduler implements ExecutionCondition {
    private static final Lane DATABASES =
            new Lane(1, Integer.getInteger("itest.parallel.databases", 3));
    private static final Lane OTHERS = new Lane(2, Integer.getInteger("itest.parallel.others", 5));

    /// Spare time goes to the first of these that can use it. The classes with databases take longer in all.
    private static final List<Lane> LANES = List.of(DATABASES, OTHERS);

    private static final ExtensionContext.Namespace PLACES =
            ExtensionContext.Namespace.create(Scheduler.class);

    /// The time in which all classes of a run arrive.
    private static final Duration ARRIVAL = Duration.ofSeconds(2);

    private static final Map<String, Integer> SECONDS = ExpectedTimes.ofThisRun();

    private static boolean dispatching;

    private record Request(Class<?> test, Semaphore admitted) {
        int seconds() {
            return SECONDS.getOrDefault(test.getSimpleName(), 0);
        }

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
            Lane lane = test.isAnnotationPresent(RunsDatabases.class) ? DATABASES : OTHERS;
            var request = new Request(test, new Semaphore(0));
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
                lane.admit(load);
            }
            Await.elapse(MachineLoad.PERIOD);
            load.sample();
        }
    }

    private static final class Lane {
        /// The classes that share clusters follow each other, so that their clusters are not idle for long.
        private final Queue<Request> waiting =
                new PriorityBlockingQueue<>(
                        1,
                        Comparator.comparing(Request::sharesClusters)
                                .thenComparing(Request::seconds, Comparator.reverseOrder())
                                .thenComparing(request -> request.test().getName()));

        private final AtomicInteger running = new AtomicInteger();
        private final int least;
        private final int most;

        /// How many classes the machine has been found to carry. A class that ends is replaced at once, unless the machine was saturated.
        private int places;

        Lane(int least, int most) {
            this.least = Math.min(least, most);
            this.most = most;
            this.places = this.least;
        }

        /// Lets the next class begin if there is a place for it.
        void admit(MachineLoad load) {
            if (waiting.isEmpty()) {
                return;
            }
            boolean isFull = running.get() >= places;
            if (isFull && places < most && load.hasRoom()) {
                places++;
                load.reset();
            } else if (!isFull && places > least && load.isSaturated()) {
                places--;
                load.reset();
            }
            if (running.get() < places) {
                running.incrementAndGet();
                waiting.remove().admitted().release();
            }
        }
    }
}
