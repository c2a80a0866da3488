package org.pgwatchdog.simulator.replication;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import org.pgwatchdog.bridge.engine.BridgeEvent;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.NodeSnapshot;
import org.pgwatchdog.replication.RecordMember;
import org.pgwatchdog.replication.member.Acceptors;
import org.pgwatchdog.replication.member.MemberNode;
import org.pgwatchdog.replication.membership.Member;
import org.pgwatchdog.replication.membership.Members;
import org.pgwatchdog.simulator.CoreCluster;

/// The disk, the core and the network of one daemon, for a change of the members. Times are milliseconds.
record SimMemberNode(SimDaemon daemon) implements MemberNode {
    private static final long ANSWER_MAX = 2000;

    /// Gives the core the stored members, and keeps it from leading until the other hosts have been asked.
    void start(CoreCluster.Node core) {
        core.offer(eventFor(installed()));
        core.offer(new Event.OutsideReported(false, "the other hosts have not been asked yet"));
        daemon.process.start(
                "members-consult",
                () -> {
                    tellBridge(installed());
                    daemon.replication.members().orElseThrow().consult();
                    core.offer(
                            new Event.OutsideReported(
                                    !awaitsOtherSite(), "the other hosts have been asked"));
                });
    }

    private void tellBridge(Members members) {
        if (members.isStored()) {
            daemon.world
                    .cluster
                    .nodeOf(daemon)
                    .bridge
                    .offer(
                            new BridgeEvent.MembersChanged(
                                    members.ids(one -> !one.is(Member.Stage.REMOTE)),
                                    members.nextId()));
        }
    }

    private CoreCluster.Node core() {
        return daemon.world.cluster.nodeOf(daemon).core;
    }

    private Event eventFor(Members members) {
        return new Event.MembersChanged(
                members.generation(),
                members.ids(_ -> true).stream().map(daemon.world.cluster.cores::addressOf).toList(),
                members.voters().stream().map(NodeId::of).toList(),
                members.formerVoters().stream().map(NodeId::of).toList());
    }

    @Override
    public int id() {
        return daemon.host.id;
    }

    @Override
    public Members installed() {
        return daemon.host.members;
    }

    @Override
    public void install(Members members) {
        daemon.spend(1, 20);
        daemon.log(
                "installs generation "
                        + members.generation()
                        + ": "
                        + members.all().stream().map(one -> one.id() + " " + one.stage()).toList());
        if (members.has(id()) || !daemon.world.ledger.isSplit()) {
            daemon.world.checker.installed(members);
        }
        daemon.world.ledger.installed(daemon.host, members);
        daemon.host.members = members;
        core().offer(eventFor(members));
        tellBridge(members);
        daemon.world.faults.failoverUnderWay();
        if (!members.has(id())) {
            leave();
        }
    }

    /// Does what `MemberInstaller` does on a host that is no longer a member.
    private void leave() {
        SimPostgres server = daemon.world.databases.get(id());
        if (server.isPrimary()) {
            server.crash();
            server.markStandby();
        }
        daemon.after(
                100,
                () -> {
                    daemon.host.killDaemon();
                    server.stop();
                });
    }

    @Override
    public Members membersOf(Member host) throws IOException {
        return exchange(host, Members.NONE);
    }

    @Override
    public Members exchange(Member host, Members own) throws IOException {
        SimHost target = daemon.world.hosts.get(host.id());
        var network = new SimNodeCluster(daemon);
        var reply = new CompletableFuture<Members>();
        target.daemon.ifPresent(peer ->
                network.transmit(
                        target,
                        reply,
                        () ->
                                peer.process.start(
                                        "members-request",
                                        () -> {
                                            Members answer =
                                                    peer.replication
                                                            .members()
                                                            .orElseThrow()
                                                            .exchange(own);
                                            network.transmit(
                                                    target, reply, () -> reply.complete(answer));
                                        })));
        return daemon.blockFor(reply.handle((answer, _) -> Optional.ofNullable(answer)), ANSWER_MAX)
                .flatMap(answer -> answer)
                .orElseThrow(() -> new IOException("no answer"));
    }

    @Override
    public boolean isConnected(int node) {
        return core().state().node(node).filter(NodeSnapshot::reachable).isPresent();
    }

    @Override
    public SortedMap<Integer, RecordMember> acceptors() {
        SortedMap<Integer, RecordMember> all =
                Acceptors.configured(new SimNodeCluster(daemon).recordMembers()).byId();
        all.keySet().removeIf(id -> !daemon.host.knowsOf(id));
        return all;
    }

    /// No simulated cluster with a witness store changes its members.
    @Override
    public boolean isOtherNodeLeadingByWitness() {
        return false;
    }

    @Override
    public void retireWitness() {}

    @Override
    public boolean leadsIn(long generation) {
        ClusterSnapshot now = core().snapshot();
        return now.leaseRemaining().isPresent()
                && now.term() > 0
                && Event.MembersChanged.generationOf(now.term()) == generation;
    }

    @Override
    public boolean keepsConfirmations() {
        return daemon.world.plan.limits().confirmations()
                != Members.usualConfirmations(daemon.world.founders);
    }

    @Override
    public long latestGenerationOfTerms() {
        return Event.MembersChanged.generationOf(core().highestTerm());
    }

    @Override
    public boolean hasVirtualIp(int node) {
        return true;
    }

    @Override
    public boolean awaitsOtherSite() {
        return daemon.host.awaitsOtherSite;
    }

    @Override
    public void confirmSite() {
        if (daemon.host.awaitsOtherSite) {
            daemon.host.awaitsOtherSite = false;
            core().offer(new Event.OutsideReported(true, "the active site is known"));
        }
    }

    @Override
    public Duration expiry() {
        return Duration.ofSeconds(8);
    }

    @Override
    public Duration remainingPromise() {
        return core().remainingPromise();
    }

    @Override
    public boolean isPaused() {
        return core().snapshot().paused();
    }
}
