package org.pgwatchdog.daemon;

import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.bridge.ipc.IpcServer;
import org.pgwatchdog.command.DiskReserve;
import org.pgwatchdog.core.Watchdog;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.message.IpcReply;
import org.pgwatchdog.core.message.PeerAside;
import org.pgwatchdog.core.message.PeerMessage;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.VoterMemory;
import org.pgwatchdog.daemon.ending.LeaderEligibility;
import org.pgwatchdog.daemon.loop.Core;
import org.pgwatchdog.daemon.loop.CoreLoop;
import org.pgwatchdog.daemon.loop.Driver;
import org.pgwatchdog.daemon.loop.FlightOrigin;
import org.pgwatchdog.daemon.loop.FlightRecorder;
import org.pgwatchdog.daemon.peer.KnownPeers;
import org.pgwatchdog.daemon.peer.PacketMetadata;
import org.pgwatchdog.daemon.peer.PeerMesh;
import org.pgwatchdog.daemon.peer.PeerSecurity;
import org.pgwatchdog.daemon.peer.RequestChannel;
import org.pgwatchdog.daemon.reach.PeerPoolReports;
import org.pgwatchdog.daemon.reach.PeerVipReports;
import org.pgwatchdog.daemon.status.HybridClock;
import org.pgwatchdog.daemon.votes.VoteStore;
import org.pgwatchdog.daemon.witness.WitnessDriver;
import org.pgwatchdog.lifecheck.HeartbeatDialect;
import org.pgwatchdog.lifecheck.Lifecheck;
import org.pgwatchdog.wire.auth.PeerAuthentication;
import org.pgwatchdog.wire.heartbeat.HeartbeatLayout;
import org.pgwatchdog.wire.ipc.IpcAuthentication;
import org.pgwatchdog.wire.peer.PeerMessageCodec;

/// The generation of 3.5 and later: links to the peers that stay up, the IPC socket for pgpool's own
/// tools, votes that outlive the process, and [org.pgwatchdog.core.Watchdog].
final class ModernStack implements ProtocolStack {
    private final PeerAuthentication authentication;
    private final VoteStore votes;
    private final AtomicLong highestTerm = new AtomicLong();
    private volatile MonotonicTime promisedUntil = MonotonicTime.ZERO;
    private final Optional<WitnessDriver> witness;
    private final KnownPeers knownPeers;
    private final PeerSecurity security;
    private final PeerMesh mesh;
    private final IpcServer ipc;
    private final Lifecheck lifecheck;
    private final CoreLoop<Event, Effect> loop;
    private final LeaderEligibility eligibility =
            new LeaderEligibility(event -> loop().offer(event));

    ModernStack(WatchdogSettings settings, StackParts parts) {
        this.authentication = settings.auth().authentication();
        SecureRandom random = new SecureRandom();
        new DiskReserve(settings.control().stateDirectory()).fill();
        this.votes =
                new VoteStore(
                        VoteStore.fileIn(
                                settings.control().stateDirectory(),
                                settings.cluster().localAddress().wdPort()),
                        this::offer);
        this.witness =
                settings.cluster().membership().witnessStore()
                        ? Optional.of(WitnessDriver.of(settings, this::offer))
                        : Optional.empty();
        VoterMemory memory = votes.remember();
        FlightOrigin.Modern origin = FlightOrigin.Modern.fresh(settings.cluster(), random, memory);
        this.knownPeers =
                KnownPeers.read(
                        settings.control().stateDirectory(),
                        settings.cluster().localAddress().wdPort());
        this.security =
                new PeerSecurity(
                        authentication,
                        settings.cluster().localId(),
                        settings.peerTls(),
                        knownPeers,
                        parts.watchers().log()::tell);
        this.mesh =
                new PeerMesh(
                        parts.peerLoop(),
                        settings.cluster(),
                        new PeerMessageCodec(authentication),
                        security,
                        callbacks(parts));
        if (memory instanceof VoterMemory.Remembered(var stored)) {
            stored.promisedTo().ifPresent(mesh::inheritPromise);
            highestTerm.set(stored.term());
        }
        this.ipc =
                new IpcServer(
                        settings.ipc().socket(),
                        new IpcAuthentication(authentication, random.nextInt()),
                        this::offerOfClient);
        this.lifecheck =
                parts.lifecheck(
                        settings,
                        HeartbeatDialect.modern(authentication, HeartbeatLayout.HOST_254),
                        this::offer);
        Watchdog watchdog = origin.newCore();
        Core<Event, Effect> core = Core.of(watchdog).afterEachStep(() -> publish(watchdog));
        EffectRouter router =
                new EffectRouter(
                        parts.drivers(),
                        lifecheck::pauseForRecovery,
                        Optional.of(
                                new EffectRouter.ModernDrivers(
                                        mesh,
                                        lifecheck::heardOnLink,
                                        lifecheck::forget,
                                        votes::persist,
                                        ipc::reply,
                                        witness.map(Driver.Witness.class::cast))),
                        parts.watchers(),
                        core.snapshot());
        this.loop =
                new CoreLoop<>(
                        core, parts.clock(), new FlightRecorder<>(origin), router, parts.onFault());
    }

