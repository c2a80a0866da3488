package org.pgwatchdog.daemon;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.pgwatchdog.bridge.conf.BridgeSettings;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.core.effect.NoticeLevel;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.legacy.LegacyConfig;
import org.pgwatchdog.core.legacy.LegacyEffect;
import org.pgwatchdog.core.legacy.LegacyEvent;
import org.pgwatchdog.core.legacy.LegacyWatchdog;
import org.pgwatchdog.core.legacy.message.MemberIdentity;
import org.pgwatchdog.core.message.FailoverRequest;
import org.pgwatchdog.core.message.FailoverResult;
import org.pgwatchdog.core.model.BackendStatuses;
import org.pgwatchdog.core.model.DatabaseEventId;
import org.pgwatchdog.core.model.Durations;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.WatchdogConfig;
import org.pgwatchdog.daemon.legacy.LegacyHeartbeats;
import org.pgwatchdog.daemon.legacy.LegacyPeers;
import org.pgwatchdog.daemon.legacy.LegacySendTimes;
import org.pgwatchdog.daemon.legacy.LegacySnapshotMapper;
import org.pgwatchdog.daemon.legacy.NodeNumbering;
import org.pgwatchdog.daemon.loop.Core;
import org.pgwatchdog.daemon.loop.CoreLoop;
import org.pgwatchdog.daemon.loop.FlightOrigin;
import org.pgwatchdog.daemon.loop.FlightRecorder;
import org.pgwatchdog.daemon.peer.ProtocolMismatch;
import org.pgwatchdog.daemon.status.NoticeLog;
import org.pgwatchdog.daemon.wiring.StartupFailure;
import org.pgwatchdog.lifecheck.Lifecheck;
import org.pgwatchdog.lifecheck.TrustedServerSettings;
import org.pgwatchdog.lifecheck.probe.PingProbe;
import org.pgwatchdog.wire.auth.PeerAuthentication;
import org.pgwatchdog.wire.legacy.LegacyGeneration;
import org.pgwatchdog.wire.legacy.LegacyPacketCodec;

/// The protocol of Pgpool-II 3.3 and 3.4 (`watchdog_protocol = '3'`): one request and one answer per connection,
/// heartbeats that carry a status, and [LegacyWatchdog] as the core.
final class LegacyStack implements ProtocolStack {
    /// Time limit for checking whether a host answers at the virtual IP.
    private static final Duration VIP_PROBE_TIMEOUT = Duration.ofMillis(1_500);

    private final LegacyPeers peers;
    private final Lifecheck lifecheck;
    private final LegacyPool pool;
    private final StackParts parts;
    private final PeerAuthentication authentication;
    private final CoreLoop<LegacyEvent, LegacyEffect> loop;
    private volatile Optional<BackendStatuses> backends = Optional.empty();

    /// @throws StartupFailure if the configuration needs a feature that this protocol lacks
    LegacyStack(WatchdogSettings settings, StackParts parts) throws StartupFailure {
        this.parts = parts;
        NodeNumbering numbering = NodeNumbering.of(settings.cluster());
        LegacyConfig config = configOf(settings, numbering);
        this.authentication = settings.auth().authentication();
        this.peers =
                new LegacyPeers(
                        parts.peerLoop(),
                        new LegacyPacketCodec(LegacyGeneration.G2, authentication),
                        new LegacyPeers.Terms(
                                authentication.enabled(),
                                settings.bridge().failover().recoveryTimeout()),
                        this::tell,
                        peer -> reportKeyless(parts.watchers().log(), peer),
                        parts.onFault());
        LegacyHeartbeats heartbeats = new LegacyHeartbeats(authentication, this::tell);
        this.lifecheck = parts.lifecheck(settings, heartbeats, this::offer);
        this.pool =
                new LegacyPool(
                        parts.drivers().pool(),
                        settings.bridge().mode() != BridgeSettings.Mode.OFF,
                        parts.watchers().log(),
                        this::tell);
        FlightOrigin.Legacy origin =
                new FlightOrigin.Legacy(
                        config, parts.clock().get(), LegacySendTimes.of(Instant.now()));
        Core<LegacyEvent, LegacyEffect> core = coreOf(origin.newCore());
        LegacyRouter router =
                new LegacyRouter(
                        new LegacyRouter.Drivers(
                                peers,
                                heartbeats,
                                lifecheck,
                                ticket -> probe(settings, ticket),
                                pool),
                        new EffectRouter(
                                parts.drivers(),
                                lifecheck::pauseForRecovery,
                                Optional.empty(),
                                parts.watchers(),
                                core.snapshot()),
                        parts.watchers(),
                        numbering);
        this.loop =
                new CoreLoop<>(
                        core, parts.clock(), new FlightRecorder<>(origin), router, parts.onFault());
    }

