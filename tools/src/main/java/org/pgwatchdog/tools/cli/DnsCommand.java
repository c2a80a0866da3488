package org.pgwatchdog.tools.cli;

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
        description = {
            "Sets, deletes or checks a DNS record in Route 53.",
            "Use it for scripts and repairs. With vip_method = 'aws_route53', the daemon does this"
                    + " automatically."
        },
        subcommands = {DnsCommand.Upsert.class, DnsCommand.Delete.class, DnsCommand.Check.class},
        footer = {
            "  pgwatchdog dns upsert --zone Z0123456789ABC \\",
            "      --record db.example.internal --address 10.0.1.11",
            "  pgwatchdog dns check",
            "",
            "Exit codes: 0 success, 2 invalid usage, 5 API call failed, 6 timeout,",
            "7 no record, 8 the record has another address, 9 the name does not resolve,",
            "10 the name resolves to another address. For a warning, check adds 100."
        })
final class DnsCommand extends CommandGroup {
    /// `dns upsert`.
    @Command(
            name = "upsert",
            description =
                    "Sets the record to the address, and creates the record if it does not exist.",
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
                        "Wait until the change has reached all name servers (INSYNC), for at most"
                                + " this time in addition to --timeout. If the time expires, the"
                                + " exit code is 6. Default: do not wait.")
        private int waitSeconds;

        @Override
        Step step(AwsOptions options) throws BadConfiguration {
            Route53Settings settings = record.settings(options);
            if (waitSeconds < 0 || waitSeconds > WAIT_SECONDS_MAX) {
                throw ArgumentFormats.bad("--wait", "" + waitSeconds, "0 to " + WAIT_SECONDS_MAX);
            }
            Duration wait = Duration.ofSeconds(waitSeconds);
            return new Step("", wait, steps -> steps.upsertRecord(settings, wait));
        }
    }

    /// `dns delete`.
    @Command(
            name = "delete",
            description = {
                "Deletes the record if it has the given address.",
                "A record with another address belongs to another node. It is not deleted, and the"
                        + " exit code is 0."
            },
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
            description = {
                "Checks that the record has the given address, and that its name resolves to that"
                        + " address.",
                "Exit codes: 7 no record, 8 the record has another address, 9 the name does not"
                        + " resolve, 10 the name resolves to another address."
            },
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
                description = "Query this name server instead of this host's resolver.")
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
                    ArgumentFormats.ADDRESS.address(
                            "--resolver", port ? text.substring(0, colon) : text);
            try {
                int number = port ? Integer.parseInt(text.substring(colon + 1)) : DNS_PORT;
                if (number > 0 && number <= PORT_MAX) {
                    return new InetSocketAddress(host, number);
                }
            } catch (NumberFormatException _) {
                // The exception below names the valid values.
            }
            throw ArgumentFormats.bad("--resolver", text, "IP or IP:PORT");
        }
    }
}
