package org.pgwatchdog.tools.cli;

import java.net.InetAddress;
import org.pgwatchdog.vip.aws.RouteTableSettings;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `pgwatchdog route`.
@Command(
        name = "route",
        description = {
            "Sets, shows, checks or deletes the route to the virtual IP in AWS route tables.",
            "Use it for scripts and repairs. With vip_method = 'aws_route_table', the daemon does"
                    + " this automatically."
        },
        subcommands = {
            RouteCommand.Replace.class,
            RouteCommand.Show.class,
            RouteCommand.Check.class,
            RouteCommand.Delete.class
        },
        footer = {
            "  pgwatchdog route replace --vpc vpc-0a12345678 --vip 20.0.0.50 \\",
            "      --eni eni-0b12345678",
            "  pgwatchdog route show",
            "",
            "Exit codes: 0 success, 2 invalid usage, 5 API call failed, 6 timeout,",
            "7 no route table or route, or the virtual IP is within the VPC's address range,",
            "8 the route has another target, 11 the source/destination check is enabled.",
            "For a warning, check adds 100."
        })
final class RouteCommand extends CommandGroup {
    /// `route replace`.
    @Command(
            name = "replace",
            description = {
                "Points the route to a network interface in all route tables, and verifies the"
                        + " result.",
                "The tables are updated concurrently, and one line is printed for each. If the"
                        + " update of one table fails, the other tables are still updated."
            },
            footer = {
                "  pgwatchdog route replace --tables rtb-0a12345678,rtb-0b12345678 \\",
                "      --vip 20.0.0.50 --eni eni-0c12345678",
                "  pgwatchdog route replace --vpc vpc-0a12345678 --vip 20.0.0.50",
                "  pgwatchdog route replace \\",
                "      -f /etc/pgpool2/pgpool.conf -f /etc/pgwatchdog/pgwatchdog.conf --create"
            })
    static final class Replace extends StepCommand {
        @Mixin private TableOptions tables = new TableOptions();

        @Mixin private InterfaceOption eni = new InterfaceOption();

        @Option(
                names = "--create",
                description = "Create the route in tables where it does not exist.")
        private boolean create;

        @Override
        Step step(AwsOptions options) throws BadConfiguration {
            RouteTableSettings which = tables.tables(options, create);
            InetAddress vip = tables.vip(options);
            return Step.on(eni, steps -> steps.replaceRoutes(which, vip));
        }
    }

    /// `route show`.
    @Command(
            name = "show",
            description = "Shows the target of the route to the virtual IP in each route table.",
            footer = {
                "  pgwatchdog route show --vpc vpc-0a12345678 --vip 20.0.0.50",
                "  pgwatchdog route show --json"
            })
    static final class Show extends StepCommand {
        @Mixin private TableOptions tables = new TableOptions();

        @Override
        boolean changes() {
            return false;
        }

        @Override
        Step step(AwsOptions options) throws BadConfiguration {
            RouteTableSettings which = tables.tables(options, false);
            InetAddress vip = tables.vip(options);
            return Step.of(steps -> steps.showRoutes(which, vip));
        }
    }

    /// `route check`.
    @Command(
            name = "check",
            description = {
                "Checks that every route table points to the network interface, and that the"
                        + " interface accepts the traffic.",
                "The exit code is 8 if a route has another target, is a blackhole route or is"
                        + " missing."
            },
            footer = {
                "  pgwatchdog route check --vpc vpc-0a12345678 --vip 20.0.0.50 \\",
                "      --eni eni-0b12345678",
                "  pgwatchdog route check --warn"
            })
    static final class Check extends CheckStepCommand {
        @Mixin private TableOptions tables = new TableOptions();

        @Mixin private InterfaceOption eni = new InterfaceOption();

        @Override
        Step step(AwsOptions options) throws BadConfiguration {
            RouteTableSettings which = tables.tables(options, false);
            InetAddress vip = tables.vip(options);
            return Step.on(eni, steps -> steps.checkRoutes(which, vip));
        }
    }

    /// `route delete`.
    @Command(
            name = "delete",
            description = {
                "Deletes the route from the tables in which it points to the network interface.",
                "A route with another target belongs to another node. It is not deleted, and the"
                        + " exit code is 0."
            },
            footer = {
                "  pgwatchdog route delete --tables rtb-0a12345678 --vip 20.0.0.50 \\",
                "      --eni eni-0c12345678",
                "  pgwatchdog route delete \\",
                "      -f /etc/pgpool2/pgpool.conf -f /etc/pgwatchdog/pgwatchdog.conf"
            })
    static final class Delete extends StepCommand {
        @Mixin private TableOptions tables = new TableOptions();

        @Mixin private InterfaceOption eni = new InterfaceOption();

        @Override
        Step step(AwsOptions options) throws BadConfiguration {
            RouteTableSettings which = tables.tables(options, false);
            InetAddress vip = tables.vip(options);
            return Step.on(eni, steps -> steps.deleteRoutes(which, vip));
        }
    }
}
