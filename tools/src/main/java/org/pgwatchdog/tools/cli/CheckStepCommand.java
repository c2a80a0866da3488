package org.pgwatchdog.tools.cli;

import org.jspecify.annotations.Nullable;
import org.pgwatchdog.bridge.conf.AwsSettings;
import org.pgwatchdog.bridge.conf.AwsSettings.OnApiError;
import org.pgwatchdog.tools.cli.StepOutput.Severity;
import picocli.CommandLine.Option;

/// A step that only checks, like a monitor. Its problems can be reported as warnings.
abstract class CheckStepCommand extends StepCommand {
    @Option(
            names = "--warn",
            description = "Report every problem as a warning, which adds 100 to the exit code.")
    private boolean warn;

    @Option(
            names = "--on-api-error",
            paramLabel = "warn|fail",
            description =
                    "Whether a failed API call is a warning (exit code 105 or 106) or an error (5"
                            + " or 6); default: aws_on_api_error from -f FILE, or else fail.")
    private @Nullable OnApiError onApiError;

    @Override
    final boolean changes() {
        return false;
    }

    @Override
    final Severity severity(AwsOptions options) throws BadConfiguration {
        if (warn) {
            return Severity.WARNING;
        }
        OnApiError mode =
                onApiError == null
                        ? options.configured().map(AwsSettings::onApiError).orElse(OnApiError.FAIL)
                        : onApiError;
        return switch (mode) {
            case WARN -> Severity.API_WARNING;
            case FAIL -> Severity.ERROR;
        };
    }
}
