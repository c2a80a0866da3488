package org.pgwatchdog.tools.cli;

import java.io.IOException;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.replication.Order;
import org.pgwatchdog.replication.order.Request;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `pgwatchdog maintenance`.
@Command(
        name = "maintenance",
        description = {
            "Turns maintenance mode on or off in the whole cluster.",
            "In this mode, pgwatchdog does not promote, start, stop, rewind or fence PostgreSQL, so you can do that"
                    + " yourself. The virtual IP still moves, and backends are still detached and attached. The mode"
                    + " requires manage_replication = on, and lasts across restarts (docs/operate/maintenance.md)."
        },
        subcommands = {MaintenanceCommand.On.class, MaintenanceCommand.Off.class},
        footer = {"  pgwatchdog maintenance on", "  pgwatchdog maintenance off"})
final class MaintenanceCommand extends CommandGroup {
    /// `pgwatchdog maintenance on`.
    @Command(
            name = "on",
            description =
                    "Turns maintenance mode on. Until it ends, no failover of PostgreSQL takes place.",
            footer = "  pgwatchdog maintenance on")
    static final class On extends DatabaseStep {
        @Option(
                names = "--force",
                description =
                        "Skip nodes that cannot be reached. Keep them stopped until the mode ends.")
        private boolean force;

        @Override
        Order order() {
            return new Request.BeginMaintenance(-1, force).order();
        }
    }

    /// `pgwatchdog maintenance off`.
    @Command(
            name = "off",
            description =
                    "Turns maintenance mode off. Exactly one backend must be running as a primary.",
            footer = "  pgwatchdog maintenance off")
    static final class Off extends DatabaseStep {
        @Option(
                names = "--force",
                description =
                        "End the mode even if there is no primary, and skip nodes that cannot be"
                                + " reached. PostgreSQL must be stopped on their hosts, because it"
                                + " is not fenced there until they rejoin the cluster.")
        private boolean force;

        @Option(names = "--yes", description = LossWarning.YES)
        private boolean confirmed;

        @Override
        int run() throws IOException, BadConfiguration, InterruptedException {
            return !force
                            || confirmed
                            || Terminal.confirms(
                                    "Is PostgreSQL stopped on every host whose pgwatchdog cannot be reached?")
                    ? super.run()
                    : print(ControlAnswer.failed("canceled"));
        }

        @Override
        Order order() {
            return new Request.EndMaintenance(-1, force).order();
        }
    }
}
