package org.pgwatchdog.tools.cli;

import org.jspecify.annotations.Nullable;
import org.pgwatchdog.bridge.conf.AwsSettings;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `pgwatchdog az`.
@Command(
        name = "az",
        description = "Checks the state of an AWS Availability Zone.",
        subcommands = AzCommand.Check.class,
        footer = {"  pgwatchdog az check --az ap-northeast-1a"})
final class AzCommand extends CommandGroup {
    /// `az check`.
    @Command(
            name = "check",
            description = {
                "Checks the state that AWS reports for an Availability Zone.",
                "The exit code is 0 for the states available, information and constrained, 8 for"
                        + " unavailable, 108 for impaired or an unknown state, and 5 if the zone"
                        + " does not exist.",
                "The state comes from the AWS control plane. A zone can be unreachable and still"
                        + " be reported as available."
            },
            footer = {
                "  pgwatchdog az check --az ap-northeast-1a",
                "  pgwatchdog az check --az apne1-az4 --warn",
                "  pgwatchdog az check"
            })
    static final class Check extends CheckStepCommand {
        @Option(
                names = "--az",
                paramLabel = "AZ",
                description =
                        "Name or ID of the zone; default: the configured zone, or else this"
                                + " instance's zone.")
        private @Nullable String zone;

        @Override
        Step step(AwsOptions options) throws BadConfiguration {
            String which =
                    zone == null
                            ? options.configured().map(AwsSettings::availabilityZone).orElse("")
                            : ArgumentFormats.AVAILABILITY_ZONE.check("--az", zone);
            return Step.of(steps -> steps.checkZone(which));
        }
    }
}
