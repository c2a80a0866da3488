package org.pgwatchdog.tools.cli;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.command.files.DurableFiles;
import org.pgwatchdog.command.files.FileMetadata;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.command.time.Waits;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.members.LocalMember;
import org.pgwatchdog.daemon.members.MemberLines;
import org.pgwatchdog.daemon.members.MemberReply;
import org.pgwatchdog.daemon.members.MemberRequest;
import org.pgwatchdog.daemon.members.MembersFile;
import org.pgwatchdog.replication.membership.Member;
import org.pgwatchdog.replication.membership.Members;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `pgwatchdog node`.
@Command(
        name = "node",
        description = {
            "Removes a host from the cluster, or updates the files of this host.",
            "To add a host, run pgwatchdog setup --join --via HOST on it (docs/operate/hosts.md)."
        },
        subcommands = {NodeCommand.Remove.class, NodeCommand.UpdateFiles.class},
        footer = "  pgwatchdog node remove pg3")
final class NodeCommand extends CommandGroup {
    /// `pgwatchdog node remove`.
    @Command(
            name = "remove",
            description = {
                "Removes a running or failed host from the cluster.",
                "Run it on any host. The cluster first moves the primary and the virtual IP away, which ends the sessions there. It then stops pgwatchdog and PostgreSQL on that host, and keeps its data. On a terminal, the command asks first. The removal continues if the command is interrupted."
            },
            footer = "  pgwatchdog node remove pg3")
    static final class Remove extends DaemonCommand {
        private static final Duration LIMIT = Duration.ofMinutes(3);
        private static final Duration PAUSE = Duration.ofMillis(300);

        @Parameters(paramLabel = "HOST", description = "The host or the ID of the node.")
        private String host = "";

        @Mixin private final LossWarning warning = new LossWarning();

        @Option(names = "--yes", description = LossWarning.YES)
        private boolean confirmed;

        @Option(
                names = "--cancel",
                description = "Keep a host whose removal is still in the stage draining.")
        private boolean cancel;

        @Override
        public Integer call() throws IOException, BadConfiguration {
            int id = hosts.node(host);
            if (cancel) {
                return cancel(id);
            }
            OptionalInt end =
                    warning.showChange(
                            this,
                            Preview.of(
                                    daemon,
                                    MemberRequest.of(MemberRequest.Kind.CHECK_REMOVE, List.of(id))),
                            known -> known.primary() == id,
                            "Remove node " + id + " from the cluster?",
                            confirmed);
            if (end.isPresent()) {
                return end.getAsInt();
            }
            try (var _ =
                    new Interruption(
                            "the removal continues; while the host is draining, the option --cancel ends it")) {
                return remove(id);
            }
        }

        private int cancel(int id) throws IOException, BadConfiguration {
            if (warning.isDryRun()) {
                throw usageError("--cancel cannot be used with --dry-run");
            }
            MemberReply _ =
                    daemon.members(
                            MemberRequest.of(MemberRequest.Kind.CANCEL_REMOVAL, List.of(id)));
            return print(ControlAnswer.done("node " + id + " remains a member"));
        }

        private int remove(int id) throws IOException, BadConfiguration {
            String name = "node " + hosts.known().nodes().label(id);
            Members members =
                    daemon.members(MemberRequest.of(MemberRequest.Kind.REMOVE, List.of(id)))
                            .members();
            long begun = members.generation();
            var time = new TimeLimit(LIMIT);
            do {
                try {
                    members = daemon.members(MemberRequest.list()).members();
                } catch (IOException e) {
                    if (daemon.removal().isPresent()) {
                        return print(name + " has been removed");
                    }
                    throw e;
                }
                if (members.is(id, Member.Stage.ACTIVE) && members.generation() > begun) {
                    throw new IOException("the removal of " + name + " has been canceled");
                }
                if (!members.has(id) && members.generation() >= begun) {
                    return print(
                            name
                                    + " has been removed; the members are "
                                    + LocalMember.describe(members)
                                    + (members.voters().size() <= 2
                                            ? "\nwarning: the failure of any remaining host stops the cluster; add another host"
                                            : ""));
                }
            } while (!time.spent() && Waits.sleep(PAUSE));
            throw new IOException(
                    name
                            + " has not been removed yet, but the cluster keeps trying; see pgwatchdog status on the leader. To keep the host, repeat the command with --cancel");
        }
    }

    /// `pgwatchdog node update-files`.
    @Command(
            name = "update-files",
            description = {
                "Writes the current members into pgpool.conf and pgwatchdog.conf.",
                "The service does this by itself in a cluster that setup has created. Elsewhere, run it as root when pgwatchdog status asks for it."
            },
            footer = "  pgwatchdog node update-files --dry-run")
    static final class UpdateFiles extends DaemonCommand {
        @Option(names = "--dry-run", description = "Show the changes without making them.")
        private boolean dryRun;

        @Override
        public Integer call() throws IOException, BadConfiguration {
            if (!daemon.hasFiles()) {
                throw new BadConfiguration("pgwatchdog node update-files: -f FILE is missing");
            }
            ConfigFiles config = daemon.files();
            config.leaveRootIfUntrusted();
            WatchdogSettings settings = config.settings();
            Members members = daemon.members(MemberRequest.list()).members();
            if (!members.isStored() || !MembersFile.includes(members, settings)) {
                return print(
                        "nothing was changed, because the cluster has not stored this host as a member");
            }
            List<String> lines = new ArrayList<>();
            for (MemberLines.Edit edit :
                    new MemberLines(members, settings.cluster().localId().value())
                            .edits(config.files())) {
                if (!dryRun) {
                    DurableFiles.edit(edit.file(), edit.text().content(), FileMetadata.PRIVATE);
                }
                edit.differences().forEach(line -> lines.add(edit.file() + ": " + line));
            }
            return print(
                    lines.isEmpty()
                            ? "the files already list the current members"
                            : String.join("\n", lines));
        }
    }
}
