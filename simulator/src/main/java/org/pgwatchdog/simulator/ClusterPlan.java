package org.pgwatchdog.simulator;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.pgwatchdog.core.model.NodeAddress;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.PoolConfig;
import org.pgwatchdog.core.model.WatchdogConfig;
import org.pgwatchdog.simulator.Profile.Trait;
import org.pgwatchdog.wire.auth.AuthMethod;
import org.pgwatchdog.wire.auth.PeerAuthentication;
import org.pgwatchdog.wire.auth.WatchdogKey;

/// The configuration of one simulated cluster, drawn from the seed.
///
/// @param configs one per node
/// @param keepalive the interval between two heartbeats
/// @param deadtime the silence after which a node counts as dead
/// @param signed whether packets are signed
/// @param databases whether pgpools and databases are simulated
/// @param natives the ids of the nodes that behave as natives do
/// @param ratesPpm how much faster than real time each node's clock runs, in millionths
record ClusterPlan(
        List<WatchdogConfig> configs,
        Duration keepalive,
        Duration deadtime,
        boolean signed,
        boolean databases,
        List<Integer> natives,
        List<Integer> ratesPpm) {
    /// How long the core lets an operation on the address run before it starts the opposite one anyway.
    static final Duration ESCALATION_PATIENCE = Duration.ofSeconds(5);

    private static final int WD_PORT = 9000;
    private static final int PGPOOL_PORT = 9999;

    /// The virtual IP; never a node's address.
    private static final String VIP = "10.0.9.100";

    ClusterPlan {
        configs = List.copyOf(configs);
        natives = List.copyOf(natives);
        ratesPpm = List.copyOf(ratesPpm);
    }

    static ClusterPlan draw(SimulationOptions options, Seed seed) {
        Prng prng = seed.derive("plan");
        boolean mixed = options.profile() == Profile.MIXED_CONFIGS;
        int keepaliveMillis = prng.pick(List.of(500, 1000, 2000));
        int deadtimeMillis = keepaliveMillis * prng.between(3, 8);
        boolean halfVotes = mixed && prng.chance(Ratio.percent(50));
        WatchdogConfig.Membership membership = mixed ? membership(prng) : FIXED;
        if (options.profile().has(Trait.WITNESS_STORE)) {
            membership = WatchdogConfig.Membership.WITH_WITNESS_STORE;
        }
        boolean databases = options.profile().has(Trait.DATABASES);
        WatchdogConfig.Failover failover =
                databases
                        ? failover(prng, options.profile().has(Trait.FENCING))
                        : WatchdogConfig.Failover.DEFAULT;
        boolean samePriority = !mixed || prng.chance(Ratio.percent(30));
        List<NodeAddress> addresses = new ArrayList<>();
        for (int id = 0; id < options.nodes(); id++) {
            addresses.add(
                    new NodeAddress(NodeId.of(id), SimHost.addressOf(id), WD_PORT, PGPOOL_PORT));
        }
        Clocks clocks = Clocks.draw(options, seed.derive("leases"));
        Optional<WatchdogConfig.Lease> lease =
                clocks.leased()
                        ? Optional.of(clocks.lease(Duration.ofMillis(deadtimeMillis)))
                        : Optional.empty();
        List<WatchdogConfig> configs = new ArrayList<>();
        for (int id = 0; id < options.nodes(); id++) {
            boolean witness = mixed && id > 0 && prng.chance(Ratio.percent(20));
            int priority = witness ? 0 : samePriority ? 1 : prng.between(1, 4);
            configs.add(
                    new WatchdogConfig(
                            NodeId.of(id),
                            addresses,
                            priority,
                            !witness,
                            VIP,
                            SimHost.addressOf(id) + ":" + PGPOOL_PORT + " Linux n" + id,
                            "4.7.0",
                            halfVotes,
                            membership,
                            failover,
                            poolConfig(addresses, databases),
                            ESCALATION_PATIENCE,
                            clocks.natives().contains(id) ? Optional.empty() : lease));
        }
        boolean signed = prng.chance(Ratio.percent(50));
        return new ClusterPlan(
                configs,
                Duration.ofMillis(keepaliveMillis),
                Duration.ofMillis(deadtimeMillis),
                signed,
                databases,
                clocks.natives(),
                clocks.ratesPpm());
    }

    /// Creates the authentication for packets. Each signer needs its own instance, because it caches the last
    /// signature.
    PeerAuthentication authentication() {
        return signed
                ? new PeerAuthentication(WatchdogKey.of("simulated"), AuthMethod.HMAC_SHA256)
                : PeerAuthentication.DISABLED;
    }

    /// Whether nodes use leases; those that behave as natives never do.
    boolean leased() {
        return lease().isPresent();
    }

    /// The lease duration of the nodes that have one.
    Optional<Duration> lease() {
        return configs.stream()
                .flatMap(config -> config.lease().stream())
                .map(WatchdogConfig.Lease::length)
                .findFirst();
    }

    boolean isNative(int id) {
        return natives.contains(id);
    }

    boolean hasNatives() {
        return !natives.isEmpty();
    }

    /// The part of a plan about time: leases, which nodes know them, and the speed of the clocks.
    private record Clocks(
            boolean leased,
            boolean tight,
            boolean shorterAmongPgwatchdogs,
            List<Integer> natives,
            List<Integer> ratesPpm) {
        /// The clock drift that leases allow for (`SafetyRules.CLOCK_RATE_DIVISOR`).
        private static final int RATE_MAX_PPM = 10_000;

        static Clocks draw(SimulationOptions options, Prng prng) {
            Profile profile = options.profile();
            boolean chosen = prng.chance(Ratio.percent(75));
            boolean leased = profile.has(Trait.ALWAYS_LEASES) || chosen;
            int most = prng.pick(List.of(0, 100, RATE_MAX_PPM));
            List<Integer> natives = new ArrayList<>();
            List<Integer> rates = new ArrayList<>();
            for (int id = 0; id < options.nodes(); id++) {
                rates.add(leased ? prng.pick(List.of(-most, 0, most)) : 0);
                if (profile == Profile.AMONG_NATIVES && prng.chance(Ratio.percent(40))) {
                    natives.add(id);
                }
            }
            if (profile == Profile.CLOCK_STEPS && prng.chance(Ratio.percent(30))) {
                natives.add(prng.below(options.nodes()));
            }
            boolean tight = prng.chance(Ratio.percent(30));
            boolean shorter =
                    profile == Profile.SHORTER_LEASES
                            || (profile.has(Trait.WITNESS_STORE) && prng.chance(Ratio.percent(30)));
            if (profile == Profile.SHORTER_LEASES && prng.chance(Ratio.percent(50))) {
                natives.add(prng.below(options.nodes()));
            }
            return new Clocks(leased, tight, shorter, natives, rates);
        }

        WatchdogConfig.Lease lease(Duration deadtime) {
            Duration length =
                    tight
                            ? deadtime.multipliedBy(9).dividedBy(10)
                            : WatchdogConfig.Lease.defaultLength(deadtime);
            return new WatchdogConfig.Lease(
                    length,
                    deadtime,
                    shorterAmongPgwatchdogs
                            ? Optional.of(WatchdogConfig.Lease.of(deadtime.dividedBy(2)))
                            : Optional.empty());
        }
    }

    int nodes() {
        return configs.size();
    }

    boolean halfVotes() {
        return configs.getFirst().halfVotes();
    }

    /// Whether absent nodes always count, so that two sides of a cut can never both have a majority.
    boolean fixedMembership() {
        WatchdogConfig.Membership membership = configs.getFirst().membership();
        return membership.equals(FIXED) || membership.witnessStore();
    }

    /// The number of standbys that a leader needs to raise the address while all nodes count (protocol v4, 10.4).
    int standbysNeeded() {
        return majorityOf(nodes(), halfVotes()) - 1;
    }

    /// The number of votes needed by protocol v4, 10.4. Computed here, because a checker must not use the code that it checks.
    static int majorityOf(int members, boolean halfVotes) {
        return members / 2 + (members % 2 == 1 || !halfVotes ? 1 : 0);
    }

    String describe() {
        return configs.stream()
                .map(config -> config.mayLead() ? Integer.toString(config.priority()) : "witness")
                .collect(Collectors.joining(" "));
    }

    private static final WatchdogConfig.Membership FIXED = WatchdogConfig.Membership.FIXED;

    private static WatchdogConfig.Membership membership(Prng prng) {
        return switch (prng.below(4)) {
            case 0 -> new WatchdogConfig.Membership(true, Duration.ZERO, Duration.ZERO);
            case 1 -> new WatchdogConfig.Membership(false, Duration.ofSeconds(20), Duration.ZERO);
            case 2 ->
                    new WatchdogConfig.Membership(
                            true, Duration.ofSeconds(30), Duration.ofSeconds(40));
            default -> FIXED;
        };
    }

    /// @param backed whether only a leader with a quorum may replace a primary
    private static WatchdogConfig.Failover failover(Prng prng, boolean backed) {
        return new WatchdogConfig.Failover(
                !prng.chance(Ratio.percent(10)) || backed,
                !prng.chance(Ratio.percent(15)),
                prng.chance(Ratio.percent(10)),
                true,
                false,
                WatchdogConfig.Failover.VOTE_LIFETIME_MIN);
    }

    private static PoolConfig poolConfig(List<NodeAddress> addresses, boolean databases) {
        return new PoolConfig(
                List.of(
                        new PoolConfig.Setting("health_check_period", 10),
                        new PoolConfig.Setting("health_check_max_retries", 3),
                        new PoolConfig.Setting("health_check_retry_delay", 1)),
                List.of(new PoolConfig.HealthCheck(20, 10, 3, 1, 10_000)),
                Collections.nCopies(
                        databases ? SimDatabases.COUNT : 1,
                        new PoolConfig.Backend("10.0.1.10", 5432)),
                addresses.stream()
                        .map(node ->
                                new PoolConfig.Node(node.host(), node.wdPort(), node.pgpoolPort()))
                        .toList());
    }
}
