package org.pgwatchdog.lifecheck;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.command.time.Waits;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeAddress;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.lifecheck.detect.Suspicion;
import org.pgwatchdog.lifecheck.probe.DatagramSockets;
import org.pgwatchdog.lifecheck.probe.HeartbeatCounters;
import org.pgwatchdog.lifecheck.probe.HeartbeatReceiver;
import org.pgwatchdog.lifecheck.probe.HeartbeatSender;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The life check of one node (protocol v4, chapter 15; native `wd_lifecheck.c`). It starts the probes, passes their
/// results to the detectors, and reports changes to the listener. [#start] and [#close] must each be called once, by
/// the same thread; the other methods are thread-safe.
///
/// Threads: `lifecheck` runs the detectors and calls the listener, `lifecheck-heartbeat` sends and receives datagrams,
/// and the threads `lifecheck-probe-N` run everything that blocks. Only [#use] and [#changePeers] change its settings.
public final class Lifecheck implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Lifecheck.class);

    private final LifecheckSettings settings;
    private final TimeSource time;
    private final Verdicts verdicts;
    private final LifecheckLoop loop;
    private final HeartbeatCounters counters = new HeartbeatCounters();
    private final ExecutorService workers =
            Executors.newCachedThreadPool(
                    Thread.ofPlatform().daemon().name("lifecheck-probe-", 0).factory());
    private final ProbeExecutor probeExecutor;
    private final List<Watch> watches = new ArrayList<>();
    private final Optional<HeartbeatWatch> heartbeats;
    private final SuspicionWatch suspicions;
    private final Thread thread;
    private volatile @Nullable DatagramSockets sockets;
    private volatile @Nullable HeartbeatReceiver receiver;
    private final List<NodeAddress> joined = new CopyOnWriteArrayList<>();
    private volatile @Nullable HeartbeatSender sender;
    private volatile BiPredicate<NodeId, InetAddress> ignored = (_, _) -> false;
    private volatile BiPredicate<InetAddress, byte[]> explainer = (_, _) -> false;
    private BooleanSupplier isLocalPoolFull = () -> false;
    private volatile boolean failoverRunning;
    private final Map<NodeId, MonotonicTime> lastHeard = new ConcurrentHashMap<>();

    /// The heartbeats since the last turn of the loop, which they need not wake: nobody is judged before it.
    private final Queue<Runnable> heartbeatsHeard =
            new ArrayBlockingQueue<>(LifecheckLimits.QUEUE_MAX);

    /// When each peer last sent a packet on its watchdog connection, since the last turn of the loop.
    private final Map<NodeId, MonotonicTime> heardOnLink = new ConcurrentHashMap<>();

    public Lifecheck(LifecheckSettings settings, LifecheckListener listener) {
        this(settings, listener, TimeSource.system());
    }

    /// @param time the clocks to use
    public Lifecheck(LifecheckSettings settings, LifecheckListener listener, TimeSource time) {
        this.settings = settings;
        this.time = time;
        this.verdicts = new Verdicts(listener);
        this.loop = new LifecheckLoop(time);
        this.probeExecutor = new ProbeExecutor(workers, loop, time);
        this.heartbeats =
                settings.method() == LifecheckMethod.HEARTBEAT
                        ? Optional.of(
                                new HeartbeatWatch(
                                        settings, counters, verdicts, probeExecutor, time.now()))
                        : Optional.empty();
        this.suspicions = new SuspicionWatch(settings, verdicts, time.now());
        this.thread = Thread.ofPlatform().name("lifecheck").daemon().unstarted(loop::run);
    }

    /// Discards the heartbeats that certain addresses send in the name of a node. Must be called before [#start].
    public void ignoreHeartbeats(BiPredicate<NodeId, InetAddress> senders) {
        ignored = senders;
    }

    /// Passes each heartbeat that cannot be decoded to `explainer`, with its source. If that returns true, it has reported the
    /// cause, and the heartbeat is not logged. Must be called before [#start].
    public void explainRejectedHeartbeats(BiPredicate<InetAddress, byte[]> explainer) {
        this.explainer = explainer;
    }

    /// Sets how the query method finds out whether a login at the local pgpool has timed out only because it has no free process. The
    /// check may block. Must be called before [#start].
    public void recognizeFullPool(BooleanSupplier check) {
        isLocalPoolFull = check;
    }

    /// Tells the query method whether a failover is running, during which a pgpool that waits for it serves no client. Any thread may call.
    public void setFailoverRunning(boolean running) {
        failoverRunning = running;
    }

    /// Opens the sockets and starts the checks.
    ///
    /// @throws IOException if a socket cannot be opened, naming the socket, the reason and the remedy. Nothing is left
    /// open then.
    public void start() throws IOException {
        try {
            open();
        } catch (IOException | RuntimeException e) {
            close();
            throw e;
        }
        thread.start();
        LOG.info(
                "life check started method={} peers={}",
                settings.method(),
                settings.peers().size());
    }

    private void open() throws IOException {
        MonotonicTime now = time.now();
        watches.add(probeExecutor);
        // The first watch, because its result decides whether the others may judge nodes.
        if (!settings.trusted().servers().isEmpty()
                && settings.method() != LifecheckMethod.EXTERNAL) {
            watches.add(new TrustedServerWatch(settings, verdicts, probeExecutor, now));
        }
        if (settings.localPgpool().enabled()) {
            watches.add(
                    new LocalPgpoolWatch(
                            settings.localPgpool(),
                            settings.local().id(),
                            verdicts,
                            probeExecutor,
                            now));
        }
        if (settings.method() == LifecheckMethod.QUERY) {
            watches.add(
                    new QueryWatch(
                            settings,
                            verdicts,
                            probeExecutor,
                            isLocalPoolFull,
                            () -> failoverRunning,
                            now));
        }
        if (heartbeats.isPresent()) {
            watches.add(heartbeats.get());
            watches.add(suspicions);
            openSockets(heartbeats.get());
        }
        loop.drive(watches);
        loop.collectBy(this::collectHeard);
    }

    private void openSockets(HeartbeatWatch watch) throws IOException {
        HeartbeatSettings heartbeat = settings.heartbeat();
        Optional<String> device =
                Stream.concat(heartbeat.destinations().stream(), heartbeat.listen().stream())
                        .flatMap(place -> place.device().stream())
                        .findFirst();
        DatagramSockets opened = DatagramSockets.open(device);
        sockets = opened;
        HeartbeatReceiver.Sink sink =
                (peer, sendMicros, at) ->
                        heartbeatsHeard.offer(() -> received(watch, peer, sendMicros, at));
        HeartbeatReceiver ear =
                new HeartbeatReceiver(heartbeat, settings.peers(), time, counters, sink);
        receiver = ear;
        ear.ignore(ignored);
        ear.explainRejected(explainer);
        joined.forEach(ear::add);
        ear.open(opened, heartbeat.listen());
        HeartbeatSender mouth = new HeartbeatSender(heartbeat, time, counters, workers);
        sender = mouth;
        mouth.open(opened);
    }

    private void received(
            HeartbeatWatch watch, NodeId peer, long sendMicros, MonotonicTime receivedAt) {
        watch.received(peer, sendMicros, receivedAt);
        suspicions.received(peer, receivedAt);
        watch.lastHeard(peer).ifPresent(at -> lastHeard.put(peer, at));
    }

    /// Applies a new login for the query method, and a new command for the trusted servers.
    public void use(QuerySettings query, TrustedServerSettings trusted) {
        loop.deliver(() -> watches.forEach(watch -> watch.use(query, trusted)));
    }

    /// Begins or ends a phase of online recovery, in which heartbeats are received but nodes are not judged.
    public void pauseForRecovery(boolean recovering) {
        loop.deliver(() -> verdicts.recovering(recovering));
    }

    /// Starts to watch a node that has joined without being configured here.
    public void watch(NodeAddress node) {
        joined.add(node);
        HeartbeatReceiver ear = receiver;
        if (ear != null) {
            ear.add(node);
        }
        boolean _ = loop.offer(() -> watches.forEach(watch -> watch.add(node)));
    }

    /// Changes the peers of a life check that has started. Blocks briefly, and must be called by one thread at a time.
    ///
    /// @throws IOException if the socket for a new destination cannot be opened
    public void changePeers(List<NodeAddress> peers, List<HeartbeatDestination> destinations)
            throws IOException {
        List<NodeAddress> known =
                Stream.concat(settings.peers().stream(), joined.stream()).toList();
        peers.stream().filter(node -> !known.contains(node)).forEach(this::watch);
        HeartbeatReceiver from = receiver;
        HeartbeatSender to = sender;
        DatagramSockets open = sockets;
        if (from == null || to == null || open == null) {
            return;
        }
        for (NodeAddress node : known) {
            if (!peers.contains(node)) {
                from.remove(node);
                forget(node.id());
            }
        }
        to.sendTo(destinations, open);
    }

    /// Discards the results for `peer`, because it was gone and has come back. Its return does not count as a packet for
    /// [#heardOnLink]: a built-in watchdog of 3.4 answers nothing for several seconds after its request to join.
    public void forget(NodeId peer) {
        boolean _ = loop.offer(() -> watches.forEach(watch -> watch.forget(peer)));
    }

    /// Reports a packet on the authenticated watchdog connection of `peer`. It counts only if the peer's heartbeats
    /// arrive with old send times ([HeartbeatDetector]) or have not arrived yet ([UnheardPeers]). The call is cheap
    /// and wakes nobody: the life check's thread takes it over before it next judges a node. Without it, the life check
    /// does not notice the loss of a peer before its first heartbeat or answer.
    public void heardOnLink(NodeId peer) {
        if (settings.method() != LifecheckMethod.EXTERNAL) {
            heardOnLink.put(peer, time.now());
        }
    }

    private void collectHeard() {
        for (Runnable next = heartbeatsHeard.poll(); next != null; next = heartbeatsHeard.poll()) {
            next.run();
        }
        heardOnLink.forEach((peer, at) -> {
            if (heardOnLink.remove(peer, at)) {
                watches.forEach(watch -> watch.heardOnLink(peer, at));
            }
        });
    }

    /// The counters of sent and received heartbeats, for metrics.
    public HeartbeatCounters counters() {
        return counters;
    }

    /// The time since the last accepted heartbeat of `peer`; empty if there was none.
    public Optional<Duration> silence(NodeId peer) {
        return Optional.ofNullable(lastHeard.get(peer)).map(at -> time.now().since(at));
    }

    /// How unusual each peer's silence is, by node id. Only peers that have sent heartbeats are included; empty with
    /// other methods.
    public List<Suspicion> suspicions() {
        return suspicions.latest();
    }

    /// The addresses on which heartbeats are received, in the order of the settings; empty before the start.
    public List<InetSocketAddress> listenAddresses() {
        HeartbeatReceiver ear = receiver;
        return ear == null ? List.of() : ear.addresses();
    }

    /// Stops everything and waits a short time for the threads. The listener is not called afterwards, unless a call
    /// hangs.
    @Override
    public void close() {
        loop.stop();
        if (Waits.outlasts(thread, LifecheckLimits.CLOSE_MAX)) {
            LOG.warn("the life check thread did not stop");
        }
        if (sender != null) {
            sender.close();
        }
        HeartbeatReceiver ear = receiver;
        if (ear != null) {
            ear.close();
        }
        if (sockets != null) {
            sockets.close();
        }
        watches.forEach(Watch::close);
        workers.shutdownNow();
    }
}
