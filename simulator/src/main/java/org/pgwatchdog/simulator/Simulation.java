package org.pgwatchdog.simulator;

import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.pgwatchdog.core.RecordedStep;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.model.VoterMemory;
import org.pgwatchdog.core.model.WatchdogConfig;
import org.pgwatchdog.simulator.Profile.Trait;

/// One run of a whole cluster in virtual time. In the first phase the faults of a profile occur, and safety is checked
/// after every event. Then everything is repaired, and the cluster must settle within a computed time and stay settled.
public final class Simulation {
    /// Maximum delay between the starts of the nodes.
    private static final Duration START_SPREAD = Duration.ofSeconds(3);

    /// How long a settled cluster is observed; it must not change any more.
    private static final Duration QUIET = Duration.ofSeconds(45);

    private final SimulationOptions options;
    private final LongSupplier nanoTime;
    private SimulatedCore.Maker coreMaker;
    private boolean everyStep;
    private Consumer<SimCluster> arrangement = _ -> {};

    public Simulation(SimulationOptions options) {
        this(options, () -> 0);
    }

    /// Creates a run that also reports its speed.
    ///
    /// @param nanoTime the caller's clock, for example `System::nanoTime`; it has no influence on the run
    public Simulation(SimulationOptions options, LongSupplier nanoTime) {
        this(options, SimulatedCore::real, nanoTime);
    }

    Simulation(SimulationOptions options, SimulatedCore.Maker coreMaker, LongSupplier nanoTime) {
        this.options = options;
        this.coreMaker = coreMaker;
        this.nanoTime = nanoTime;
    }

    /// Prints every step with its effects, not only transitions, to analyse one seed.
    public Simulation everyStep() {
        everyStep = true;
        return this;
    }

    /// Receives the steps of every pgwatchdog process of the run, each process separately.
    @FunctionalInterface
    public interface LifeWatcher {
        /// Called when a node's process starts, with the arguments of its core.
        ///
        /// @return receives each step of the core
        Consumer<RecordedStep<Event, Effect>> begins(
                WatchdogConfig config, int firstCommandId, VoterMemory memory);
    }

    /// Reports every process to `watcher`. This does not change the run.
    public Simulation watchedBy(LifeWatcher watcher) {
        SimulatedCore.Maker maker = coreMaker;
        coreMaker =
                (config, firstCommandId, memory) ->
                        SimulatedCore.watched(
                                maker.make(config, firstCommandId, memory),
                                watcher.begins(config, firstCommandId, memory));
        return this;
    }

    /// Replaces the judges that decide on repairs of route tables (profile `late-writes`).
    ///
    /// @param repairedWithin the time limit for a repair
    public Simulation judgedBy(RouteJudge.Maker judges, Duration repairedWithin) {
        return arranged(cluster -> cluster.routes.judgedBy(judges, repairedWithin));
    }

    /// Changes the simulated world before the run begins.
    Simulation arranged(Consumer<SimCluster> more) {
        arrangement = arrangement.andThen(more);
        return this;
    }

    /// Runs to the end and prints options, transitions and the result.
    public SimulationResult run(PrintStream out) {
        return run(Optional.of(out));
    }

    /// Runs to the end without output; the result is the same.
    public SimulationResult run() {
        return run(Optional.empty());
    }

    private SimulationResult run(Optional<PrintStream> out) {
        if (options.profile().has(Trait.PROTOCOL_3)) {
            return new LegacySimulation(options, LegacyCore::real, out, everyStep).run();
        }
        Seed seed = new Seed(options.seed());
        ClusterPlan plan = ClusterPlan.draw(options, seed);
        VirtualScheduler timeline = new VirtualScheduler();
        Trace trace = new Trace(timeline, out, everyStep);
        SimCluster cluster = new SimCluster(plan, seed, coreMaker, timeline, trace);
        arrange(cluster);
        Nemesis nemesis = new Nemesis(cluster, seed.derive("nemesis"), options.profile());
        out.ifPresent(stream -> printOptions(stream, cluster, nemesis));
        long started = nanoTime.getAsLong();
        SimulationResult result =
                trace.resultOf(
                        options,
                        () -> play(cluster, nemesis, seed.derive("start")),
                        cluster::longestOverlap);
        long took = nanoTime.getAsLong() - started;
        out.ifPresent(stream -> printVerdict(stream, result, took));
        return result;
    }