    private static LegacyConfig configOf(WatchdogSettings settings, NodeNumbering numbering)
            throws StartupFailure {
        WatchdogConfig cluster = settings.cluster();
        boolean query = settings.lifecheck().method() == WatchdogSettings.LifecheckMethod.QUERY;
        Duration interval = settings.lifecheck().interval();
        Duration deadtime =
                query
                        ? Durations.times(interval, settings.lifecheck().lifePoint())
                        : settings.heartbeat().deadtime();
        try {
            return new LegacyConfig(
                    numbering.self(),
                    numbering.peers(),
                    cluster.delegateIp(),
                    true,
                    settings.peers().minorityMayLead(),
                    new LegacyConfig.Timing(
                            deadtime,
                            interval,
                            cluster.lease()
                                    .map(WatchdogConfig.Lease::length)
                                    .orElse(LegacyConfig.Timing.leaseFor(deadtime)),
                            cluster.escalationPatience(),
                            settings.bridge().failover().recoveryTimeout()));
        } catch (IllegalArgumentException wrong) {
            throw StartupFailure.configuration(
                    "with watchdog_protocol = '3': " + wrong.getMessage());
        }
    }

    private Core<LegacyEvent, LegacyEffect> coreOf(LegacyWatchdog watchdog) {
        var mapper = new LegacySnapshotMapper();
        return new Core<>(
                watchdog,
                now -> mapper.of(watchdog.snapshot(now), now, backends),
                new LegacyEvent.Shared(new Event.DeadlineReached()),
                event ->
                        event instanceof LegacyEvent.RequestReceived
                                || event instanceof LegacyEvent.RequestDistrusted
                                || event instanceof LegacyEvent.HeartbeatHeard);
    }

    private static void reportKeyless(NoticeLog notices, MemberIdentity peer) {
        notices.tell(
                NoticeLog.PEER_NOT_AUTHENTICATED,
                NoticeLevel.WARN,
                "authentication failed for a connection with "
                        + peer.host()
                        + ": it has no wd_authkey, so its answers are ignored");
    }

    @Override
    public void listen(WatchdogSettings settings) throws IOException {
        var mismatch =
                new ProtocolMismatch(
                        WatchdogSettings.Protocol.V3, authentication, parts.watchers().log()::tell);
        lifecheck.explainRejectedHeartbeats(mismatch::explains);
        peers.listen(NodeListeners.addressOf(settings.peers()), mismatch);
    }

    @Override
    public void start(Duration vipStays) {
        loop.start(new LegacyEvent.Shared(new Event.Started()));
        pool.start();
    }

    /// Queues an event of the rest of the daemon. Events that this protocol does not know are ignored or answered here.
    @Override
    public boolean offer(Event event) {
        return switch (event) {
            case Event.FailoverWanted(_, var request, _)
                    when request.has(FailoverRequest.WITHDRAWN) ->
                    true;
            case Event.FailoverWanted(var ticket, var request, var reason)
                    when request.has(FailoverRequest.PROMOTE) -> {
                Optional<FailoverRequest> detachment =
                        LegacySwitchover.asDetachment(request, backends);
                if (detachment.isPresent()) {
                    yield share(new Event.FailoverWanted(ticket, detachment.get(), reason));
                }
                parts.drivers().pool().failoverAnswered(ticket, FailoverResult.INVALID_FUNCTION);
                yield true;
            }
            case Event.BackendsReported(var statuses, _) -> {
                backends = Optional.of(statuses);
                yield share(event);
            }
            case Event.FailoverEnded(var id, var result, _) -> {
                result.ifPresent(now -> backends = Optional.of(now));
                pool.ended(id);
                yield share(event);
            }
            // Requests of pgpool's own tools and reloads do not exist in this protocol.
            case Event.IpcRequested _, Event.ConfigReloaded _ -> true;
            default -> share(event);
        };
    }

    private boolean share(Event event) {
        return tell(new LegacyEvent.Shared(event));
    }

    private boolean tell(LegacyEvent event) {
        return loop.offer(event);
    }

    /// Checks whether a host answers at the virtual IP. This is skipped for AWS methods: an AWS resource has only one
    /// owner, the newest.
    private void probe(WatchdogSettings settings, long ticket) {
        boolean ofHosts = settings.vip().methods().stream().noneMatch(method -> method.isAws());
        Optional<String> address = settings.vip().delegateIp().filter(_ -> ofHosts);
        if (address.isEmpty()) {
            tell(new LegacyEvent.VipProbed(ticket, false));
            return;
        }
        Task.run(
                "vip-probe",
                () -> {
                    PingProbe ping =
                            new PingProbe(
                                    new TrustedServerSettings(
                                            List.of(), Optional.empty(), VIP_PROBE_TIMEOUT));
                    tell(new LegacyEvent.VipProbed(ticket, ping.ask(address.get()).answered()));
                });
    }

    @Override
    public CoreLoop<LegacyEvent, LegacyEffect> loop() {
        return loop;
    }

    /// Always fails: the packets of this protocol cannot carry the question.
    @Override
    public CompletableFuture<byte[]> ask(NodeId peer, byte[] question) {
        return CompletableFuture.failedFuture(
                new IOException(
                        "nodes with watchdog_protocol = '3' cannot query each other; run the command on that node"));
    }

    /// Changes the keys. Other settings of this protocol cannot change at run time, because the peers would have to
    /// change too.
    @Override
    public void use(WatchdogSettings next) {
        authentication.use(next.auth().key(), next.auth().accepted());
    }

    @Override
    public void commandsRan(DatabaseEventId id) {
        pool.commandsRan(id);
    }

    @Override
    public Lifecheck lifecheck() {
        return lifecheck;
    }

    @Override
    public void close() {
        peers.close();
    }
}
