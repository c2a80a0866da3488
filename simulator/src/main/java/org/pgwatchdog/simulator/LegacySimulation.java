package org.pgwatchdog.simulator;

import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.pgwatchdog.core.RecordedStep;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.legacy.LegacyConfig;
import org.pgwatchdog.core.legacy.LegacyEffect;
import org.pgwatchdog.core.legacy.LegacyEvent;
import org.pgwatchdog.core.legacy.LegacyPhase;
import org.pgwatchdog.core.legacy.message.InterlockLock;
import org.pgwatchdog.core.legacy.message.MemberIdentity;
import org.pgwatchdog.core.legacy.message.WallTime;
import org.pgwatchdog.core.message.FailoverKind;
import org.pgwatchdog.core.message.FailoverRequest;
import org.pgwatchdog.core.model.MonotonicTime;

/// One run of a Pgpool-II 3.3 or 3.4 cluster in virtual time (profiles `legacy` and `legacy-harsh`). After a phase with
/// the faults of [LegacyTrouble], everything is repaired, and backend events are tested in a cluster without faults.
///
/// **Safety:** two hosts never have the address at the same time, two nodes never hold the interlock, and no command
/// runs twice ([LegacyInterlockChecker]). A candidate is the oldest node in its own list, or has waited long enough. In a
/// cluster of two, both nodes may be active after they were cut off from each other: the protocol has no third vote,
/// and natives behave the same.
///
/// **Progress:** within [#SETTLING] after the repair, one node is active and has the address, and all others are its
/// standbys. After that no state changes, and all nodes carry out each backend event.
public final class LegacySimulation {
    static final Duration KEEPALIVE = Duration.ofMillis(500);

    /// The precision with which deadlines are met.
    static final Duration GRAIN = Duration.ofMillis(1);

    private static final Duration DEADTIME = Duration.ofSeconds(6);

    /// Twice the sum of: detection (6 s), a native's wait (10 s), rejoining (2 s start grace, 3 s slow retry), refused
    /// candidacies (three rounds of 5 s), and raising the address.
    private static final Duration SETTLING = Duration.ofSeconds(70);

    /// The time limit for a backend event: repeated requests after refusals, three commands, and all steps.
    private static final Duration CHANGING = Duration.ofSeconds(15);

    private static final int CALM_CHANGES = 4;

    /// How long both nodes of a pair may be active after a cut. They must notice each other, and one must inform the
    /// other, with lost heartbeats and frozen processes in between.
    private static final Duration PAIR_HEALS = Duration.ofSeconds(30);

    private static final int LEAST_NODES = 2;

    /// What the clocks of the hosts show when a run begins. Not zero, like a real uptime.
    private static final long UPTIME_NANOS = 1_000_000_000L;

    final LegacyCore.Maker cores;
    final List<LegacySimHost> hosts = new ArrayList<>();
    final LegacySimNetwork network;
    final SimSegment<LegacySimHost> segment;
    final LegacyInterlockChecker interlock = new LegacyInterlockChecker(this);

    private final SimulationOptions options;
    private final VirtualScheduler timeline = new VirtualScheduler();
    private final Trace trace;
    private final LegacyTrouble trouble;
    private final Prng calm;
    private final Optional<PrintStream> out;
    private MonotonicTime excused = MonotonicTime.ZERO;
    private long ticket;
    private int backend;

    /// @param out where the trace and the result are printed, if anywhere
    LegacySimulation(
            SimulationOptions options,
            LegacyCore.Maker cores,
            Optional<PrintStream> out,
            boolean everyStep) {
        this.options = options;
        this.cores = cores;
        this.out = out;
        Seed seed = new Seed(options.seed());
        this.trace = new Trace(timeline, out, everyStep);
        int count = Math.max(LEAST_NODES, options.nodes());
        this.network = new LegacySimNetwork(this, seed.derive("network"), count);
        this.trouble =
                new LegacyTrouble(
                        this,
                        trace,
                        seed.derive("nemesis"),
                        options.profile() == Profile.LEGACY_HARSH);
        this.calm = seed.derive("calm");
        for (int index = 0; index < count; index++) {
            hosts.add(
                    new LegacySimHost(
                            this, index, configOf(index, count), seed.derive("host-" + index)));
        }
        this.segment = new SimSegment<>(timeline, hosts);
    }

    private static LegacyConfig configOf(int index, int count) {
        List<MemberIdentity> peers = new ArrayList<>();
        for (int other = 0; other < count; other++) {
            if (other != index) {
                peers.add(identityOf(other));
            }
        }
        return new LegacyConfig(
                identityOf(index),
                peers,
                "192.0.2.1",
                true,
                false,
                new LegacyConfig.Timing(
                        DEADTIME,
                        Duration.ofSeconds(1),
                        LegacyConfig.Timing.leaseFor(DEADTIME),
                        Duration.ofSeconds(5),
                        Duration.ofSeconds(10)));
    }

    private static MemberIdentity identityOf(int index) {
        return new MemberIdentity("host" + index, 9999, 9000);
    }

    // Methods for hosts, network and faults.

    /// The time on the hosts' clocks.
    MonotonicTime now() {
        return new MonotonicTime(timeline.now() + UPTIME_NANOS);
    }

    long virtual(MonotonicTime time) {
        return time.nanos() - UPTIME_NANOS;
    }