    private PeerMesh.Callbacks callbacks(StackParts parts) {
        return new PeerMesh.Callbacks(
                this::offer,
                parts.onFault(),
                new OwnMetadata(parts.nodeHistory().clock(), parts.peerReports(), parts.pools()),
                parts.nodeHistory().takeoverReport());
    }

    @Override
    public void listen(WatchdogSettings settings) throws IOException {
        excludeDuplicates();
        lifecheck.explainRejectedHeartbeats(security.mismatch()::explains);
        // Peers first, since a native connects back before anything else (protocol v4, 3.7).
        mesh.listen(NodeListeners.addressOf(settings.peers()));
        ipc.start();
    }

    /// The heartbeats of a clone would hide the failure of its original. The clone itself must not lead, which it could do with
    /// a witness store or with half of the votes.
    private void excludeDuplicates() {
        lifecheck.ignoreHeartbeats(mesh.duplicates()::isDuplicate);
        mesh.onRefusedAsDuplicate(refused ->
                eligibility.set(
                        refused,
                        refused
                                ? "another host runs as this node"
                                : "a peer has accepted this host"));
    }

    @Override
    public List<String> duplicatesOf(NodeId node) {
        return mesh.duplicates().recent(node);
    }

    @Override
    public void start(Duration vipStays) {
        loop.start(vipStays.isZero() ? new Event.Started() : new Event.Resumed(vipStays));
    }

    @Override
    public boolean offer(Event event) {
        return event instanceof Event.OutsideReported
                ? eligibility.offer(event)
                : loop.offer(event);
    }

    @Override
    public void restoreSocket() throws IOException {
        ipc.restore();
    }

    private void offerOfClient(Event event) {
        if (!offer(event) && event instanceof Event.IpcRequested(long client, _)) {
            ipc.reply(client, new IpcReply.InTransition());
        }
    }

    @Override
    public CoreLoop<Event, Effect> loop() {
        return loop;
    }

    @Override
    public CompletableFuture<byte[]> ask(NodeId peer, byte[] question) {
        return mesh.ask(peer, question);
    }

    @Override
    public RequestChannel requestChannel() {
        return mesh;
    }

    private void publish(Watchdog watchdog) {
        highestTerm.set(watchdog.highestTerm());
        promisedUntil = watchdog.promisedUntil();
        lifecheck.setFailoverRunning(watchdog.isFailoverRunning());
    }

    @Override
    public long highestTerm() {
        return highestTerm.get();
    }

    @Override
    public MonotonicTime promisedUntil() {
        return promisedUntil;
    }

    @Override
    public void excludeEarlierReleases() throws IOException {
        votes.hideFromEarlierReleases();
    }

    @Override
    public void changeMembers(WatchdogSettings next, Event.MembersChanged members) {
        mesh.reconfigure(next.cluster(), new PeerMessageCodec(authentication));
        offer(members);
    }

    @Override
    public void use(WatchdogSettings next) {
        authentication.use(next.auth().key(), next.auth().accepted());
        security.use(next.peerTls());
        mesh.reconfigure(next.cluster(), new PeerMessageCodec(authentication));
        offer(new Event.ConfigReloaded(next.cluster()));
    }

    @Override
    public Lifecheck lifecheck() {
        return lifecheck;
    }

    @Override
    public void close() {
        CloseAll.run(
                mesh::close,
                knownPeers::close,
                ipc::close,
                votes::close,
                () -> witness.ifPresent(it -> it.close()));
    }

    /// The additional fields of packets between pgwatchdog nodes: send times, whether the sender reaches the virtual IP,
    /// and whether its pgpool runs.
    private record OwnMetadata(HybridClock clock, PeerVipReports peerReports, PeerPoolReports pools)
            implements PacketMetadata {
        @Override
        public PeerAside next() {
            return new PeerAside(Optional.of(clock.next()), peerReports.said());
        }

        /// Only node information is used for the virtual IP's state. A standby answers each beacon with one, so the state
        /// is always recent.
        @Override
        public void heard(NodeId peer, PeerMessage message, PeerAside aside) {
            aside.stamp().ifPresent(clock::heard);

            if (message instanceof PeerMessage.NodeInformation) {
                peerReports.heard(peer, aside.vip());
            }
        }

        @Override
        public Optional<Boolean> pgpoolUp() {
            return pools.said();
        }

        @Override
        public void heardOfPgpool(NodeId peer, Optional<Boolean> up) {
            pools.heard(peer, up);
        }
    }
}
