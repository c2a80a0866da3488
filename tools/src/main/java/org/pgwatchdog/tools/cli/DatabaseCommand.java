package org.pgwatchdog.tools.cli;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.replication.Order;
import org.pgwatchdog.replication.Reply;
import org.pgwatchdog.replication.order.Request;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `pgwatchdog database`: the steps of `manage_replication`, for operators and scripts.
@Command(
        name = "database",
        description = {
            "Manages the PostgreSQL servers: changes the primary or the configuration, or returns a standby to service.",
            "With manage_replication = on, the running daemons perform the operation, and you can"
                    + " run the command on any host. Otherwise the command performs the operation"
                    + " itself and must be run as the operating system user of PostgreSQL. It then"
                    + " connects to the servers on other hosts as replication_user."
        },
        subcommands = {
            DatabaseCommand.Switchover.class,
            RestartCommand.class,
            DatabaseCommand.Leave.class,
            DatabaseCommand.Promote.class,
            DatabaseCommand.Follow.class,
            DatabaseCommand.Copy.class,
            ConfigureCommand.Set.class,
            ConfigureCommand.Reset.class,
            ConfigureCommand.ApplyRules.class
        },
        footer = {
            "  pgwatchdog database switchover    # before you reboot the primary's host",
            "  pgwatchdog database copy pg3      # create a standby on an empty host"
        })
final class DatabaseCommand extends CommandGroup {
    private static final String TO =
            "The host or number of the backend to promote; default: the standby with the most WAL.";
    private static final String BACKEND =
            "The backend's host, or its number in pgpool.conf. Specify HOST:PORT if the host has several backends.";

    /// `pgwatchdog database switchover`.
    @Command(
            name = "switchover",
            description = {
                "Promotes a standby, and turns the current primary into a standby.",
                "No transaction is lost, but unlogged tables are emptied. Open sessions are terminated, and new connections wait for a"
                        + " second or two. The virtual IP moves only with leader_follows_primary."
            },
            footer = {
                "  pgwatchdog database switchover",
                "  pgwatchdog database switchover --to pg2"
            })
    static final class Switchover extends DiscardingStep {
        @Option(names = "--to", paramLabel = "BACKEND", description = TO)
        private @Nullable String to;

        @Option(names = "--yes", description = LossWarning.YES)
        private boolean confirmed;

        private int successor;

        @Override
        void resolveHosts() throws IOException, BadConfiguration {
            successor = hosts.backend(to);
        }

        @Override
        List<String> losses(Losses known) throws BadConfiguration {
            int primary = known.primary();
            return primary < 0 || primary == successor
                    ? known.logicalSlots()
                    : known.ofSwitchover(LossWarning.listUnlogged(daemon, primary));
        }

        @Override
        Preview preview(Losses known) throws BadConfiguration {
            return Preview.of(daemon, new Request.CheckSwitchover(-1, successor, true).order());
        }

        @Override
        boolean isConfirmed(Losses known) {
            return confirmed || LossWarning.acceptsLossOfSlots(known);
        }

        @Override
        Order order() {
            return new Request.SwitchOver(-1, successor, false).order();
        }
    }

    /// `pgwatchdog database leave`.
    @Command(
            name = "leave",
            description = {
                "Takes this host's PostgreSQL server out of service before the host shuts down.",
                "A primary is replaced by a switchover, which empties unlogged tables. A standby is detached. The server returns"
                        + " to service when pgwatchdog starts again, after pgwatchdog database follow, or after five"
                        + " minutes. pgwatchdog-shutdown.service runs this command during a shutdown."
            },
            footer = "  pgwatchdog database leave")
    static final class Leave extends DiscardingStep {
        @Override
        List<String> losses(Losses known) throws BadConfiguration {
            if (known.primary() < 0) {
                return List.of();
            }
            Reply unlogged = LossWarning.listUnlogged(daemon, -1);
            boolean isElsewhere = unlogged.succeeded() && unlogged.report().backend() < 0;
            return isElsewhere ? List.of() : known.ofSwitchover(unlogged);
        }

        @Override
        Preview preview(Losses known) throws BadConfiguration {
            return Preview.of(daemon, new Request.CheckLeave(-1, -1, true).order());
        }

        @Override
        Order order() {
            return Order.of(Order.Kind.LEAVE, -1);
        }
    }

    /// `pgwatchdog database promote`.
    @Command(
            name = "promote",
            description = {
                "Promotes a standby if there is no primary, and makes the other standbys follow"
                        + " it.",
                "The new primary first fetches any additional WAL that another standby has"
                        + " received. A standby is not promoted if it might lack a synchronously"
                        + " committed transaction. If there is already a primary, nothing changes."
            },
            footer = {
                "  pgwatchdog database promote --force",
                "",
                "As the failover_command of a Pgpool-II with the built-in watchdog:",
                "  pgwatchdog database promote --detached %%d --old-primary %%P --to %%m"
            })
    static final class Promote extends DiscardingStep {
        @Option(names = "--to", paramLabel = "BACKEND", description = TO)
        private @Nullable String to;