    void after(Duration delay, Runnable action) {
        timeline.after(delay, action);
    }

    long nextTicket() {
        return ++ticket;
    }

    LegacySimHost find(MemberIdentity identity) {
        return hosts.stream()
                .filter(host -> host.config().self().equals(identity))
                .findFirst()
                .orElseThrow();
    }

    boolean isAddressBeyond(LegacySimHost host) {
        return segment.holders().stream().anyMatch(other -> other != host);
    }

    void traced(LegacySimHost host, LegacyEvent event, List<LegacyEffect> effects) {
        List<NoticeCode> codes = new ArrayList<>();
        for (LegacyEffect effect : effects) {
            if (effect instanceof LegacyEffect.Shared(Effect.Notice(var code, _, var text))) {
                codes.add(code);
                if (code == NoticeCode.STATE_CHANGED) {
                    trace.note(host, text);
                }
            }
        }
        trace.step(host.id(), event, effects, codes);
    }

    /// Whether two active nodes are accepted, because the cluster is a pair that was cut recently.
    boolean isExcused() {
        return now().isBefore(excused);
    }

    /// Checks that at most one host has the address.
    void check() {
        if (network.isCut() && hosts.size() == LEAST_NODES) {
            excused = now().plus(PAIR_HEALS);
        }
        List<Integer> holders = segment.holders().stream().map(SimulatedHost::id).toList();
        if (holders.size() > 1 && !isExcused()) {
            throw Violation.safety("the address is on " + holders);
        }
    }

    /// Changes a backend. At least one pool notices and asks for a failover. Returns the request.
    FailoverRequest changeBackend(Prng prng, Ratio noticing) {
        FailoverRequest request =
                new FailoverRequest(
                        prng.pick(List.of(FailoverKind.values())), 0, List.of(backend++ % 128));
        trace.note("all", LegacySimPool.nameOf(request) + " is due");
        LegacySimHost first = prng.pick(hosts);
        for (LegacySimHost host : hosts) {
            if (host == first || prng.chance(noticing)) {
                after(
                        prng.between(Duration.ZERO, Duration.ofMillis(800)),
                        () -> host.pool().want(request));
            }
        }
        return request;
    }

    // The run.

    /// Receives the steps of every process of a run.
    @FunctionalInterface
    public interface LifeWatcher {
        /// Called when a node's process starts, with the arguments of its core.
        ///
        /// @return receives each step of the core
        Consumer<RecordedStep<LegacyEvent, LegacyEffect>> begins(
                LegacyConfig config, MonotonicTime origin, WallTime wallAtOrigin);
    }

    /// Runs to the end without output and reports every process to `watcher`.
    public static SimulationResult run(SimulationOptions options, LifeWatcher watcher) {
        LegacyCore.Maker watched =
                (config, origin, wall) ->
                        SimulatedCore.watched(
                                LegacyCore.real(config, origin, wall),
                                watcher.begins(config, origin, wall));
        return new LegacySimulation(options, watched, Optional.empty(), false).run();
    }

    SimulationResult run() {
        SimulationResult result = trace.resultOf(options, this::play, () -> Duration.ZERO);
        String detail = result.detail().isEmpty() ? "" : ": " + result.detail();
        out.ifPresent(stream -> stream.println(result.kind() + detail));
        return result;
    }

    private void play() {
        trouble.begin();
        runUntil(options.duration().toNanos());
        trouble.end();
        runUntil(timeline.now() + SETTLING.toNanos());
        int active = requireSettled("not settled after " + SETTLING.toSeconds() + " s");
        for (int change = 0; change < CALM_CHANGES; change++) {
            FailoverRequest request = changeBackend(calm, Ratio.percent(50));
            runUntil(timeline.now() + CHANGING.toNanos());
            interlock.requireDone(LegacySimPool.nameOf(request), commandsOf(request));
        }
        interlock.requireRest();
        if (requireSettled("no longer settled") != active) {
            throw Violation.liveness("a settled cluster moved without a cause");
        }
    }

    private static List<InterlockLock> commandsOf(FailoverRequest request) {
        return request.kind() == FailoverKind.FAILBACK
                ? List.of(
                        InterlockLock.FAILBACK, InterlockLock.FAILOVER, InterlockLock.FOLLOW_MASTER)
                : List.of(InterlockLock.FAILOVER, InterlockLock.FOLLOW_MASTER);
    }

    private void runUntil(long nanos) {
        while (timeline.next() <= nanos) {
            timeline.runNext();
        }
        timeline.advanceTo(nanos);
    }

    private int requireSettled(String what) {
        List<Integer> active = new ArrayList<>();
        List<String> phases = new ArrayList<>();
        boolean settled = true;
        for (LegacySimHost host : hosts) {
            Optional<LegacyPhase> phase = host.phase();
            phases.add(phase + (segment.holds(host) ? " with the address" : ""));
            boolean leads = phase.equals(Optional.of(LegacyPhase.ACTIVE));
            if (leads) {
                active.add(host.id());
            }
            settled &= leads || phase.equals(Optional.of(LegacyPhase.STANDBY));
            settled &= leads == segment.holds(host);
        }
        if (!settled || active.size() != 1) {
            throw Violation.liveness(what + ": " + phases);
        }
        return active.getFirst();
    }
}