    private void arrange(SimCluster cluster) {
        if (options.profile() == Profile.CLOCK_STEPS) {
            cluster.wallClocks.stampPackets();
            cluster.wallClocks.begin(WallClocks.STEP_MAX);
        }
        if (options.profile() == Profile.LATE_WRITES) {
            cluster.routes.begin();
        }
        if (options.profile() == Profile.LOST_GUARDS) {
            cluster.guardsDieToo = true;
        }
        if (options.profile().has(Trait.FENCING)) {
            cluster.primaries.begin();
        }
        if (options.profile() == Profile.NEW_CLUSTERS) {
            cluster.firstAddress.begin();
        }
        arrangement.accept(cluster);
    }

    private void play(SimCluster cluster, Nemesis nemesis, Prng prng) {
        VirtualScheduler timeline = cluster.timeline;
        for (SimHost host : cluster.hosts) {
            timeline.after(prng.between(Duration.ZERO, startSpread()), () -> cluster.start(host));
        }
        if (cluster.plan.databases()) {
            cluster.databaseFaults.begin();
        }
        nemesis.begin();
        cluster.runUntil(options.duration().toNanos());
        nemesis.end();
        StabilisationBound bound = StabilisationBound.of(cluster);
        cluster.runUntil(timeline.now() + bound.total().toNanos());
        requireSettled(cluster, "not settled " + bound.total().toSeconds() + " s after the faults");
        if (cluster.plan.databases()) {
            cluster.databaseFaults.requireReplacement();
            requireSettled(cluster, "not settled after the failover");
        }
        String states = FinalChecker.states(cluster);
        cluster.runUntil(timeline.now() + QUIET.toNanos());
        requireSettled(cluster, "no longer settled");
        if (!FinalChecker.states(cluster).equals(states)) {
            throw Violation.liveness("a settled cluster moved without a cause");
        }
    }

    private Duration startSpread() {
        return options.profile() == Profile.NEW_CLUSTERS ? FirstAddress.START_SPREAD : START_SPREAD;
    }

    private static void requireSettled(SimCluster cluster, String what) {
        List<String> complaints = FinalChecker.complaints(cluster);
        if (!complaints.isEmpty()) {
            throw Violation.liveness(what + ": " + String.join("; ", complaints));
        }
    }

    private void printOptions(PrintStream out, SimCluster cluster, Nemesis nemesis) {
        ClusterPlan plan = cluster.plan;
        StabilisationBound bound = StabilisationBound.of(cluster);
        row(out, "nodes", options.nodes());
        row(out, "seed", options.seed());
        row(out, "hours", options.hoursText());
        row(out, "profile", options.profile().label());
        row(out, "faults", nemesis.faults());
        row(out, "priorities", plan.describe());
        if (plan.databases()) {
            row(out, "failover", plan.configs().getFirst().failover());
        }
        row(out, "half votes", plan.halfVotes());
        row(out, "lease", plan.lease().map(lease -> lease.toMillis() + " ms").orElse("none"));
        row(out, "clock rates", plan.ratesPpm() + " ppm");
        row(out, "natives", plan.natives());
        row(out, "membership", plan.configs().getFirst().membership());
        row(out, "keepalive", plan.keepalive().toMillis() + " ms");
        row(out, "deadtime", plan.deadtime().toMillis() + " ms");
        row(out, "signed", plan.signed());
        row(out, "settle within", bound.total().toMillis() / 1000.0 + " s = " + bound);
        out.println();
    }

    private static void row(PrintStream out, String name, Object value) {
        out.println(String.format(Locale.ROOT, "%-14s %s", name, value));
    }

    private static void printVerdict(PrintStream out, SimulationResult result, long tookNanos) {
        out.println();
        if (result.ok()) {
            row(out, "OK", "settled, " + result.steps() + " steps");
            row(out, "two holders", result.longestOverlap().toMillis() + " ms at most");
        } else {
            row(out, result.kind().name(), result.detail());
            row(out, "seed", result.options().seed());
            row(out, "profile", result.options().profile().label());
            row(out, "replay", result.options().replayCommand());
        }
        if (tookNanos > 0) {
            double hours = result.simulated().toMillis() / 3_600_000.0;
            row(
                    out,
                    "rate",
                    String.format(
                            Locale.ROOT,
                            "%.1f simulated hours per second",
                            hours * 1e9 / tookNanos));
        }
    }
}
