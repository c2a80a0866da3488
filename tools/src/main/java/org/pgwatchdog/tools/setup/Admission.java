package org.pgwatchdog.tools.setup;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.pgwatchdog.bridge.conf.SynchronousSetting;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.bridge.conf.WitnessSettings;
import org.pgwatchdog.daemon.members.MemberLines;
import org.pgwatchdog.daemon.members.MemberReply;
import org.pgwatchdog.daemon.members.MembersFile;
import org.pgwatchdog.daemon.votes.VoteStore;
import org.pgwatchdog.daemon.votes.VoteText;
import org.pgwatchdog.replication.membership.Member;
import org.pgwatchdog.replication.membership.Members;

/// The place that a cluster with stored members has given to this host.
///
/// @param parameters see [MemberReply#parameters]
record Admission(Members members, Member own, Map<String, String> parameters) {
    /// The hosts by node number. A number without a member has an empty name.
    List<String> nodes() {
        return IntStream.rangeClosed(0, members.all().getLast().id())
                .mapToObj(id -> members.find(id).map(Member::host).orElse(""))
                .toList();
    }

    /// Writes the nodes, and returns [#nodes].
    List<String> addTo(OwnFile file) {
        file.require(
                MemberLines.STORED,
                "on",
                "the cluster stores its members, and keeps these lists current");
        for (Member member : members.all()) {
            file.require("hostname" + member.id(), member.host(), "node " + member.id());
            file.require("heartbeat_hostname" + member.id(), member.host(), "");
            Stream.of("wd_port", "pgpool_port", "heartbeat_port")
                    .forEach(name -> file.require(name + member.id(), number(name), ""));
        }
        return nodes();
    }

    private String number(String name) {
        return parameters.getOrDefault(name, "").replaceAll("[^0-9]", "");
    }

    /// Corrects the parameters from the primary's data directory, which may be from before this change.
    InheritedParameters correct(InheritedParameters inherited) {

        Set<String> written = new TreeSet<>(inherited.written());
        written.removeIf(key -> MemberLines.isOfOtherHost(key, members::has));
        if (number(SynchronousSetting.COUNT).isEmpty()) {
            written.remove(SynchronousSetting.COUNT);
        }
        written.remove(WitnessSettings.KEY);
        return new InheritedParameters(inherited.values(), written, inherited.shared());
    }

    /// Whether a server with this system identifier may be that of a host which was declared lost. It can have commits that exist
    /// nowhere else, so it must not be rewound.
    boolean mayHaveLostCommits(String systemId) {
        return !members.recoveries().isEmpty()
                && systemId.equals(parameters.get(MemberReply.SYSTEM_ID));
    }

    /// Whether a server with this system identifier is known to be no copy of the cluster's database.
    boolean isOtherDatabase(String systemId) {
        String own = parameters.getOrDefault(MemberReply.SYSTEM_ID, "");
        return !own.isEmpty() && !own.equals(systemId);
    }

    /// The host of a voter other than this one.
    String otherHost() {
        return members.find(members.voters().getFirst()).orElseThrow().host();
    }

    /// The warning about a host at an inactive site to which no address would lead the clients.
    Optional<String> lackOfAddress(WatchdogSettings settings) {
        boolean lacks =
                own.is(Member.Stage.REMOTE)
                        && settings.vip().delegateIp().isEmpty()
                        && settings.vip().methods().stream()
                                .noneMatch(WatchdogSettings.VipMethod::isAws);
        return Optional.of(
                        "site "
                                + own.site()
                                + " has no virtual IP, so clients must connect to its hosts after a site switchover. To give it one, repeat this command with --vip ADDRESS")
                .filter(_ -> lacks);
    }

    /// The lines for pgpool.conf in which the members can differ from those of a new cluster.
    void addBackends(Map<String, String> forPool) {
        for (Member member : members.all()) {
            forPool.put("backend_application_name" + member.id(), member.name());
            forPool.put("backend_port" + member.id(), Integer.toString(member.port()));
        }
    }

    /// The votes and the members, in this order. A new node number has made no promise. Without its file, the node would not vote for up to a minute
    /// while a member is down, although the majority may need that vote as soon as the server has caught up.
    List<FileChange> files(WatchdogSettings settings, FileChange.Access access) {
        Path votes =
                VoteStore.memberFileIn(
                        settings.control().stateDirectory(),
                        settings.cluster().localAddress().wdPort());
        return List.of(
                FileChange.of(votes, VoteText.ofNewNode(), access),
                FileChange.of(
                        MembersFile.of(settings).path(), MembersFile.textOf(members), access));
    }
}
