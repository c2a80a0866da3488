package org.pgwatchdog.daemon.doctor.check;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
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
        var findings = new ArrayList<CheckFinding>();
        try {
            for (int i = 0; i < checks.size(); i++) {
                Check check = checks.get(i);
                Task<List<CheckFinding>> task = running.get(i);
                findings.addAll(
                        task.isRefused()
                                ? stillHanging(check)
                                : task.await(time.remaining())
                                        .orElseGet(() -> late(check, time.limit())));
            }
        } finally {
            running.forEach(Task::interrupt);
        }
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        return findings;
    }

    private static List<CheckFinding> looked(Check check, TimeBudget time) {
        long start = System.nanoTime();
        List<CheckFinding> found;
        try {
            found =
                    check.notNeeded().isPresent()
                            ? CheckFinding.skipped(check.notNeeded().get()).alone()
                            : check.body().look(time);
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

    private static List<CheckFinding> stillHanging(Check check) {
        return CheckFinding.fail(
                        "not checked, because this check still hangs in earlier runs of doctor",
                        "look for a disk or a network file system of this host that does not respond")
                .by(check.id(), Duration.ZERO)
                .alone();
    }

    private static List<CheckFinding> late(Check check, Duration limit) {
        return CheckFinding.fail(
                        "no result within " + limit.toMillis() + " ms",
                        "see the other findings: something that this check depends on does not answer")
                .by(check.id(), limit)
                .alone();
    }
}