        @Option(
                names = "--old-primary",
                paramLabel = "BACKEND",
                description =
                        "The host or number of the failed primary. Without this option, all backends must respond.")
        private @Nullable String oldPrimary;

        @Option(
                names = "--detached",
                paramLabel = "BACKEND",
                description =
                        "The host or number of the backend that was detached. The command does nothing unless this"
                                + " backend is the old primary.")
        private @Nullable String detachedBackend;

        @Option(
                names = "--force",
                description =
                        "Accept the loss of transactions that exist only on unreachable backends."
                                + " This also overrides replication_max_loss and the known"
                                + " problems of the backend given with --to.")
        private boolean force;

        @Option(names = "--yes", description = LossWarning.YES)
        private boolean confirmed;

        private int successor;
        private int old;
        private int detached;

        @Override
        void resolveHosts() throws IOException, BadConfiguration {
            successor = hosts.backend(to);
            old = hosts.backend(oldPrimary);
            detached = detachedBackend == null ? old : hosts.backend(detachedBackend);
        }

        @Override
        boolean mayDiscard() {
            return force && needless().isEmpty();
        }

        @Override
        List<String> losses(Losses known) {
            return known.ofForcedPromotion();
        }

        @Override
        Preview preview(Losses known) {
            String reason = known.status().noPrimary();
            return force || reason == null || needless().isPresent()
                    ? Preview.ACCEPTED
                    : Preview.refused(reason);
        }

        @Override
        Optional<String> question() {
            return Optional.of("Accept the loss of any transactions that the new primary lacks?")
                    .filter(_ -> mayDiscard() && !confirmed);
        }

        @Override
        Optional<String> needless() {
            return detached == old
                    ? Optional.empty()
                    : Optional.of("backend " + detached + " was not the primary: nothing to do");
        }

        @Override
        Order order() {
            return new Request.ReplacePrimary(old, successor, force, false).order();
        }
    }

    /// `pgwatchdog database follow`.
    @Command(
            name = "follow",
            description = {
                "Makes a backend a standby of the primary, and waits until it is streaming.",
                "The command starts the server, and rewinds it if it has writes that the primary"
                        + " never received. It never takes a new base backup."
            },
            footer = "  pgwatchdog database follow pg3")
    static final class Follow extends DatabaseStep {
        @Parameters(paramLabel = "BACKEND", description = BACKEND)
        private String target = "";

        private int backend;

        @Override
        void resolveHosts() throws IOException, BadConfiguration {
            backend = hosts.backend(target);
        }

        @Override
        Order order() {
            return Order.of(Order.Kind.REJOIN, backend);
        }
    }

    /// `pgwatchdog database copy`.
    @Command(
            name = "copy",
            description = {
                "Rebuilds a standby from a base backup of the primary, and waits until it is"
                        + " streaming.",
                "The data directory of BACKEND is REPLACED; those of the other backends are not."
                        + " By default, the old files are kept: when the backup is complete, they are"
                        + " moved to a directory whose name ends in replaced-TIME. The WAL and the"
                        + " tablespaces stay on their volumes, and each volume must have room for"
                        + " the old and the new files. Progress is printed to standard error."
            },
            footer = "  pgwatchdog database copy pg3")
    static final class Copy extends DiscardingStep {
        @Parameters(paramLabel = "BACKEND", description = BACKEND)
        private String target = "";

        @Option(
                names = "--discard",
                description =
                        "DELETE the old files first, so that the volumes need room for only one copy.")
        private boolean discard;

        @Option(
                names = "--from-backup",
                description =
                        "Run replication_rebuild_command on the standby's host instead of taking a"
                                + " base backup. This OVERWRITES the old files.")
        private boolean fromBackup;

        @Option(
                names = "--force",
                description =
                        "With --discard or --from-backup, continue even if BACKEND may have commits"
                                + " that no other server has.")
        private boolean force;

        @Option(names = "--yes", description = LossWarning.YES)
        private boolean confirmed;

        private int backend;

        @Override
        void resolveHosts() throws IOException, BadConfiguration {
            backend = hosts.backend(target);
        }

        @Override
        List<String> losses(Losses known) {
            return discard || fromBackup ? known.ofDiscard(backend, force) : known.ofCopy(backend);
        }

        @Override
        Preview preview(Losses known) {
            return known.primary() == backend
                    ? Preview.refused("backend " + backend + " is the primary")
                    : Preview.ACCEPTED;
        }

        @Override
        Optional<String> question() {
            return Optional.of("Destroy the files of backend " + backend + "?")
                    .filter(_ -> (discard || fromBackup) && !confirmed);
        }

        @Override
        Order order() {
            Order.Kind copy = discard ? Order.Kind.DISCARD_AND_COPY : Order.Kind.COPY;
            Order.Kind restore = discard ? Order.Kind.DISCARD_AND_RESTORE : Order.Kind.RESTORE;
            return new Order(fromBackup ? restore : copy, backend, -1, "", force);
        }
    }
}
