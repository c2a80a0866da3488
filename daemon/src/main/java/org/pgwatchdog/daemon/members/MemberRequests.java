package org.pgwatchdog.daemon.members;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.pgwatchdog.bridge.conf.SynchronousSetting;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.NodeAddress;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.daemon.failover.OrderJson;
import org.pgwatchdog.daemon.peer.RequestChannel;
import org.pgwatchdog.daemon.peer.RequestFailure;
import org.pgwatchdog.daemon.peer.RequestType;
import org.pgwatchdog.daemon.placement.BackendHosts;
import org.pgwatchdog.daemon.status.NoticeLog;
import org.pgwatchdog.replication.member.MemberChanges;
import org.pgwatchdog.replication.membership.Member;
import org.pgwatchdog.replication.membership.Members;
import org.pgwatchdog.replication.membership.MembersText;
import org.pgwatchdog.replication.step.StepFailure;

/// Answers the [MemberRequest]s of operators, other nodes and guests. Thread-safe; blocks, with a limit.
///
/// @param changes empty if the members of this cluster cannot change
public record MemberRequests(LocalMember local, Optional<MemberChanges> changes) {
    static final RequestType<MemberRequest, MemberReply> TYPE =
            new RequestType<>(
                    "members ",
                    MemberRequest.CODEC,
                    MemberReply.CODEC.withPrefix("members "),
                    _ -> "",
                    request ->
                            Duration.ofSeconds(
                                    request.kind() == MemberRequest.Kind.EXCHANGE ? 2 : 9),
                    RequestType.Tls.OPTIONAL);

    private static final Pattern HOST = Pattern.compile("[A-Za-z0-9:][A-Za-z0-9_.:-]{0,252}");

    /// Registers the handlers for other hosts.
    public void register(RequestChannel channel) {
        local.node().peers().register(TYPE, (_, request) -> Optional.of(answer(request, false)));
        channel.answerGuestsBy(this::answerGuest);
    }

    private String answerGuest(String text) {
        try {
            return OrderJson.text(answer(MemberRequest.CODEC.parser().parse(text), true));
        } catch (IOException | IllegalArgumentException _) {
            return "";
        }
    }

    /// A client of the control socket need not have the key, so it cannot introduce a host.
    public MemberReply answerOperator(MemberRequest request) {
        return request.kind() == MemberRequest.Kind.ADD
                        || request.kind() == MemberRequest.Kind.EXCHANGE
                ? MemberReply.failed("this request needs the cluster's key")
                : answer(request, true);
    }

    private WatchdogSettings settings() {
        return local.node().settings().get();
    }

    private MemberReply answer(MemberRequest request, boolean mayForward) {
        if (changes.isEmpty()) {
            return MemberReply.failed(
                    "this command needs a cluster with "
                            + LocalMember.obstacle(settings()).orElse("a bridge")
                            + "; see docs/operate/hosts-by-hand.md");
        }
        try {
            boolean isForLeader =
                    request.kind() == MemberRequest.Kind.ADD
                            || request.kind() == MemberRequest.Kind.REMOVE
                            || beginsSiteSwitchover(request);
            if (isForLeader && mayForward) {
                return local.node().peers().ask(leader(), TYPE, request);
            }
            List<String> consequences = carryOut(request, changes.get());
            return new MemberReply(
                    "",
                    changes.get().exchange(Members.NONE),
                    local.connected(),
                    parameters(),
                    consequences);
        } catch (StepFailure | RequestFailure e) {
            return MemberReply.failed(String.valueOf(e.getMessage()));
        }
    }

    private boolean beginsSiteSwitchover(MemberRequest request) {
        Members members = local.installed();
        return request.kind() == MemberRequest.Kind.SWITCH_SITE
                && members.isStored()
                && members.yieldingSite().isEmpty()
                && !members.activeSite().equals(request.site());
    }

    private NodeId leader() throws StepFailure {
        return local.snapshot()
                .filter(now -> now.quorum().permitsEscalation())
                .flatMap(ClusterSnapshot::leader)
                .orElseThrow(() ->
                        StepFailure.of(
                                "the cluster has no leader with a quorum; see pgwatchdog status"));
    }

    private List<String> carryOut(MemberRequest request, MemberChanges members) throws StepFailure {
        switch (request.kind()) {
            case LIST -> {}
            case EXCHANGE -> exchange(request, members);
            case ADD -> add(request.host(), request.site(), members);
            case SWITCH_SITE -> members.switchTo(request.site());
            case REMOVE -> members.remove(request.nodes().getFirst());
            case FORCE -> members.force(request.nodes());
            case CHECK_FORCE -> {
                return members.checkForce(request.nodes());
            }
        }
        return List.of();
    }

    private void exchange(MemberRequest request, MemberChanges members) {
        Members theirs =
                request.members().isEmpty() ? Members.NONE : MembersText.parse(request.members());
        Members own = members.exchange(theirs);
        int sender = request.nodes().getFirst();
        boolean wasForcedOut =
                own.supersedes(theirs)
                        && !own.voters().contains(sender)
                        && !own.recoveries().equals(theirs.recoveries());
        if (wasForcedOut && request.hasWritten()) {
            local.node()
                    .notices()
                    .raise(
                            NoticeLog.FORMER_MEMBER_WROTE,
                            "the hosts that were declared lost have had a writable primary after the quorum was forced, as the former member "
                                    + sender
                                    + " reports."
                                    + " It is now fenced, and its data is kept. Save any commits that you need from it before you add the host again");
        }
    }

    private void add(String host, String site, MemberChanges members) throws StepFailure {
        WatchdogSettings settings = settings();
        NodeAddress own = settings.cluster().localAddress();
        if (!HOST.matcher(host).matches() || BackendHosts.addressesOf(host).isEmpty()) {
            throw StepFailure.of(
                    own.host()
                            + " could not resolve the name of the new host; make it known to all hosts, or give its address with --node-id");
        }
        if (settings.cluster().nodes().stream()
                .anyMatch(one ->
                        one.wdPort() != own.wdPort() || one.pgpoolPort() != own.pgpoolPort())) {
            throw StepFailure.of(
                    "a host can be added only if all nodes have the same wd_port and pgpool_port");
        }
        Member _ =
                members.add(
                        host,
                        settings.bridge().backends().get(local.id()).port(),
                        id -> "backend" + id,
                        site);
    }

    private Map<String, String> parameters() {
        WatchdogSettings settings = settings();
        NodeAddress own = settings.cluster().localAddress();
        return Map.of(
                "wd_port",
                Integer.toString(own.wdPort()),
                "pgpool_port",
                Integer.toString(own.pgpoolPort()),
                "heartbeat_port",
                Integer.toString(settings.heartbeat().port()),
                SynchronousSetting.COUNT,
                local.keepsConfirmations() ? Integer.toString(settings.synchronousCount()) : "");
    }
}
