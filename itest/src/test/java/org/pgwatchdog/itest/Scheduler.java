package org.pgwatchdog.itest;

import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.pgwatchdog.itest.cluster.BuiltPackages;
import org.pgwatchdog.itest.net.Await;

/// Limits how many test classes run at the same time, and decides their order from their [Turn]s.
///
/// JUnit gives each class a thread at once, and the class waits here. This is an execution condition, so that the wait does not
/// count as time of the class. The properties `itest.parallel.databases` and `itest.parallel.others` are the limits.
final class Scheduler implements ExecutionCondition {
    private static final Lane DATABASES =
            new Lane(Integer.getInteger("itest.parallel.databases", 3));
    private static final Lane OTHERS = new Lane(Integer.getInteger("itest.parallel.others", 3));

    private static final ExtensionContext.Namespace PLACES =
            ExtensionContext.Namespace.create(Scheduler.class);

    /// The time in which all classes of a run arrive.
    private static final Duration ARRIVAL = Duration.ofSeconds(2);

    private record Request(String name, int minutes) {}

    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
        if (TestEnvironment.obstacles().isEmpty()
                && context.getParent().equals(Optional.of(context.getRoot()))) {
            Class<?> test = context.getRequiredTestClass();
            Optional<Turn> turn = Optional.ofNullable(test.getAnnotation(Turn.class));
            Lane lane = turn.filter(Turn::databases).isPresent() ? DATABASES : OTHERS;
            // JUnit closes the stored value when the class has ended.
            AutoCloseable place =
                    lane.enter(new Request(test.getName(), turn.map(Turn::minutes).orElse(1)));
            context.getStore(PLACES).put(lane, place);
            if (System.getProperty("pgwatchdog.launcher") == null) {
                BuiltPackages.build();
            }
        }
        return ConditionEvaluationResult.enabled("it is this class's turn");
    }

    private static final class Lane {
        private final Queue<Request> waiting =
                new PriorityQueue<>(
                        Comparator.comparingInt(Request::minutes)
                                .reversed()
                                .thenComparing(Request::name));
        private int free;

        Lane(int places) {
            free = places;
        }

        AutoCloseable enter(Request request) {
            synchronized (this) {
                waiting.add(request);
            }
            Await.elapse(ARRIVAL);
            take(request);
            return this::leave;
        }

        private synchronized void take(Request request) {
            while (free == 0 || !request.equals(waiting.peek())) {
                try {
                    wait();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    throw new IllegalStateException("interrupted while waiting for a turn", e);
                }
            }
            waiting.remove();
            free--;
            notifyAll();
        }

        private synchronized void leave() {
            free++;
            notifyAll();
        }
    }
}
