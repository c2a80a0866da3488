package org.pgwatchdog.simulator.replication;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.pgwatchdog.command.time.Waits;
import org.pgwatchdog.replication.Order;
import org.pgwatchdog.replication.Replication;
import org.pgwatchdog.replication.rules.ClusterRecord;
import org.pgwatchdog.replication.rules.Evidence;
import org.pgwatchdog.replication.rules.Trouble;

/// One life of a daemon's process, with the real [Replication]. Times are milliseconds.
final class SimDaemon {
    final World world;
    final SimHost host;
    final SimProcess process;
    final Replication replication;

    /// The record that it has found in its file at its start.
    final ClusterRecord recordAtStart;

    /// The findings that it has last collected.
    Evidence evidence = Evidence.NONE;

    /// The problem that it shows for its own server.
    Trouble trouble = Trouble.NONE;

    /// Whether the last round of its `StandbySupervisor` has taken a step.
    boolean acts;

    /// Whether a [Hook] is running.
    boolean inHook;

    /// The last warning that it has shown.
    String warning = "";

    SimDaemon(World world, SimHost host) {
        this.world = world;
        this.host = host;
        this.recordAtStart = host.record();
        this.process = new SimProcess(world, this);
        var servers = Map.of(host.id, new SimServerControl(this, world.databases.get(host.id)));
        this.replication =
                process.compute(() ->
                        new Replication(
                                world.plan
                                        .limitedTo(world.founders)
                                        .forReplication(world.slotsOnStandbys),
                                world.limits(),
                                servers,
                                new SimConnector(this),
                                new SimNodeCluster(this)));
    }

    boolean isAlive() {
        return host.daemon.filter(this::equals).isPresent();
    }

    /// Tells replication that the backend status has changed.
    void changed() {
        process.enter(replication::changed);
    }

    /// Why this leader has promoted no standby; empty if it has no reason.
    String vacancy() {
        return replication.answer(Order.of(Order.Kind.VACANCY, -1)).orElseThrow().text();
    }

    void log(String text) {
        world.log("node " + host.id + ": " + text);
    }

    /// Runs an action after that time if the process is still alive, and not while its host is frozen.
    void after(long millis, Runnable action) {
        world.after(
                millis,
                () -> {
                    if (!isAlive()) {
                        return;
                    }
                    if (host.isFrozen()) {
                        after(host.frozenUntil - world.now(), action);
                    } else {
                        action.run();
                    }
                });
    }

    /// Continues as soon as the condition holds or the time has passed, and tells which.
    void await(long millis, BooleanSupplier condition, Consumer<Boolean> then) {
        boolean holds = condition.getAsBoolean();
        if (holds || millis <= 0) {
            then.accept(holds);
        } else {
            after(100, () -> await(millis - 100, condition, then));
        }
    }

    /// Blocks a thread of this process for a random time within these limits.
    void spend(int least, int most) {
        boolean _ = Waits.sleep(Duration.ofMillis(world.chance.between(least, most)));
    }

    /// Blocks a thread of this process until the condition holds, and returns whether it does.
    boolean blockUntil(long millis, BooleanSupplier condition) {
        return Waits.until(
                Duration.ofMillis(millis), Duration.ofMillis(100), condition::getAsBoolean);
    }

    /// Blocks a thread of this process until the result has arrived; empty if it is late.
    <T> Optional<T> blockFor(CompletableFuture<T> result, long millis) {
        try {
            return Waits.answer(result, Duration.ofMillis(millis));
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }
}
