package org.pgwatchdog.daemon.bridge;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.pgwatchdog.bridge.access.ClientHold;
import org.pgwatchdog.bridge.conf.BridgeSettings;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.bridge.engine.PoolView;
import org.pgwatchdog.bridge.pcp.PcpClient;
import org.pgwatchdog.bridge.pcp.PcpOutcome;
import org.pgwatchdog.bridge.pool.PoolAccess;
import org.pgwatchdog.command.CommandLine;
import org.pgwatchdog.command.CommandOutcome;
import org.pgwatchdog.command.CommandRunner;
import org.pgwatchdog.command.time.Waits;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.effect.NoticeLevel;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.model.BackendState;
import org.pgwatchdog.core.model.BackendStatuses;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.Durations;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.daemon.loop.CoreAnswers;
import org.pgwatchdog.daemon.loop.Driver;
import org.pgwatchdog.daemon.status.NoticeLog;
import org.pgwatchdog.lifecheck.TimeSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps clients away from the local pgpool during the second stage of a peer's online recovery. A pgpool without its
/// own watchdog cannot do that itself, neither over PCP nor by a signal. Therefore the operator's command blocks new
/// clients, and this class then asks pgpool over PCP until the last client has left, as natives do. Any failure on the
/// way refuses the recovery; the core then has clients admitted again.
///
/// After a start it is unknown whether clients are blocked, because the daemon may have ended during a recovery. The
/// first end of a recovery therefore always admits them.
///
/// Thread-safe and never blocks: one worker does the work in order.
public final class ClientGate implements Driver.Gate, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClientGate.class);
    private static final String BEGIN = "bridge_recovery_begin_command";
    private static final String END = "bridge_recovery_end_command";

    /// How often pgpool is asked for its clients. Two empty answers in a row are needed: a client that connected just
    /// before the block is counted by the second one.
    private static final Duration LOOK = Duration.ofMillis(500);

    private static final int EMPTY_LOOKS = 2;

    /// How long clients wait at most for the recovered backend to be attached here, too.
    private static final Duration ATTACH_MAX = Duration.ofSeconds(30);

    private volatile Door door;
    private final Timing timing;
    private final Optional<Supplier<PcpOutcome<Integer>>> clients;
    private final BooleanSupplier stopped;
    private final BooleanSupplier whole;
    private final CommandRunner runner = new CommandRunner();
    private final Predicate<Event> core;
    private final NoticeLog notices;
    private final AtomicLong orders = new AtomicLong();
    private final ExecutorService worker =
            Executors.newSingleThreadExecutor(
                    Thread.ofPlatform().daemon().name("client-gate").factory());

    /// Whether clients are surely admitted. Used by the worker only.
    private boolean open;

    /// The settings of this node's gate.
    ///
    /// @param pgpool whether this node has a pgpool
    /// @param commands contain the commands that block and admit clients
    /// @param patience how long clients may take to leave (`recovery_timeout`)
    record Door(boolean pgpool, BridgeSettings.Commands commands, Duration patience) {
        static Door of(WatchdogSettings settings) {
            return new Door(
                    settings.local().present(),
                    settings.bridge().commands(),
                    settings.bridge().failover().recoveryTimeout());
        }
    }

    /// @param clock measures the time limits of the waits
    /// @param pollInterval the pause between two queries to Pgpool-II
    record Timing(Supplier<MonotonicTime> clock, Duration pollInterval) {}

    /// @param clients counts the clients of the local pgpool; without it, the command itself must wait for them
    /// @param stopped whether the local pgpool does not run, and so has no clients
    /// @param whole whether the local pgpool has attached all backends that the cluster has
    /// @param core receives the result
    ClientGate(
            Door door,
            Timing timing,
            Optional<Supplier<PcpOutcome<Integer>>> clients,
            BooleanSupplier stopped,
            BooleanSupplier whole,
            Predicate<Event> core,
            NoticeLog notices) {
        this.door = door;
        this.timing = timing;
        this.clients = clients;
        this.stopped = stopped;
        this.whole = whole;
        this.core = core;
        this.notices = notices;
    }

    /// Creates the gate of a node with these settings.
    ///
    /// @param stopped whether the local pgpool does not run
    public static ClientGate of(
            WatchdogSettings settings,
            DatabaseDriver.Secrets secrets,
            BridgedPool.Node node,
            BooleanSupplier stopped) {
        BridgeParts parts = new BridgeParts(settings, secrets);
        Optional<PcpClient> pcp = parts.pcp();
        PoolAccess pool = parts.pool(ClientHold.none());
        return new ClientGate(
                Door.of(settings),
                new Timing(TimeSource.system()::now, LOOK),
                pcp.map(client -> client::clientCount),
                stopped,
                () -> pcp.isEmpty() || stopped.getAsBoolean() || isWhole(pool, node),
                node.core(),
                node.notices());
    }

    private static boolean isWhole(PoolAccess pool, BridgedPool.Node node) {
        Optional<BackendStatuses> cluster =
                CoreAnswers.await(node.snapshot().get()).flatMap(ClusterSnapshot::backends);
        if (cluster.isEmpty() || !(pool.look() instanceof PoolAccess.Look.Seen(PoolView view))) {
            return false;
        }
        List<BackendState> states = cluster.get().states();
        for (int id = 0; id < states.size(); id++) {
            if (states.get(id).isAttached() && view.isUsed(id) && !view.isAttached(id)) {
                return false;
            }
        }
        return true;
    }

    /// Applies a reloaded configuration to the next recovery.
    public void use(WatchdogSettings next) {
        door = Door.of(next);
    }

    /// Blocks new clients and waits until the others have left. The result is an [Event.ClientsDrained].
    @Override
    public void drain(long ticket) {
        long order = orders.incrementAndGet();
        begin(() -> {
            boolean _ = core.test(new Event.ClientsDrained(ticket, isDrained(order)));
        });
    }

    /// Admits clients again and cancels a wait.
    @Override
    public void admit() {
        orders.incrementAndGet();
        begin(this::open);
    }

    private void begin(Runnable work) {
        try {
            worker.execute(work);
        } catch (RejectedExecutionException _) {
            LOG.debug("clients are neither blocked nor admitted, because this node is stopping");
        }
    }

    private boolean isDrained(long order) {
        if (!door.pgpool()) {
            tell(
                    NoticeLevel.INFO,
                    "accepted a peer's request for the second stage of online recovery: this node"
                            + " has no Pgpool-II (local_pgpool is off), so there are no clients to block");
            return true;
        }
        if (door.commands().recoveryBegin().isEmpty()) {
            return refuse(
                    "every Pgpool-II must block its clients during the second stage, but "
                            + BEGIN
                            + " is not set on this node; set it, or stop Pgpool-II and pgwatchdog on this node during the recovery");
        }
        MonotonicTime deadline = timing.clock().get().plus(door.patience());
        open = false;
        CommandLine command = CommandLine.shell(BEGIN, door.commands().recoveryBegin());
        Duration limit = Durations.shorter(door.commands().timeout(), door.patience());
        CommandOutcome shut = runner.run(command, limit);
        if (!shut.succeeded()) {
            return refuse(CommandRunner.describe(command, shut));
        }
        Optional<String> stay = clients.flatMap(count -> waitForClients(count, order, deadline));
        if (stay.isPresent()) {
            return refuse(stay.get());
        }
        tell(
                NoticeLevel.INFO,
                "accepted a peer's request for the second stage of online recovery: this"
                        + " Pgpool-II has no clients and accepts no new ones");
        return true;
    }

    /// Waits until no client is left. Returns what prevented that, or empty.
    private Optional<String> waitForClients(
            Supplier<PcpOutcome<Integer>> count, long order, MonotonicTime deadline) {
        int empty = 0;
        String last = "";
        while (orders.get() == order && timing.clock().get().isBefore(deadline)) {
            PcpOutcome<Integer> outcome = count.get();
            boolean none =
                    outcome.equals(new PcpOutcome.Done<>(0))
                            || (outcome instanceof PcpOutcome.Unreachable<Integer>
                                    && stopped.getAsBoolean());
            empty = none ? empty + 1 : 0;
            if (empty == EMPTY_LOOKS) {
                return Optional.empty();
            }
            last =
                    outcome instanceof PcpOutcome.Done<Integer>(Integer number)
                            ? number
                                    + " clients are still connected; see client_idle_limit_in_recovery"
                            : outcome.line();
            if (!Waits.sleep(timing.pollInterval())) {
                return Optional.of("this node is stopping");
            }
        }
        return Optional.of(orders.get() == order ? last : "the recovery has ended");
    }

    private void open() {
        if (open || door.commands().recoveryEnd().isEmpty()) {
            return;
        }
        if (!awaitBackends()) {
            return;
        }
        CommandLine command = CommandLine.shell(END, door.commands().recoveryEnd());
        CommandOutcome outcome = runner.run(command, door.commands().timeout());
        open = outcome.succeeded();
        if (!open) {
            tell(
                    NoticeLevel.ERROR,
                    "this Pgpool-II may still block clients; to try again, run 'pgwatchdog recovery end --force': "
                            + CommandRunner.describe(command, outcome));
        }
    }

    /// Waits for the recovered backend. It is attached here a moment after its recovery has ended, and what a client wrote
    /// before that would be missing on it. False if this node ends meanwhile.
    private boolean awaitBackends() {
        MonotonicTime deadline = timing.clock().get().plus(ATTACH_MAX);
        for (int looks = 0; looks < EMPTY_LOOKS; ) {
            if (!Waits.sleep(timing.pollInterval())) {
                return false;
            }
            looks = whole.getAsBoolean() ? looks + 1 : 0;
            if (looks == 0 && timing.clock().get().hasReached(deadline)) {
                tell(
                        NoticeLevel.WARN,
                        "clients are admitted again, although Pgpool-II has not attached all backends within "
                                + ATTACH_MAX.toSeconds()
                                + " s: see pcp_node_info and pgwatchdog status");
                return true;
            }
        }
        return true;
    }

    private boolean refuse(String why) {
        tell(NoticeLevel.WARN, "refusing the online recovery of a peer: " + why);
        return false;
    }

    private void tell(NoticeLevel level, String text) {
        notices.tell(NoticeCode.RECOVERY.name(), level, text);
    }

    /// Leaves clients blocked or admitted as they are, because a recovery continues when this daemon ends.
    @Override
    public void close() {
        worker.shutdownNow();
    }
}
