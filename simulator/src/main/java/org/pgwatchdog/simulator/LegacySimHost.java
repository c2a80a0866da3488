package org.pgwatchdog.simulator;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.legacy.LegacyConfig;
import org.pgwatchdog.core.legacy.LegacyEffect;
import org.pgwatchdog.core.legacy.LegacyEvent;
import org.pgwatchdog.core.legacy.LegacyPhase;
import org.pgwatchdog.core.legacy.LegacyRules;
import org.pgwatchdog.core.legacy.LegacySnapshot;
import org.pgwatchdog.core.legacy.message.LegacyStatus;
import org.pgwatchdog.core.legacy.message.MemberIdentity;
import org.pgwatchdog.core.legacy.message.NodeRecord;
import org.pgwatchdog.core.legacy.message.WallTime;
import org.pgwatchdog.core.model.LifecheckStatus;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.lifecheck.detect.HeartbeatDetector;
import org.pgwatchdog.lifecheck.detect.LifecheckVerdict;

/// One host of a legacy cluster: its watchdog process with the drivers and the life check.
final class LegacySimHost
        extends SimulatedHost<SimulatedCore<LegacyEvent, LegacyEffect, LegacySnapshot>> {
    private final LegacySimulation cluster;
    private final LegacyConfig config;
    private final Prng prng;
    private final LegacySimPool pool;
    private final TreeMap<Integer, Long> newest = new TreeMap<>();
    private @Nullable HeartbeatDetector detector;
    private LegacyStatus shown = LegacyStatus.NORMAL;

    /// The end of the lease, in virtual time.
    private long addressUntil;

    private long latestOrder;
    private MonotonicTime alarm = MonotonicTime.NEVER;
    private MonotonicTime masterSeen = MonotonicTime.ZERO;
    private LegacyPhase lastPhase = LegacyPhase.INIT;

    LegacySimHost(LegacySimulation cluster, int id, LegacyConfig config, Prng prng) {
        super(id);
        this.cluster = cluster;
        this.config = config;
        this.prng = prng;
        this.pool = new LegacySimPool(cluster, this, prng);
    }

    LegacyConfig config() {
        return config;
    }

    LegacySimPool pool() {
        return pool;
    }

    LegacyStatus shown() {
        return shown;
    }

    Optional<LegacyPhase> phase() {
        return life().map(core -> core.snapshot(cluster.now()).phase());
    }

    // Faults and events.

    void start() {
        if (life().isPresent()) {
            return;
        }
        int number = nextLifeNumber();
        alarm = MonotonicTime.NEVER;
        newest.clear();
        masterSeen = cluster.now();
        started(cluster.cores.make(config, cluster.now(), wall()));
        detector =
                new HeartbeatDetector(
                        LegacySimulation.KEEPALIVE,
                        config.timing().deadtime(),
                        config.peers().stream().map(this::idOf).toList(),
                        cluster.now());
        step(new LegacyEvent.Shared(new Event.Started()));
        beat(number);
    }

    /// Kills the process with its commands.
    void kill() {
        nextLifeNumber();
        latestOrder++;
        ended();
    }

    /// Handles the end of the process. Its guard drops the address at once.
    @Override
    void ended() {
        super.ended();
        cluster.segment.drop(this);
        cluster.interlock.holds(this, false);
    }

    @Override
    void freeze() {
        super.freeze();
        cluster.interlock.holds(this, false);
    }

    void thaw() {
        if (frozen()) {
            thaw(this::serveDeadline);
            setAlarm();
        }
    }

    void deliver(Event event) {
        deliver(new LegacyEvent.Shared(event));
    }

    void deliver(LegacyEvent event) {
        serveDeadline();
        receive(() -> step(event));
    }

    private void serveDeadline() {
        if (running() && cluster.now().hasReached(life().orElseThrow().deadline())) {
            step(new LegacyEvent.Shared(new Event.DeadlineReached()));
        }
    }

    private void step(LegacyEvent event) {
        SimulatedCore<LegacyEvent, LegacyEffect, LegacySnapshot> core = life().orElseThrow();
        List<LegacyEffect> effects = core.step(cluster.now(), event);
        cluster.traced(this, event, effects);
        judge(core.snapshot(cluster.now()));
        effects.forEach(this::perform);
        cluster.check();
        setAlarm();
    }

    private void judge(LegacySnapshot now) {
        cluster.interlock.holds(this, now.lockHolder());
        if (now.phase() == LegacyPhase.CANDIDATE
                && lastPhase != LegacyPhase.CANDIDATE
                && !isOldest(now)
                && cluster.now().isBefore(masterSeen.plus(LegacyRules.MASTERLESS_PATIENCE))) {
            throw Violation.safety(this + " stands, and is not the oldest: " + now);
        }
        lastPhase = now.phase();
        if (now.master().isPresent()) {
            masterSeen = cluster.now();
        }
    }

    private static boolean isOldest(LegacySnapshot now) {
        NodeRecord self = now.members().getFirst().record();
        return now.members().stream()
                .skip(1)
                .map(LegacySnapshot.MemberView::record)
                .filter(record -> record.status().isLive())
                .allMatch(record ->
                        self.start().compareTo(record.start()) < 0
                                || (self.start().equals(record.start())
                                        && self.identity().compareTo(record.identity()) < 0));
    }

    /// Schedules the wake-up for the core's deadline. Only the earliest wake-up is pending.
    private void setAlarm() {
        MonotonicTime soonest = cluster.now().plus(LegacySimulation.GRAIN);
        MonotonicTime due =
                life().map(SimulatedCore::deadline).orElse(MonotonicTime.NEVER).laterOf(soonest);
        if (due.isBefore(alarm)) {
            alarm = due;
            int mine = lifeNumber();
            cluster.after(due.since(cluster.now()), () -> ring(mine, due));
        }
    }

    private void ring(int mine, MonotonicTime due) {
        if (mine == lifeNumber() && alarm.equals(due)) {
            alarm = MonotonicTime.NEVER;
            if (running()) {
                serveDeadline();
                setAlarm();
            }
        }
    }

    // The drivers of the core.

    private void perform(LegacyEffect effect) {
        switch (effect) {
            case LegacyEffect.Ask ask -> cluster.network.ask(this, ask);
            case LegacyEffect.Answer(var exchange, var answer) ->
                    cluster.network.answer(exchange, Optional.of(answer));
            case LegacyEffect.Close(var exchange) ->
                    cluster.network.answer(exchange, Optional.empty());
            case LegacyEffect.ShowStatus(var status) -> shown = status;
            case LegacyEffect.MemberReturned(var id) -> detector().forget(id);
            case LegacyEffect.WatchMember(var id, _) -> detector().add(id);
            case LegacyEffect.ProbeVip(var ticket) ->
                    soon(
                            Duration.ofMillis(20),
                            () -> new LegacyEvent.VipProbed(ticket, cluster.isAddressBeyond(this)));
            case LegacyEffect.CarryOut carryOut -> pool.carryOut(carryOut);
            case LegacyEffect.Shared(var inner) -> perform(inner);
        }
    }

    private void perform(Effect effect) {
        if (effect instanceof Effect.RenewLease(var until, _)) {
            addressUntil = cluster.virtual(until);
            cluster.segment.renewOrRevive(this, addressUntil);
        } else if (effect instanceof Effect.Escalate(var ticket)) {
            raise(ticket);
        } else if (effect instanceof Effect.Deescalate(var ticket)) {
            drop(ticket);
        } else if (effect instanceof Effect.FailoverAnswered answer) {
            pool.answered(answer);
        } else if (effect instanceof Effect.DrainClients(var ticket)) {
            soon(Duration.ofMillis(5), () -> shared(new Event.ClientsDrained(ticket, false)));
        } else if (effect instanceof Effect.Halt) {
            ended();
        }
    }

    private void raise(long ticket) {
        long mine = ++latestOrder;
        soon(
                prng.between(Duration.ofMillis(5), Duration.ofMillis(300)),
                () -> {
                    boolean wanted =
                            mine == latestOrder && cluster.virtual(cluster.now()) < addressUntil;
                    if (wanted) {
                        cluster.segment.raise(this, addressUntil);
                    }
                    return shared(new Event.EscalationEnded(ticket, wanted, "raise"));
                });
    }

    private void drop(long ticket) {
        latestOrder++;
        soon(
                prng.between(Duration.ofMillis(2), Duration.ofMillis(60)),
                () -> {
                    cluster.segment.drop(this);
                    return shared(new Event.DeescalationEnded(ticket, true, "drop"));
                });
    }

    private static LegacyEvent shared(Event event) {
        return new LegacyEvent.Shared(event);
    }

    /// Reports the result of a command after a delay. Commands continue while the process is frozen; it then gets the
    /// result later.
    void soon(Duration delay, Supplier<LegacyEvent> outcome) {
        int mine = lifeNumber();
        cluster.after(
                delay,
                () -> {
                    if (mine == lifeNumber()) {
                        deliver(outcome.get());
                        cluster.check();
                    }
                });
    }

    // Heartbeats and the life check.

    private void beat(int mine) {
        if (mine != lifeNumber() || life().isEmpty()) {
            return;
        }
        if (running()) {
            cluster.network.heartbeat(this);
            for (LifecheckVerdict verdict : detector().check(cluster.now())) {
                LifecheckStatus status =
                        switch (verdict) {
                            case LifecheckVerdict.Dead _ -> LifecheckStatus.DEAD;
                            case LifecheckVerdict.Alive _ -> LifecheckStatus.ALIVE;
                        };
                deliver(new Event.LifecheckReported(verdict.node(), status, verdict.reason()));
            }
        }
        cluster.after(LegacySimulation.KEEPALIVE, () -> beat(mine));
    }

    void hear(LegacySimHost from, LegacyStatus status, long sendMicros) {
        if (!running() || sendMicros <= newest.getOrDefault(from.id(), 0L)) {
            return;
        }
        newest.put(from.id(), sendMicros);
        if (status != LegacyStatus.DOWN) {
            detector().observe(cluster.now(), idOf(from.config.self()), sendMicros);
        }
        deliver(
                new LegacyEvent.HeartbeatHeard(
                        from.config.self().host(), from.config.self().pgpoolPort(), status));
    }

    private HeartbeatDetector detector() {
        HeartbeatDetector running = detector;
        if (running == null) {
            throw new IllegalStateException("host " + id() + " never ran");
        }
        return running;
    }

    private NodeId idOf(MemberIdentity peer) {
        return NodeId.of(1 + config.peers().indexOf(peer));
    }

    /// The host's wall clock; the clocks of the hosts are up to a few seconds apart.
    WallTime wall() {
        long micros = cluster.now().nanos() / 1_000 + 1_700_000_000_000_000L + id() * 613_000L;
        return new WallTime(micros / 1_000_000, micros % 1_000_000);
    }
}
