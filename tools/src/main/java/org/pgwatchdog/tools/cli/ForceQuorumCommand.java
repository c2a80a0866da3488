package org.pgwatchdog.tools.cli;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.control.ControlClient;
import org.pgwatchdog.daemon.json.JsonOut;
import org.pgwatchdog.daemon.members.MemberReply;
import org.pgwatchdog.daemon.members.MemberRequest;
import org.pgwatchdog.replication.membership.Member;
import org.pgwatchdog.replication.membership.Members;
import org.pgwatchdog.replication.membership.Objection;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `pgwatchdog force-quorum`.
@Command(
        name = "force-quorum",
        description = {
            "Continues on the remaining hosts after the loss of the majority.",
            "Run it on one of the hosts that are kept. The other hosts of its site cease to be members, and other sites follow it when they return. The command shows what would be lost, and is refused while a majority answers. It also examines the servers of all sites first.",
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

    @Option(
            names = "--dry-run",
            description = "Only show what would be lost, and whether the command would be refused.")
    private boolean dryRun;

    @Option(
            names = "--yes",
            description = "Confirm that the other hosts are down; required without a terminal.")
    private boolean yes;

    @Option(names = "--json", description = "Print the result as JSON.")
    private boolean json;

    @Option(
            names = "--override",
            split = ",",
            paramLabel = "REASON",
            description =
                    "Continue although another server answers as a primary (running-primary), no kept server can be the primary (no-database), or another server has more WAL (newer-wal).")
    private List<String> overrides = new ArrayList<>();

    private final Set<Integer> kept = new TreeSet<>();
    private Set<Objection> overridden = Set.of();

    @Override
    public Integer call() throws IOException, BadConfiguration {
        overridden =
                Overrides.parse(
                        this,
                        overrides,
                        Objection.RUNNING_PRIMARY,
                        Objection.NO_DATABASE,
                        Objection.NEWER_WAL);
        for (String host : keep) {
            kept.add(hosts.node(host));
        }
        if (kept.isEmpty()) {
            throw new BadConfiguration("pgwatchdog force-quorum: --keep names no host");
        }
        MemberReply check = check();
        var preview = new Preview(check.consequences(), check.refusal(), "");
        if (!dryRun && !check.refusal().isEmpty()) {
            return print(ControlAnswer.failed(check.refusal()));
        }
        preview.printWarnings(this);
        if (dryRun) {
            return json
                    ? print(document(check, Optional.empty()))
                    : print(ControlAnswer.done(preview.verdict()));
        }
        if (!isConfirmed(check.members())) {
            return print(
                    ControlAnswer.failed(
                            "nothing was changed; make sure that the other hosts are down, and confirm that with --yes"));
        }
        MemberReply result;
        try (var _ =
                new Interruption("the command continues in the daemon; see pgwatchdog status")) {
            result = send(MemberRequest.Kind.FORCE);
        }
        String recovery = result.members().recoveries().getLast();
        if (json) {
            return print(document(check, Optional.of(recovery)));
        }
        String outcome =
                result.consequences().stream()
                        .findFirst()
                        .orElse(
                                "the cluster continues on "
                                        + String.join(
                                                ", ", hostsOf(check.members(), kept::contains)));
        return print(outcome + " (recovery " + recovery + ")");
    }

    private MemberReply send(MemberRequest.Kind kind) throws IOException, BadConfiguration {
        return daemon.members(MemberRequest.of(kind, List.copyOf(kept)).overriding(overridden));
    }

    /// A refusal that no option overrides is a failure even of a dry run, whose JSON then has only the reason.
    private MemberReply check() throws IOException, BadConfiguration {
        try {
            return send(MemberRequest.Kind.CHECK_FORCE);
        } catch (IOException e) {
            if (dryRun && json && !(e instanceof ControlClient.UnreachableException)) {
                int _ =
                        print(
                                new JsonOut()
                                        .put("dryRun", true)
                                        .put("refusal", hosts.label(String.valueOf(e.getMessage())))
                                        .toString());
            }
            throw e;
        }
    }

    private boolean isNear(Members members, int id) {
        return members.areAtOneSite(id, kept.iterator().next());
    }

    private boolean isConfirmed(Members members) {
        List<String> lost =
                hostsOf(
                        members,
                        id ->
                                !kept.contains(id)
                                        && (isNear(members, id)
                                                || !members.is(id, Member.Stage.REMOTE)));
        return yes
                || lost.isEmpty()
                || (Terminal.isThere()
                        && Terminal.confirms(
                                "Have you made sure that these hosts are down: "
                                        + String.join(", ", lost)
                                        + "?"));
    }

    private String document(MemberReply check, Optional<String> recovery) {
        Members members = check.members();
        return new JsonOut()
                .put("dryRun", dryRun)
                .put("kept", hostsOf(members, kept::contains))
                .put("removed", hostsOf(members, id -> isNear(members, id) && !kept.contains(id)))
                .put("consequences", check.consequences())
                .put("recovery", recovery)
                .putOrNull("refusal", hosts.label(check.refusal()))
                .toString();
    }

    private static List<String> hostsOf(Members members, IntPredicate which) {
        return members.all().stream()
                .filter(one -> which.test(one.id()))
                .map(Member::host)
                .toList();
    }
}
