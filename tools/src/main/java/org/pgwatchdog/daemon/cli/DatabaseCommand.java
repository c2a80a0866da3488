package org.pgwatchdog.daemon.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.daemon.client.LocalDaemon;
import org.pgwatchdog.daemon.client.Status;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.replication.ReplicationStatus;
import org.pgwatchdog.replication.Order;
import org.pgwatchdog.replication.rules.Trouble;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `pgwatchdog database`: the steps of `manage_replication`, for operators and scripts.
@Command(
        name = "database",
        mixinStandardHelpOptions = true,
        description = {
            "Changes the primary PostgreSQL, or brings a standby back.",
            "With manage_replication = on the running pgwatchdog does it, on whichever host. Otherwise this"
                    + " command does it itself: run it as PostgreSQL's user. It reaches the databases of other"
                    + " hosts by SQL then, as replication_user."
        },
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            DatabaseCommand.Switchover.class,
            RestartCommand.class,
            DatabaseCommand.Leave.class,
            DatabaseCommand.Promote.class,
            DatabaseCommand.Follow.class,
            DatabaseCommand.Copy.class
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  pgwatchdog database switchover    # before the primary's host is rebooted",
            "  pgwatchdog database copy 2        # a new standby on an empty host"
        })
final class DatabaseCommand extends CommandGroup {
    private static final String TO =
            "The backend that is to be the primary; default: the one that has most.";

    /// `pgwatchdog database switchover`.
    @Command(
            name = "switchover",
            description = {
                "Makes a standby the primary, and the primary its standby.",
                "Nothing is lost. Sessions end, and new ones wait a second or two. The virtual IP stays where it is."
            },
            footer = {
                "  pgwatchdog database switchover",
                "  pgwatchdog database switchover --to 1"
            })
    static final class Switchover extends DatabaseStep {
        @Option(names = "--to", paramLabel = "BACKEND", description = TO)
        private int successor = -1;

        @Override
        public Integer call() throws IOException, BadConfiguration, InterruptedException {
            return acceptsLossOfSlots() ? super.call() : print(ControlAnswer.failed("canceled"));
        }

        /// A script gets the warnings on standard error, and is not stopped by them.
        private boolean acceptsLossOfSlots() throws BadConfiguration {
            List<Status.Warning> risks =
                    new LocalDaemon(daemon.socket())
                            .status().map(Status::additionalWarnings).orElse(List.of()).stream()
                                    .filter(one ->
                                            one.code()
                                                    .equals(
                                                            ReplicationStatus.word(
                                                                    Trouble.Code
                                                                            .LOGICAL_SLOT_AT_RISK)))
                                    .toList();
            PrintWriter err = commandLine().getErr();
            risks.forEach(one ->
                    err.format(
                                    "warning: backend %s: %s; %s%n",
                                    one.backend(), one.cause(), one.remedy())
                            .flush());
            return risks.isEmpty() || Terminal.confirms("Switch over anyway?");
        }

        @Override
        Order order() {
            return Order.of(Order.Kind.SWITCH_OVER, -1, successor);
        }
    }

    /// `pgwatchdog database leave`.
    @Command(
            name = "leave",
            description = {
                "Takes the PostgreSQL of this host out of service before the host shuts down.",
                "A primary is replaced by a switchover. A standby is detached. The server returns"
                        + " to service when pgwatchdog starts again, after pgwatchdog database follow, or after five"
                        + " minutes. pgwatchdog-shutdown.service runs this command during a shutdown."
            },
            footer = "  pgwatchdog database leave")
    static final class Leave extends DatabaseStep {
        @Override
        Order order() {
            return Order.of(Order.Kind.LEAVE, -1);
        }
    }

    /// `pgwatchdog database promote`.
    @Command(
            name = "promote",
            description = {
                "Promotes a standby if there is no primary, and has the others follow it.",
                "The new primary first gets all that any standby has. None is promoted that may lack a row which was"
                        + " committed synchronously. If there is a primary already, nothing changes."
            },
            footer = {
                "  pgwatchdog database promote --force",
                "",
                "As the failover_command of a native watchdog:",
                "  pgwatchdog database promote --detached %%d --old-primary %%P --to %%m"
            })
    static final class Promote extends DatabaseStep {
        @Option(names = "--to", paramLabel = "BACKEND", description = TO)
        private int successor = -1;

        @Option(
                names = "--old-primary",
                paramLabel = "BACKEND",
                description = "The primary that is given up. Without it, all backends must answer.")
        private int old = -1;

        @Option(
                names = "--detached",
                paramLabel = "BACKEND",
                description = "Do nothing unless this is the old primary.")
        private @Nullable Integer detached;

        @Option(
                names = "--force",
                description =
                        "Accept the loss of rows that only backends have which do not answer."
                                + " This also overrides replication_max_loss, and the known problems of a"
                                + " backend that is named with --to.")
        private boolean force;

        @Override
        Optional<String> needless() {
            return detached == null || detached == old
                    ? Optional.empty()
                    : Optional.of("backend " + detached + " was not the primary: nothing to do");
        }

        @Override
        Order order() {
            return new Order(Order.Kind.REPLACE_PRIMARY, old, successor, "", force);
        }
    }

    /// `pgwatchdog database follow`.
    @Command(
            name = "follow",
            description = {
                "Makes a backend a standby of the primary, and waits until it streams.",
                "Starts it, and rewinds it if it has writes that the primary never got. It is never copied anew."
            },
            footer = "  pgwatchdog database follow 2")
    static final class Follow extends DatabaseStep {
        @Parameters(paramLabel = "BACKEND", description = "Its number in pgpool.conf.")
        private int backend;

        @Override
        Order order() {
            return Order.of(Order.Kind.REJOIN, backend);
        }
    }

    /// `pgwatchdog database copy`.
    @Command(
            name = "copy",
            description = {
                "Makes a new standby from a copy of the primary, and waits until it streams.",
                "Files that are in its data directory are not deleted: when the copy is whole, the directory is renamed"
                        + " to NAME.replaced-TIME. So the disk must have room for both."
            },
            footer = "  pgwatchdog database copy 2")
    static final class Copy extends DatabaseStep {
        @Parameters(paramLabel = "BACKEND", description = "Its number in pgpool.conf.")
        private int backend;

        @Override
        Order order() {
            return Order.of(Order.Kind.COPY, backend);
        }
    }
}
