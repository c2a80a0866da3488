package org.pgwatchdog.daemon.members;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.pgwatchdog.bridge.conf.SynchronousSetting;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.NodeAddress;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.daemon.failover.OrderJson;
import org.pgwatchdog.daemon.parameters.NodeParameters;
import org.pgwatchdog.daemon.peer.RequestChannel;
import org.pgwatchdog.daemon.peer.RequestFailure;
import org.pgwatchdog.daemon.peer.RequestType;
import org.pgwatchdog.daemon.placement.BackendHosts;
import org.pgwatchdog.daemon.status.NoticeLog;
import org.pgwatchdog.replication.member.MemberChanges;
import org.pgwatchdog.replication.membership.Member;
import org.pgwatchdog.replication.membership.Members;
import org.pgwatchdog.replication.membership.MembersText;
import org.pgwatchdog.replication.membership.Objection;
import org.pgwatchdog.replication.membership.Outlook;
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
        local.node().peers().register(TYPE, (_, request) -> Optional.of(answer(request, true)));
        channel.answerGuestsBy(this::answerGuest);
    }

    private String answerGuest(String text) {
        try {
            return OrderJson.text(answer(MemberRequest.CODEC.parser().parse(text), false));
        } catch (IOException | IllegalArgumentException _) {
            return "";
        }
    }

    /// A client of the control socket need not have the key, so it cannot introduce a host.
    public MemberReply answerOperator(MemberRequest request) {
        return request.kind() == MemberRequest.Kind.ADD
                        || request.kind() == MemberRequest.Kind.EXCHANGE
                ? MemberReply.failed("this request needs the cluster's key")
                : answer(request, false);
    }

    private WatchdogSettings settings() {
        return local.node().settings().get();
    }

    private MemberReply answer(MemberRequest request, boolean isFromPeer) {
        try {
            MemberChanges members =
                    changes.orElseThrow(() ->
                            StepFailure.of(
                                    "this command needs a cluster with "
                                            + LocalMember.obstacle(settings()).orElse("a bridge")
                                            + "; see docs/operate/hosts-by-hand.md"));
            if (isForLeader(request) && !isFromPeer) {
                return local.node().peers().ask(leader(), TYPE, request);
            }
            Outlook outlook = carryOut(request, members, isFromPeer);
            return new MemberReply(
                    "",
                    members.exchange(Members.NONE),
                    local.connected(),
                    parameters(request),
                    outlook.consequences(),
                    outlook.refusal());
        } catch (StepFailure e) {
            String reason = String.valueOf(e.getMessage());
            return request.kind().isCheck()
                    ? MemberReply.wouldRefuse(reason)
                    : MemberReply.failed(reason);
        } catch (RequestFailure e) {
            return MemberReply.failed(String.valueOf(e.getMessage()));
        }
    }

    private boolean isForLeader(MemberRequest request) {
        Members members = local.installed();
        return switch (request.kind()) {
            case ADD, REMOVE, CHECK_REMOVE, CANCEL_REMOVAL -> true;
            case SWITCH_SITE, CHECK_SWITCH_SITE ->
                    members.isStored()
                            && members.yieldingSite().isEmpty()
                            && !members.activeSite().equals(request.site());
            case LIST, EXCHANGE, CHECK_FORCE, FORCE, START_SITE, CHECK_START_SITE -> false;
        };
    }

    private NodeId leader() throws StepFailure {
        return local.snapshot()
                .filter(now -> now.quorum().permitsEscalation())
                .flatMap(ClusterSnapshot::leader)
                .orElseThrow(() ->
                        StepFailure.of(
                                "the cluster has no leader with a quorum; see pgwatchdog status"));
    }

    private Outlook carryOut(MemberRequest request, MemberChanges members, boolean isFromPeer)
            throws StepFailure {
        Set<Objection> overridden = Objection.named(request.overridden());
        List<String> consequences = List.of();
        switch (request.kind()) {
            case LIST -> {}
            case EXCHANGE -> exchange(request, members, isFromPeer);
            case ADD -> add(request.host(), request.site(), members);
            case SWITCH_SITE -> members.switchTo(request.site(), overridden);
            case CHECK_SWITCH_SITE ->
                    consequences = members.checkSwitchTo(request.site(), overridden);
            case START_SITE -> members.startSite(request.site());
            case CHECK_START_SITE -> consequences = members.checkStartSite(request.site());
            case REMOVE -> members.remove(request.nodes().getFirst());
            case CHECK_REMOVE -> consequences = members.checkRemove(request.nodes().getFirst());
            case CANCEL_REMOVAL -> members.cancelRemoval(request.nodes().getFirst());
            case FORCE ->
                    consequences =
                            Stream.of(members.force(request.nodes(), overridden))
                                    .filter(text -> !text.isEmpty())
                                    .toList();
            case CHECK_FORCE -> {
                return members.checkForce(request.nodes(), overridden);
            }
        }
        return Outlook.of(consequences);
    }

    private void exchange(MemberRequest request, MemberChanges members, boolean isFromPeer) {
        Members theirs =
                request.members().isEmpty() ? Members.NONE : MembersText.parse(request.members());
        var others = new OtherClusters(members.exchange(Members.NONE), local.id());
        Members own =
                members.exchange(!isFromPeer && others.mayHaveSent(theirs) ? Members.NONE : theirs);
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

    private Map<String, String> parameters(MemberRequest request) {
        WatchdogSettings settings = settings();
        NodeAddress own = settings.cluster().localAddress();
        return Map.of(
                MemberReply.CLUSTER_WIDE,
                request.kind() == MemberRequest.Kind.LIST
                        ? OrderJson.text(NodeParameters.of(settings).withoutConfidential())
                        : "",
                MemberReply.SYSTEM_ID,
                local.systemId(),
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
