package org.pgwatchdog.tools.cli;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.command.time.Waits;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.members.MemberReply;
import org.pgwatchdog.daemon.members.MemberRequest;
import org.pgwatchdog.replication.membership.Members;
import org.pgwatchdog.replication.membership.Objection;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `pgwatchdog site`.
@Command(
        name = "site",
        description = {
            "Moves the cluster to another site, or starts a site that waits for the other one.",
            "To add a host at another site, run pgwatchdog setup --join --via HOST --site NAME on it (docs/failover/sites.md)."
        },
        subcommands = {SiteCommand.Switchover.class, SiteCommand.Start.class},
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

        @Option(
                names = "--override",
                paramLabel = "unfit-site",
                description = "Switch over even if the site could not serve the applications.")
        private List<String> overrides = new ArrayList<>();

        @Override
        public Integer call() throws IOException, BadConfiguration {
            Set<Objection> overridden = Overrides.parse(this, overrides, Objection.UNFIT_SITE);
            Members members = daemon.members(MemberRequest.list()).members();
            // Only a majority knows for certain how a site switchover in progress can end.
            Preview preview =
                    members.yieldingSite().isPresent() && !warning.isDryRun()
                            ? Preview.ACCEPTED
                            : Preview.of(
                                    daemon,
                                    MemberRequest.ofSite(MemberRequest.Kind.CHECK_SWITCH_SITE, site)
                                            .overriding(overridden));
            boolean isRisky = !preview.consequences().isEmpty();
            boolean starts = isRisky && site.equals(members.activeSite());
            if (starts) {
                printProgress(
                        "warning: this is no site switchover; for this purpose, use: pgwatchdog site start "
                                + site);
            }
            OptionalInt end =
                    warning.showChange(
                            this,
                            preview,
                            known ->
                                    members.sites().contains(site)
                                            && !members.siteOf(known.primary()).equals(site),
                            starts ? Start.QUESTION : isRisky ? "Switch over anyway?" : "",
                            confirmed);
            if (end.isPresent()) {
                return end.getAsInt();
            }
            try (var _ = new Interruption(Interruption.CONTINUES)) {
                return switchOver(overridden);
            }
        }

        private int switchOver(Set<Objection> overridden) throws IOException, BadConfiguration {
            long begun =
                    daemon.members(
                                    MemberRequest.ofSite(MemberRequest.Kind.SWITCH_SITE, site)
                                            .overriding(overridden))
                            .members()
                            .generation();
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

    /// `pgwatchdog site start`.
    @Command(
            name = "start",
            description = {
                "Lets the active site elect a leader although it has not reached the other site since its hosts have booted.",
                "It also ends the wait for missing members after a host has brought an election term of a forced quorum.",
                "Run it on one host of the active site.",
                "WARNING: First make sure that the quorum has not been forced at the other site. Otherwise, both sites accept writes (docs/failover/sites.md)."
            },
            footer = "  pgwatchdog site start main")
    static final class Start extends DaemonCommand {
        static final String QUESTION =
                "Have you made sure that the other site has not been activated?";

        @Parameters(paramLabel = "NAME", description = "The site of this host.")
        private String site = "";

        @Option(names = "--dry-run", description = "Only show what would happen.")
        private boolean dryRun;

        @Option(
                names = "--yes",
                description =
                        "Confirm that the other site has not been activated; required without a terminal.")
        private boolean confirmed;

        @Override
        public Integer call() throws IOException, BadConfiguration {
            MemberReply check =
                    daemon.members(MemberRequest.ofSite(MemberRequest.Kind.CHECK_START_SITE, site));
            var preview = new Preview(check.consequences(), check.refusal(), "");
            preview.printWarnings(this);
            if (dryRun) {
                return print(ControlAnswer.done(preview.verdict()));
            }
            if (!check.refusal().isEmpty()) {
                return print(ControlAnswer.failed(check.refusal()));
            }
            if (check.consequences().isEmpty()) {
                return print(
                        "nothing was changed, because this host does not wait for another site");
            }
            if (!confirmed && !(Terminal.isThere() && Terminal.confirms(QUESTION))) {
                return print(
                        ControlAnswer.failed(
                                "nothing was changed; make sure that the other site has not been activated, and confirm that with --yes"));
            }
            MemberReply _ =
                    daemon.members(MemberRequest.ofSite(MemberRequest.Kind.START_SITE, site));
            return print("site " + site + " no longer waits for the other site");
        }
    }
}
