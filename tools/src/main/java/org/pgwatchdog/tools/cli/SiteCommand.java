package org.pgwatchdog.tools.cli;

import java.io.IOException;
import java.time.Duration;
import java.util.OptionalInt;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.command.time.Waits;
import org.pgwatchdog.daemon.members.MemberReply;
import org.pgwatchdog.daemon.members.MemberRequest;
import org.pgwatchdog.replication.membership.Members;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `pgwatchdog site`.
@Command(
        name = "site",
        description = {
            "Moves the cluster to another site.",
            "To add a host at another site, run pgwatchdog setup --join --via HOST --site NAME on it (docs/failover/sites.md)."
        },
        subcommands = SiteCommand.Switchover.class,
        footer = "  pgwatchdog site switchover west")
final class SiteCommand extends CommandGroup {
    /// `pgwatchdog site switchover`.
    @Command(
            name = "switchover",
            description = {
                "Makes another site the active one, without losing a commit.",
                "The voters, the addresses and the primary move there, which ends all sessions and empties unlogged tables. If a site switchover was interrupted, this command finishes or undoes it; run it at the site that it names.",
                "Within one site, pgwatchdog switchover moves the virtual IP, and pgwatchdog database switchover moves the primary."
            },
            footer = "  pgwatchdog site switchover west")
    static final class Switchover extends DaemonCommand {
        private static final Duration LIMIT = Duration.ofMinutes(3);
        private static final Duration PAUSE = Duration.ofMillis(300);

        @Parameters(paramLabel = "NAME", description = "The site, as pgwatchdog status shows it.")
        private String site = "";

        @Mixin private final LossWarning warning = new LossWarning();

        @Option(names = "--yes", description = LossWarning.YES)
        private boolean confirmed;

        @Override
        public Integer call() throws IOException, BadConfiguration {
            Members members = daemon.members(MemberRequest.list()).members();
            OptionalInt end =
                    warning.showSwitchover(
                            this,
                            known ->
                                    members.sites().contains(site)
                                            && !members.siteOf(known.primary()).equals(site),
                            confirmed);
            return end.isPresent() ? end.getAsInt() : switchOver();
        }

        private int switchOver() throws IOException, BadConfiguration {
            long begun = daemon.members(MemberRequest.switchTo(site)).members().generation();
            var time = new TimeLimit(LIMIT);
            do {
                MemberReply reply = daemon.members(MemberRequest.list());
                Members members = reply.members();
                if (members.generation() >= begun && members.yieldingSite().isEmpty()) {
                    return conclude(members);
                }
                if (!members.isQuorum(reply.connected())) {
                    throw new IOException(
                            "the sites have lost contact during the site switchover; pgwatchdog status shows how to finish or undo it");
                }
            } while (!time.spent() && Waits.sleep(PAUSE));
            throw new IOException(
                    "the site switchover has not ended yet, but the cluster keeps trying; see pgwatchdog status at both sites");
        }

        private Integer conclude(Members members) throws IOException {
            if (!members.activeSite().equals(site)) {
                throw new IOException(
                        "the site switchover has been undone, and site "
                                + members.activeSite()
                                + " is active; see pgwatchdog events");
            }
            return print(
                    "site "
                            + site
                            + " is active"
                            + (members.voters().size() == 1
                                    ? "\nwarning: it has one host, so no standby confirms its commits"
                                    : ""));
        }
    }
}
