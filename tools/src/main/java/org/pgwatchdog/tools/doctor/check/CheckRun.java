package org.pgwatchdog.tools.doctor.check;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.vip.TimeBudget;
import org.pgwatchdog.vip.aws.AwsProblem;

/// Runs checks in parallel, each on a worker thread, within the time limit of the whole run.
public final class CheckRun {
    private CheckRun() {}

    /// The findings of all checks, in the order of the checks. Returns when the time is over at the latest. A check
    /// that throws an exception or is late gets a finding that says so.
    public static List<CheckFinding> of(List<Check> checks, TimeBudget time)
            throws InterruptedException {
        List<Task<List<CheckFinding>>> running =
                checks.stream()
                        .map(check -> Task.start("doctor-" + check.id(), () -> looked(check, time)))
                        .toList();
        String late = "no result within " + time.limit().toMillis() + " ms";
        var findings = new ArrayList<CheckFinding>();
        try {
            for (int i = 0; i < checks.size(); i++) {
                String id = checks.get(i).id();
                findings.addAll(
                        running.get(i)
                                .await(time.remaining())
                                .orElse(
                                        unfinished(running.get(i), late)
                                                .by(id, time.limit())
                                                .alone()));
            }
        } finally {
            running.forEach(Task::interrupt);
        }
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        return findings;
    }

    /// Runs the part of a check that queries the local PostgreSQL server. It is canceled shortly before the run ends, so that
    /// the check can still report its other findings.
    public static List<CheckFinding> querying(
            String id, TimeBudget time, Supplier<List<CheckFinding>> part) {
        Task<List<CheckFinding>> task = Task.start("doctor-" + id + "-query", part);
        try {
            return task.await(CheckLimits.share(time.remaining(), CheckLimits.QUERIES))
                    .orElseGet(() -> unfinished(task, "PostgreSQL has not answered").alone());
        } finally {
            task.interrupt();
        }
    }

    private static List<CheckFinding> looked(Check check, TimeBudget time) {
        long start = System.nanoTime();
        List<CheckFinding> found;
        try {
            found = check.body().look(time);
        } catch (RuntimeException broken) { // One failed check must not hide the other results.
            found =
                    CheckFinding.fail(
                                    new AwsProblem(
                                            AwsProblem.Code.INTERNAL,
                                            "the check failed with an internal error: " + broken,
                                            "report this, with the output of doctor --json"))
                            .alone();
        }
        Duration took = Duration.ofNanos(System.nanoTime() - start);
        return found.stream().map(one -> one.by(check.id(), took)).toList();
    }

    /// A busy host delays a check, but only a call that hangs in the kernel survives the end of many runs.
    private static CheckFinding unfinished(Task<?> task, String late) {
        String hanging =
                "look for a disk or a network file system of this host that does not respond";
        return task.isRefused()
                ? CheckFinding.fail(
                        "not checked, because this check still hangs in earlier runs of doctor",
                        hanging)
                : CheckFinding.warn(
                                late,
                                "see the other findings and this host's load, check that each name server answers, and "
                                        + hanging)
                        .asTimeout();
    }
}
