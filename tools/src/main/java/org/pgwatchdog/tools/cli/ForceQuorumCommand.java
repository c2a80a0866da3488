package org.pgwatchdog.tools.cli;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.json.JsonOut;
import org.pgwatchdog.daemon.members.MemberReply;
import org.pgwatchdog.daemon.members.MemberRequest;
import org.pgwatchdog.replication.membership.Member;
import org.pgwatchdog.replication.membership.Members;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `pgwatchdog force-quorum`.
@Command(
        name = "force-quorum",
        description = {
            "Continues on the remaining hosts after the loss of the majority.",
            "Run it on one of the hosts that are kept. The other hosts of its site cease to be members, and other sites follow it when they return. The command shows what would be lost, and is refused while a majority answers.",
            "WARNING: First make sure that the other hosts are down. If they are only cut off, both groups accept writes (docs/failover/failures.md)."
        },
        footer = {
            "  pgwatchdog force-quorum --keep pg1 --dry-run",
            "  pgwatchdog force-quorum --keep pg1,pg2"
        })
final class ForceQuorumCommand extends DaemonCommand {
    @Option(
            names = "--keep",
            required = true,
            split = ",",
            paramLabel = "HOST",
            description = "The hosts that remain, including this one.")
    private List<String> keep = new ArrayList<>();

    @Option(names = "--dry-run", description = "Only show what would be lost.")
    private boolean dryRun;

    @Option(
            names = "--yes",
            description = "Confirm that the other hosts are down; required without a terminal.")
    private boolean yes;

    @Option(names = "--json", description = "Print the result as JSON.")
    private boolean json;

    @Override
    public Integer call() throws IOException, BadConfiguration {
        Set<Integer> kept = new TreeSet<>();
        for (String host : keep) {
            kept.add(hosts.node(host));
        }
        if (kept.isEmpty()) {
            throw new BadConfiguration("pgwatchdog force-quorum: --keep names no host");
        }
        MemberReply check =
                daemon.members(MemberRequest.of(MemberRequest.Kind.CHECK_FORCE, List.copyOf(kept)));
        Members members = check.members();
        String site = members.siteOf(kept.iterator().next());
        IntPredicate isNear = id -> members.siteOf(id).equals(site);
        List<String> lost =
                hostsOf(
                        members,
                        id ->
                                !kept.contains(id)
                                        && (isNear.test(id)
                                                || !members.is(id, Member.Stage.REMOTE)));
        List<String> remaining = hostsOf(check.members(), kept::contains);
        check.consequences().forEach(line -> printProgress("warning: " + line));
        Optional<String> recovery = Optional.empty();
        if (!dryRun) {
            if (!yes
                    && !lost.isEmpty()
                    && !(Terminal.isThere()
                            && Terminal.confirms(
                                    "Have you made sure that these hosts are down: "
                                            + String.join(", ", lost)
                                            + "?"))) {
                return print(
                        ControlAnswer.failed(
                                "nothing was changed; make sure that the other hosts are down, and confirm that with --yes"));
            }
            recovery =
                    Optional.of(
                            daemon.members(
                                            MemberRequest.of(
                                                    MemberRequest.Kind.FORCE, List.copyOf(kept)))
                                    .members()
                                    .recoveries()
                                    .getLast());
        }
        if (json) {
            return print(
                    new JsonOut()
                            .put("dryRun", dryRun)
                            .put("kept", remaining)
                            .put("removed", hostsOf(members, isNear.and(id -> !kept.contains(id))))
                            .put("consequences", check.consequences())
                            .put("recovery", recovery)
                            .toString());
        }
        return print(
                recovery.map(id ->
                                "the cluster continues on "
                                        + String.join(", ", remaining)
                                        + " (recovery "
                                        + id
                                        + ")")
                        .orElse("dry run: nothing was changed"));
    }

    private static List<String> hostsOf(Members members, IntPredicate which) {
        return members.all().stream()
                .filter(one -> which.test(one.id()))
                .map(Member::host)
                .toList();
    }
}
