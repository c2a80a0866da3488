package org.pgwatchdog.daemon;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.WatchdogState;
import org.pgwatchdog.daemon.bridge.LocalPool;
import org.pgwatchdog.daemon.loop.CoreLoop;
import org.pgwatchdog.daemon.loop.Driver;
import org.pgwatchdog.daemon.status.EventDetails;
import org.pgwatchdog.daemon.status.NoticeLog;
import org.pgwatchdog.daemon.status.ProcessCounters;
import org.pgwatchdog.daemon.status.TakeoverLog;

/// Hands each effect to the driver that carries it out, in order, on the core's thread. Drivers never block: they queue
/// the work or start a task.
final class EffectRouter implements CoreLoop.Route<Event, Effect> {
    private final Drivers drivers;
    private final Driver.Lifecheck lifecheck;
    private final Optional<ModernDrivers> modern;
    private final Watchers watchers;
    private final Function<MonotonicTime, ClusterSnapshot> look;
    private WatchdogState state = WatchdogState.DEAD;

    /// The drivers that both generations get from the daemon.
    record Drivers(
            Driver.Vip vip,
            LocalPool pool,
            Driver.Gate gate,
            Driver.Databases databases,
            Driver.Operators operators,
            Driver.Ending ending) {}

    /// The drivers that only the generation of 3.5 and later has.
    ///
    /// @param heard is told the sender of each packet
    /// @param starting is told each built-in watchdog that has just started
    /// @param witness empty without a witness store
    record ModernDrivers(
            Driver.Peers peers,
            Consumer<NodeId> heard,
            Consumer<NodeId> starting,
            Driver.Votes votes,
            Driver.Clients clients,
            Optional<Driver.Witness> witness) {}

    record Watchers(NoticeLog log, TakeoverLog takeovers, ProcessCounters figures) {}

    /// @param modern empty for the legacy core, which has no effect for these drivers
    /// @param look returns the core's snapshot; called on the core's thread only
    EffectRouter(
            Drivers drivers,
            Driver.Lifecheck lifecheck,
            Optional<ModernDrivers> modern,
            Watchers watchers,
            Function<MonotonicTime, ClusterSnapshot> look) {
        this.drivers = drivers;
        this.lifecheck = lifecheck;
        this.modern = modern;
        this.watchers = watchers;
        this.look = look;
    }

    @Override
    public void carryOut(CoreLoop.Step<Event, Effect> step) {
        note(step.event());
        watchers.takeovers().note(step.now(), step.event());
        step.effects().forEach(effect -> route(step.now(), effect));
        observe(step.now(), step.effects());
    }

    void route(MonotonicTime now, Effect effect) {
        switch (effect) {
            case Effect.Send(var to, var id, var message) -> {
                watchers.figures().packetSent();
                modern().peers().send(to, id, message);
            }
            case Effect.SendOutbound(var to, var id, var message) -> {
                watchers.figures().packetSent();
                modern().peers().sendOutbound(to, id, message);
            }
            case Effect.Connect(var to) -> modern().peers().connect(to);
            case Effect.Disconnect(var peer) -> modern().peers().disconnect(peer);
            case Effect.Reply(var client, var reply) -> modern().clients().reply(client, reply);
            case Effect.ControlReply(var client, var done, var text) ->
                    drivers.operators().answer(client, done, text);
            case Effect.Escalate(var ticket) -> drivers.vip().up(ticket);
            case Effect.Deescalate(var ticket) -> drivers.vip().down(ticket);
            case Effect.ReassertVip(var ticket) -> drivers.vip().reassert(ticket);
            case Effect.RenewLease(var until, var term) -> drivers.vip().renew(until, term);
            case Effect.YieldVip _ -> drivers.vip().yieldAddress();
            case Effect.LeaveVip(var until, var term) -> drivers.vip().leave(until, term);
            case Effect.PrepareVip(var ticket) -> drivers.vip().prepare(ticket);
            case Effect.PersistVote(var record) -> modern().votes().persist(record);
            case Effect.ReadWitness(var ticket) -> modern().witness().orElseThrow().read(ticket);
            case Effect.WriteWitness(var ticket, var version, var record) ->
                    modern().witness().orElseThrow().write(ticket, version, record);
            case Effect.SyncBackends(var statuses) -> drivers.pool().sync(statuses);
            case Effect.RoleChanged(var role, var known) -> drivers.pool().roleChanged(role, known);
            case Effect.FailoverAnswered(var ticket, var result) ->
                    drivers.pool().failoverAnswered(ticket, result);
            case Effect.RunFailover(var operation, var resume) ->
                    drivers.pool().runFailover(operation, resume);
            case Effect.RestoreQuarantined _ -> drivers.pool().restoreQuarantined();
            case Effect.ReviewFailover(int primary) -> drivers.pool().reviewFailover(primary);
            case Effect.ResubmitQuarantined _ -> drivers.pool().resubmitQuarantined();
            case Effect.RunClusterCommand(var from, var command) ->
                    drivers.pool().run(from, command);
            case Effect.RecoveryMode(var active) -> {
                lifecheck.pauseForRecovery(active);
                if (!active) {
                    drivers.gate().admit();
                }
            }
            case Effect.DrainClients(var ticket) -> drivers.gate().drain(ticket);
            case Effect.PermitPrimary(var backends, var until) ->
                    drivers.databases().permit(backends, until);
            case Effect.EndPrimary(var backend, var orderly) ->
                    drivers.databases().end(backend, orderly);
            case Effect.ReadRecord question -> drivers.databases().readRecord(question);
            case Effect.ResumePrimary(var backend) -> drivers.databases().resume(backend);
            case Effect.Notice notice -> log(now, notice);
            case Effect.Halt(var reason) -> drivers.ending().halt(reason);
        }
    }

    private void log(MonotonicTime now, Effect.Notice notice) {
        watchers.figures().noticed(notice.code());
        if (notice.code() == NoticeCode.STATE_CHANGED) {
            watchers.log()
                    .tell(
                            notice.code().name(),
                            notice.level(),
                            notice.text(),
                            EventDetails.of(state, look.apply(now).localNode().state()));
        } else {
            watchers.log().tell(notice);
        }
    }

    private ModernDrivers modern() {
        return modern.orElseThrow(
                () -> new IllegalStateException("the legacy core has no driver for this effect"));
    }

    /// Counts the event, and tells the life check what it shows about a peer.
    private void note(Event event) {
        ProcessCounters figures = watchers.figures();
        figures.stepDone();
        if (event instanceof Event.MessageReceived(var peer, _, _)) {
            figures.packetReceived();
            modern().heard().accept(peer);
        } else if (event instanceof Event.PeerAccepted(var peer, _, var info)
                && info.isStartingNative()) {
            modern().starting().accept(peer);
        } else if (event instanceof Event.SendFailed) {
            figures.sendFailed();
        } else if (event instanceof Event.ConnectFailed) {
            figures.connectFailed();
        }
    }

    /// Updates the takeover log. Steps without a notice are skipped, because every state change comes with one.
    void observe(MonotonicTime now, List<Effect> effects) {
        if (effects.stream().anyMatch(Effect.Notice.class::isInstance)) {
            ClusterSnapshot cluster = look.apply(now);
            state = cluster.localNode().state();
            watchers.takeovers().observe(now, effects, cluster);
        }
    }
}
