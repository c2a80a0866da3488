package org.pgwatchdog.tools.cli;

import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.vip.aws.AwsVipSettings.ElasticIpSettings;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `pgwatchdog eip`.
@Command(
        name = "eip",
        description = {
            "Associates, disassociates or checks an AWS Elastic IP address.",
            "Use it for scripts and repairs. With vip_method = 'aws_eip', the daemon does this"
                    + " automatically."
        },
        subcommands = {
            EipCommand.Associate.class,
            EipCommand.Disassociate.class,
            EipCommand.Check.class
        },
        footer = {
            "  pgwatchdog eip associate --eni eni-0b12345678 --allocation eipalloc-0c12345678",
            "  pgwatchdog eip check",
            "",
            "Exit codes: 0 success, 2 invalid usage, 5 API call failed, 6 timeout,",
            "7 not associated, 8 associated with another network interface.",
            "For a warning, check adds 100."
        })
final class EipCommand extends CommandGroup {
    /// The options for the Elastic IP and its target.
    static final class Address {
        @Option(
                names = "--allocation",
                paramLabel = "ID",
                description = "Allocation ID of the Elastic IP (eipalloc-...).")
        private @Nullable String allocation;

        @Option(
                names = "--private-ip",
                paramLabel = "IP",
                description =
                        "The private address of the network interface to use; default: its primary"
                                + " address.")
        private @Nullable String privateIp;

        @Mixin private InterfaceOption eni = new InterfaceOption();

        ElasticIpSettings settings(AwsOptions options) throws BadConfiguration {
            Optional<String> configuredIp =
                    options.configured()
                            .map(of -> of.eip().privateIp())
                            .filter(text -> !text.isEmpty());
            return new ElasticIpSettings(
                    ArgumentFormats.ALLOCATION.first(
                            "--allocation",
                            Optional.ofNullable(allocation),
                            options.configured().map(of -> of.eip().allocationId())),
                    privateIp == null
                            ? configuredIp
                            : Optional.of(ArgumentFormats.IPV4.check("--private-ip", privateIp)));
        }
    }

    /// `eip associate`.
    @Command(
            name = "associate",
            description = {
                "Associates the Elastic IP with a network interface, even if it is associated with"
                        + " another one.",
                "If the association already exists, nothing is changed, because AWS may charge for"
                        + " each remapping."
            },
            footer = {
                "  pgwatchdog eip associate --eni eni-0b12345678 --allocation eipalloc-0c12345678",
                "  pgwatchdog eip associate \\",
                "      -f /etc/pgpool2/pgpool.conf -f /etc/pgwatchdog/pgwatchdog.conf"
            })
    static final class Associate extends StepCommand {
        @Mixin private Address address = new Address();

        @Override
        Step step(AwsOptions options) throws BadConfiguration {
            ElasticIpSettings settings = address.settings(options);
            return Step.on(address.eni, steps -> steps.associate(settings));
        }
    }

    /// `eip disassociate`.
    @Command(
            name = "disassociate",
            description = {
                "Disassociates the Elastic IP if it is associated with the given network"
                        + " interface.",
                "An association with another interface is not changed, and the exit code is 0."
            },
            footer = {
                "  pgwatchdog eip disassociate --allocation eipalloc-0c12345678",
                "  pgwatchdog eip disassociate --allocation eipalloc-0c12345678 \\",
                "      --eni eni-0b12345678"
            })
    static final class Disassociate extends StepCommand {
        @Mixin private Address address = new Address();

        @Override
        Step step(AwsOptions options) throws BadConfiguration {
            ElasticIpSettings settings = address.settings(options);
            return Step.on(address.eni, steps -> steps.disassociate(settings));
        }
    }

    /// `eip check`.
    @Command(
            name = "check",
            description = {
                "Checks that the Elastic IP is associated with the network interface.",
                "Exit codes: 7 not associated, 8 associated with another network interface."
            },
            footer = {
                "  pgwatchdog eip check --allocation eipalloc-0c12345678 --eni eni-0b12345678",
                "  pgwatchdog eip check --json"
            })
    static final class Check extends CheckStepCommand {
        @Mixin private Address address = new Address();

        @Override
        Step step(AwsOptions options) throws BadConfiguration {
            ElasticIpSettings settings = address.settings(options);
            return Step.on(address.eni, steps -> steps.checkElasticIp(settings));
        }
    }
}
