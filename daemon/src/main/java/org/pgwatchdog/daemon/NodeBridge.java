package org.pgwatchdog.daemon;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.pgwatchdog.bridge.conf.BridgeSettings;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.bridge.engine.HookCall;
import org.pgwatchdog.bridge.engine.PoolNotice;
import org.pgwatchdog.daemon.bridge.BridgedPool;
import org.pgwatchdog.daemon.bridge.ClientGate;
import org.pgwatchdog.daemon.bridge.DatabaseDriver;
import org.pgwatchdog.daemon.bridge.LocalPool;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.control.ControlServer;
import org.pgwatchdog.daemon.control.HookNotice;
import org.pgwatchdog.daemon.control.NotifySpool;
import org.pgwatchdog.daemon.wiring.LifecheckWiring;
import org.pgwatchdog.daemon.wiring.RunOptions;
import org.pgwatchdog.lifecheck.probe.LocalPgpoolProbe;

/// This node's bridge to its pgpool, or a substitute with `bridge_mode = 'off'`.
final class NodeBridge implements AutoCloseable {
    private final Optional<BridgedPool> pool;
    private final Optional<RetryingListener> tools;
    private final Optional<NotifySpool> spool;
    private final LocalPool effects;
    private final ClientGate gate;

    /// @param controlHandler answers the notices that arrive through the spool directory
    NodeBridge(
            WatchdogSettings settings,
            RunOptions options,
            BridgedPool.Node node,
            ControlServer.Handler controlHandler) {
        boolean off = settings.bridge().mode() == BridgeSettings.Mode.OFF;
        DatabaseDriver.Secrets secrets =
                new DatabaseDriver.Secrets(options.keyFile(), options.pcpPassfile());
        LocalPgpoolProbe local = new LocalPgpoolProbe(LifecheckWiring.localOf(settings));
        gate = ClientGate.of(settings, secrets, node, local::isStopped);
        pool = off ? Optional.empty() : Optional.of(new BridgedPool(settings, secrets, node));
        tools = pool.map(one -> new RetryingListener("its PCP service", one::open, node.notices()));
        spool =
                settings.bridge().mode() == BridgeSettings.Mode.RELAY
                        ? Optional.of(
                                new NotifySpool(
                                        Daemon.controlSocketOf(settings),
                                        settings.control().group(),
                                        controlHandler))
                        : Optional.empty();
        effects =
                pool.<LocalPool>map(one -> one).orElseGet(() -> new UnbridgedPool(node.notices()));
    }

    /// PostgreSQL on this host has ended, and nobody has stopped it.
    void serverDied(int backend) {
        pool.ifPresent(
                one -> one.serverDied(backend, "PostgreSQL has exited unexpectedly on its host"));
    }

    /// The driver for the core's effects on the local pgpool.
    LocalPool effects() {
        return effects;
    }

    /// Works without a bridge too, because clients connect to this pgpool anyway.
    ClientGate gate() {
        return gate;
    }

    /// Opens the port for PCP tools.
    void open() {
        tools.ifPresent(RetryingListener::open);
    }

    /// The backends that only this node keeps from its clients (quarantine).
    List<Integer> quarantined() {
        return pool.map(one -> one.ledger().quarantined()).orElse(List.of());
    }

    /// How many bytes a backend is behind the primary; empty if unknown.
    OptionalLong lagBytes(int backend) {
        return pool.map(one -> one.lagBytes(backend)).orElseGet(OptionalLong::empty);
    }

    /// Empty with `bridge_mode = 'off'`.
    Optional<BridgedPool> pool() {
        return pool;
    }

    /// Starts the bridge; returns at once.
    void start() {
        pool.ifPresent(BridgedPool::start);
        spool.ifPresent(NotifySpool::start);
        pool.ifPresent(one -> one.hostFailures().start());
    }

    /// Completes when the bridge's thread responds; at once if the bridge is off.
    CompletableFuture<?> pulse() {
        return pool.isPresent() ? pool.get().pulse() : CompletableFuture.completedFuture(true);
    }

    /// Passes on a report from the local pgpool's hook. The answer comes when the cluster has handled it.
    CompletionStage<ControlAnswer> notice(HookNotice notice) {
        if (pool.isEmpty()) {
            return CompletableFuture.completedFuture(
                    ControlAnswer.failed("the bridge is off: bridge_mode = 'off'"));
        }
        HookCall.Kind kind =
                switch (notice.event()) {
                    case FAILOVER -> HookCall.Kind.FAILOVER;
                    case FAILBACK -> HookCall.Kind.FAILBACK;
                    case FOLLOW_PRIMARY -> HookCall.Kind.FOLLOW_PRIMARY;
                };
        return pool.get()
                .notice(
                        new PoolNotice(
                                kind,
                                notice.placeholders().node().id(),
                                notice.placeholders().newMain().id(),
                                notice.byOperator()))
                .thenApply(answer ->
                        answer.done()
                                ? ControlAnswer.done(answer.text())
                                : ControlAnswer.failed(answer.text()));
    }

    @Override
    public void close() {
        pool.ifPresent(one -> one.hostFailures().close());
        spool.ifPresent(NotifySpool::close);
        tools.ifPresent(RetryingListener::close);
        pool.ifPresent(BridgedPool::close);
        gate.close();
    }
}
