package org.pgwatchdog.daemon.cli;

import org.jspecify.annotations.Nullable;
import org.pgwatchdog.bridge.conf.AwsSettings;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `pgwatchdog az`.
@Command(
        name = "az",
        mixinStandardHelpOptions = true,
        description = "Checks the state of an AWS availability zone.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = AzCommand.Check.class,
        footerHeading = "%nExamples:%n",
        footer = {"  pgwatchdog az check --az ap-northeast-1a"})
final class AzCommand extends CommandGroup {
    /// `az check`.
    @Command(
            name = "check",
            mixinStandardHelpOptions = true,
            description = {
                "Checks what AWS says about a zone.",
                "Exit code 0: AWS calls it available, information or constrained; 8: unavailable; 108:"
                        + " impaired, or a state that pgwatchdog does not know; 5: there is no such zone.",
                "That is the state of AWS's control plane: a zone may be cut off and still be called"
                        + " available."
            },
            footerHeading = "%nExamples:%n",
            footer = {
                "  pgwatchdog az check --az ap-northeast-1a",
                "  pgwatchdog az check --az apne1-az4 --warn",
                "  pgwatchdog az check"
            })
    static final class Check extends CheckStepCommand {
        @Option(
                names = "--az",
                paramLabel = "AZ",
                description = "Name or id; default: the configured one, else this instance's.")
        private @Nullable String zone;

        @Override
        Step step(AwsOptions options) throws BadConfiguration {
            String which =
                    zone == null
                            ? options.configured().map(AwsSettings::availabilityZone).orElse("")
                            : Shape.AVAILABILITY_ZONE.check("--az", zone);
            return Step.of(steps -> steps.checkZone(which));
        }
    }
}
