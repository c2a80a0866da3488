package org.pgwatchdog.tools.cli;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.vip.aws.AwsProblem;
import org.pgwatchdog.vip.aws.AwsProblem.Code;
import org.pgwatchdog.vip.aws.StepReport;

/// Ends the command of a step that hangs.
final class StepClock {
    /// Additional time. Each step has its own time limit, but that does not cover the loading of the SDK.
    private static final Duration GRACE = Duration.ofSeconds(2);

    private StepClock() {}

    /// Returns the step's report. It has the code [Code#TIMEOUT] if the step took too long, and [Code#INTERNAL] if it
    /// threw an exception.
    static StepReport within(Duration limit, Supplier<StepReport> step)
            throws InterruptedException {
        try {
            Optional<StepReport> report = Task.start("step", step).await(limit.plus(GRACE));
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            if (report.isPresent()) {
                return report.get();
            }
            return failed(
                    Code.TIMEOUT,
                    "Timeout occurred: the command did not finish within "
                            + limit.plus(GRACE).toMillis()
                            + " ms",
                    "check the route to the endpoints (NAT, VPC endpoint, proxy), or raise --timeout");
        } catch (IllegalStateException broken) {
            return failed(
                    Code.INTERNAL,
                    "Internal error: " + broken.getCause(),
                    "this is a bug in pgwatchdog; please report it and include this line");
        }
    }

    private static StepReport failed(Code code, String cause, String remedy) {
        return StepReport.failed(new AwsProblem(code, cause, remedy));
    }
}
