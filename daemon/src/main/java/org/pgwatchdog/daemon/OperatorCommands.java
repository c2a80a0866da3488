package org.pgwatchdog.daemon;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.daemon.bridge.BridgedPool;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.control.ControlRequest;
import org.pgwatchdog.daemon.control.HookNotice;
import org.pgwatchdog.daemon.replication.OrderJson;
import org.pgwatchdog.daemon.status.EventHistory;
import org.pgwatchdog.daemon.status.StatusDocument;
import org.pgwatchdog.replication.Order;

/// Carries out the commands of operators and of pgpool's hooks. It gets each part of the daemon only when a command
/// needs it, because the control socket is created before the other parts.
final class OperatorCommands implements ControlHandler.Services, BridgedPool.Orders {
    private final Daemon daemon;

    OperatorCommands(Daemon daemon) {
        this.daemon = daemon;
    }

    @Override
    public CompletableFuture<String> statusJson() {
        return daemon.reports().status().thenApply(StatusDocument::toJson);
    }

    @Override
    public boolean offer(Event event) {
        return daemon.offer(event);
    }

    @Override
    public Duration recoveryTimeout() {
        return daemon.recoveryTimeout();
    }

    @Override
    public Optional<String> unguardedPools() {
        return daemon.unguardedPools();
    }

    @Override
    public EventHistory history() {
        return daemon.nodeHistory().history();
    }

    @Override
    public CompletionStage<ControlAnswer> backendErrors() {
        return daemon.nodeHistory().backendErrors().collect();
    }

    @Override
    public ControlAnswer explain(ControlRequest.Explain request) {
        return daemon.nodeHistory().explain(request);
    }

    @Override
    public ControlAnswer examine(ControlRequest.Doctor request) {
        return daemon.reports().examine(request);
    }

    @Override
    public ControlAnswer database(Order order) {
        return daemon.bridge()
                .replication()
                .map(managed -> ControlAnswer.of(OrderJson.of(managed.carryOut(order))))
                .orElseGet(() -> ControlAnswer.done("manage_replication is off"));
    }

    @Override
    public ControlAnswer reload() {
        return daemon.reload();
    }

    @Override
    public ControlAnswer dump() {
        return daemon.reports().dump();
    }

    @Override
    public void stop(String reason) {
        daemon.stop(reason);
    }

    @Override
    public CompletionStage<ControlAnswer> notice(HookNotice notice) {
        return daemon.bridge().notice(notice);
    }
}
