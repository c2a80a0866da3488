package org.pgwatchdog.daemon.cli;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.daemon.cli.StepOutput.Severity;
import org.pgwatchdog.vip.aws.AwsSteps;
import org.pgwatchdog.vip.aws.StepReport;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/// A command that makes one single step in AWS. It validates all options, makes the step within its time limit, and
/// prints the result.
abstract class StepCommand implements Callable<Integer> {
    @Mixin private AwsOptions aws = new AwsOptions();

    @Spec private @Nullable CommandSpec spec;

    /// Creates the step from the options, after validating them.
    abstract Function<AwsSteps, StepReport> step(AwsOptions options) throws BadConfiguration;

    /// Whether the step changes anything. One that does not takes what no option says from the files of this host; one
    /// that does takes it only from files that are named, so that nobody moves the virtual IP by a line cut short.
    boolean changes() {
        return true;
    }

    private Function<AwsSteps, StepReport> step() throws BadConfiguration {
        try {
            return step(aws);
        } catch (BadConfiguration.Missing missing) {
            if (changes() || !aws.readFilesOfThisHost()) {
                throw missing;
            }
            return step(aws);
        }
    }

    /// The network interface for which the step is made; if empty, the configured one or that of this instance.
    String interfaceId() throws BadConfiguration {
        return "";
    }

    /// The time that the step may take beyond the time-out.
    Duration extraTime() throws BadConfiguration {
        return Duration.ZERO;
    }

    /// Which problems count as warnings.
    Severity severity(AwsOptions options) throws BadConfiguration {
        return Severity.ERROR;
    }

    @Override
    public final Integer call() throws Exception {
        Function<AwsSteps, StepReport> step = step();
        Severity severity = severity(aws);
        AwsSteps steps = aws.steps(interfaceId());
        StepReport report;
        try (var _ = Terminal.waiting("waiting for AWS")) {
            report =
                    StepClock.within(
                            aws.timeout().plus(extraTime()),
                            () -> {
                                try (steps) {
                                    return step.apply(steps);
                                }
                            });
        }
        return new StepOutput(Objects.requireNonNull(spec), aws.json(), severity).print(report);
    }
}
