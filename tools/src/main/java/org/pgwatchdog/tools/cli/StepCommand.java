package org.pgwatchdog.tools.cli;

import java.time.Duration;
import java.util.function.Function;
import org.pgwatchdog.tools.cli.StepOutput.Severity;
import org.pgwatchdog.vip.aws.AwsSteps;
import org.pgwatchdog.vip.aws.StepReport;
import picocli.CommandLine.Mixin;

/// A command that makes one single step in AWS. It validates all options, makes the step within its time limit, and
/// prints the result.
abstract class StepCommand extends BaseCommand {
    @Mixin private AwsOptions aws = new AwsOptions();

    /// A step whose options are valid.
    ///
    /// @param interfaceId the network interface for which it is made; if empty, the configured one or that of this instance
    /// @param extraTime the time that it may take beyond the time-out
    record Step(String interfaceId, Duration extraTime, Function<AwsSteps, StepReport> work) {
        static Step of(Function<AwsSteps, StepReport> work) {
            return new Step("", Duration.ZERO, work);
        }

        static Step on(InterfaceOption eni, Function<AwsSteps, StepReport> work)
                throws BadConfiguration {
            return new Step(eni.id(), Duration.ZERO, work);
        }
    }

    /// Creates the step from the options, after validating them.
    abstract Step step(AwsOptions options) throws BadConfiguration;

    /// Whether the step changes anything. One that does not takes what no option says from the files of this host; one
    /// that does takes it only from files that are named, so that nobody moves the virtual IP by a line cut short.
    boolean changes() {
        return true;
    }

    private Step step() throws BadConfiguration {
        try {
            return step(aws);
        } catch (BadConfiguration.Missing missing) {
            if (changes() || !aws.readFilesOfThisHost()) {
                throw missing;
            }
            return step(aws);
        }
    }

    /// Which problems count as warnings.
    Severity severity(AwsOptions options) throws BadConfiguration {
        return Severity.ERROR;
    }

    @Override
    public final Integer call() throws Exception {
        Step step = step();
        Severity severity = severity(aws);
        AwsSteps steps = aws.steps(step.interfaceId());
        StepReport report;
        try (var _ = Terminal.waiting("waiting for AWS")) {
            report =
                    StepClock.within(
                            aws.timeout().plus(step.extraTime()),
                            () -> {
                                try (steps) {
                                    return step.work().apply(steps);
                                }
                            });
        }
        return new StepOutput(commandLine().getCommandSpec(), aws.json(), severity).print(report);
    }
}
