package org.pgwatchdog.daemon.cli;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.vip.aws.Route53Settings;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `pgwatchdog dns`.
@Command(
        name = "dns",
        mixinStandardHelpOptions = true,
        description = {
            "Sets, deletes or checks a DNS record in Route 53.",
            "For scripts and repairs: the daemon does this by itself with vip_method = 'aws_route53'."
        },
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {DnsCommand.Upsert.class, DnsCommand.Delete.class, DnsCommand.Check.class},
        footerHeading = "%nExamples:%n",
        footer = {
            "  pgwatchdog dns upsert --zone Z0123456789ABC \\",
            "      --record db.example.internal --address 10.0.1.11",
            "  pgwatchdog dns check",
            "",
            "Exit codes: 0 done, 2 bad usage, 5 a call failed, 6 timeout, 7 no record, 8 another"
                    + " address is registered,",
            "9 not resolved, 10 resolved to another address; warnings of check: 100 more."
        })
final class DnsCommand extends CommandGroup {
    /// `dns upsert`.
    @Command(
            name = "upsert",
            mixinStandardHelpOptions = true,
            description =
                    "Gives the record this address, and creates the record if it does not exist.",
            footerHeading = "%nExamples:%n",
            footer = {
                "  pgwatchdog dns upsert --zone Z0123456789ABC \\",
                "      --record db.example.internal --address 10.0.1.11 --ttl 10",
                "  pgwatchdog dns upsert \\",
                "      -f /etc/pgpool2/pgpool.conf -f /etc/pgwatchdog/pgwatchdog.conf --wait 60"
            })
    static final class Upsert extends StepCommand {
        private static final int WAIT_SECONDS_MAX = 600;

        @Mixin private RecordOptions record = new RecordOptions();

        @Option(
                names = "--wait",
                paramLabel = "SECONDS",
                defaultValue = "0",
                description =
                        "Wait until all name servers have it (INSYNC), at most so long on top of the"
                                + " timeout; exit code 6 if they do not by then. Default: do not wait.")
        private int waitSeconds;

        @Override
        Step step(AwsOptions options) throws BadConfiguration {
            Route53Settings settings = record.settings(options);
            if (waitSeconds < 0 || waitSeconds > WAIT_SECONDS_MAX) {
                throw Shape.bad("--wait", "" + waitSeconds, "0 to " + WAIT_SECONDS_MAX);
            }
            Duration wait = Duration.ofSeconds(waitSeconds);
            return new Step("", wait, steps -> steps.upsertRecord(settings, wait));
        }
    }

    /// `dns delete`.
    @Command(
            name = "delete",
            mixinStandardHelpOptions = true,
            description = {
                "Deletes the record if it has this address.",
                "A record with another address belongs to another node: it stays, and the exit code is 0."
            },
            footerHeading = "%nExamples:%n",
            footer = {
                "  pgwatchdog dns delete --zone Z0123456789ABC \\",
                "      --record db.example.internal --address 10.0.1.11"
            })
    static final class Delete extends StepCommand {
        @Mixin private RecordOptions record = new RecordOptions();

        @Override
        Step step(AwsOptions options) throws BadConfiguration {
            Route53Settings settings = record.settings(options);
            return Step.of(steps -> steps.deleteRecord(settings));
        }
    }

    /// `dns check`.
    @Command(
            name = "check",
            mixinStandardHelpOptions = true,
            description = {
                "Checks that the record exists and has this address, and that its name is resolved to it.",
                "Exit code 7: no record, 8: it has another address, 9: the name is not resolved, 10: it is"
                        + " resolved to another address."
            },
            footerHeading = "%nExamples:%n",
            footer = {
                "  pgwatchdog dns check --zone Z0123456789ABC \\",
                "      --record db.example.internal --address 10.0.1.11",
                "  pgwatchdog dns check --resolver 169.254.169.253"
            })
    static final class Check extends CheckStepCommand {
        private static final int DNS_PORT = 53;
        private static final int PORT_MAX = 65_535;

        @Mixin private RecordOptions record = new RecordOptions();

        @Option(
                names = "--resolver",
                paramLabel = "IP[:PORT]",
                description = "Ask this name server instead of this host's resolver.")
        private @Nullable String resolver;

        @Override
        Step step(AwsOptions options) throws BadConfiguration {
            Route53Settings configured = record.settings(options);
            Route53Settings settings =
                    resolver == null ? configured : configured.askedOf(server(resolver));
            return Step.of(steps -> steps.checkRecord(settings));
        }

        /// Parses an IPv4 address with an optional port, or an IPv6 address without one.
        private static InetSocketAddress server(String text) throws BadConfiguration {
            int colon = text.indexOf(':');
            boolean port = colon >= 0 && colon == text.lastIndexOf(':');
            InetAddress host =
                    Shape.ADDRESS.address("--resolver", port ? text.substring(0, colon) : text);
            try {
                int number = port ? Integer.parseInt(text.substring(colon + 1)) : DNS_PORT;
                if (number > 0 && number <= PORT_MAX) {
                    return new InetSocketAddress(host, number);
                }
            } catch (NumberFormatException _) {
                // The exception below names the valid values.
            }
            throw Shape.bad("--resolver", text, "IP or IP:PORT");
        }
    }
}
