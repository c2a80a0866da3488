package org.pgwatchdog.simulator;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// The kinds of faults in a run.
public enum Profile {
    /// No faults; only start, normal operation and small delays.
    CALM,
    /// Heartbeats are lost, duplicated and reordered.
    LOSSY_HEARTBEAT,
    /// Fewer than half of the nodes are cut off in both directions and come back.
    MINORITY_CUT,
    /// The leader is on the smaller side of a cut, or no side has a majority.
    MAJORITY_CUT,
    /// Links fail in one direction only.
    ASYMMETRIC,
    /// The leader is killed, stopped, loses power, or is cut off from hosts outside the cluster.
    FLAPPING_LEADER,
    /// Operations on the virtual IP are slow, fail or hang.
    SLOW_ESCALATION,
    /// Processes freeze and thaw.
    PAUSES,
    /// Nodes are stopped in order and started again, one after the other.
    ROLLING_RESTART,
    /// Different priorities, half votes, shrinking membership and witnesses, with all kinds of cluster faults.
    MIXED_CONFIGS,
    /// Leases with fast and slow clocks, all kinds of cluster faults, lost and slow votes, and pauses by operators.
    LEASES(Trait.ALWAYS_LEASES),
    /// Voters are restarted at once, some without their votes, while leaders are cut off or wrongly counted as dead.
    FORGETFUL_VOTERS(Trait.ALWAYS_LEASES),
    /// One fault at a time hits the leader of a settled cluster; another node must hold the address in time.
    TAKEOVERS(Trait.ALWAYS_LEASES),
    /// Leases in a cluster where some nodes behave as natives.
    AMONG_NATIVES(Trait.ALWAYS_LEASES),
    /// Databases die and come back, and pools are cut off from them. The watchdogs have no faults.
    DATABASES(Trait.DATABASES),
    /// The same, while leaders are killed, stopped, frozen and cut off.
    DATABASES_AND_LEADERS(Trait.DATABASES),
    /// Settings change while the cluster runs, by reloads and by restarts of one node after the other, so that nodes
    /// with different settings run together. With other faults.
    CHANGING_CONFIGS(Trait.DRAWN_LATER, Trait.ALWAYS_LEASES),
    /// Wall clocks are constantly set by up to an hour, with other faults. In some clusters one node behaves as a
    /// native.
    CLOCK_STEPS(Trait.DRAWN_LATER, Trait.ALWAYS_LEASES),
    /// Cloud route tables lead to the address. Their changes may take effect long after the call, while the leader
    /// changes.
    LATE_WRITES(Trait.DRAWN_LATER, Trait.ALWAYS_LEASES),
    /// Leaders are killed together with the guard of their address, which then stays until the kernel drops it.
    LOST_GUARDS(Trait.BY_NAME, Trait.ALWAYS_LEASES),
    /// Leaders use shorter times while the cluster has no native; nodes that behave as natives come and go.
    SHORTER_LEASES(Trait.BY_NAME, Trait.ALWAYS_LEASES),
    /// The nodes have never voted but cannot know that, and start one after the other. No other faults.
    NEW_CLUSTERS(Trait.BY_NAME, Trait.ALWAYS_LEASES),
    /// Leaders hand over or are stopped in order, and shortly afterwards a fault hits one of the nodes.
    HAND_OVERS(Trait.BY_NAME, Trait.ALWAYS_LEASES),
    /// Like [#LEASES], and the leader's process is restarted again and again.
    RESTARTS(Trait.BY_NAME, Trait.ALWAYS_LEASES),
    /// Each of the first three hosts has a database, whose node keeps it from accepting writes without a permit. All faults
    /// of databases and of leaders.
    FENCED_PRIMARIES(Trait.BY_NAME, Trait.ALWAYS_LEASES, Trait.DATABASES, Trait.FENCING),
    /// Two nodes and a witness store, which is slow, away, answers late or loses its record, with all faults of [#RESTARTS].
    WITNESS(Trait.BY_NAME, Trait.ALWAYS_LEASES, Trait.WITNESS_STORE),
    /// Like [#FENCED_PRIMARIES], with two nodes and a witness store.
    WITNESSED_PRIMARIES(
            Trait.BY_NAME,
            Trait.ALWAYS_LEASES,
            Trait.DATABASES,
            Trait.FENCING,
            Trait.WITNESS_STORE),
    /// Nodes with the protocol of Pgpool-II 3.3 and 3.4 are killed, stopped, frozen and cut off.
    LEGACY(Trait.BY_NAME, Trait.PROTOCOL_3),
    /// The same with delayed packets, clusters cut in two, nodes that forget, and overlapping faults.
    LEGACY_HARSH(Trait.BY_NAME, Trait.PROTOCOL_3);

    /// What sets a profile's clusters apart, besides their faults.
    enum Trait {
        /// No seed selects the profile; it runs only when requested by name.
        BY_NAME,
        /// The profile was added later. Such profiles take an equal share of seeds from all earlier ones, so that the remaining
        /// seeds keep their meaning.
        DRAWN_LATER,
        /// All runs use leases.
        ALWAYS_LEASES,
        /// Pgpools and databases are simulated.
        DATABASES,
        /// Nodes keep their databases from accepting writes without a permit.
        FENCING,
        /// Two nodes have a witness store.
        WITNESS_STORE,
        /// The nodes use the protocol of Pgpool-II 3.3 and 3.4.
        PROTOCOL_3
    }

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
    private final List<Trait> traits;

    Profile(Trait... traits) {
        this.traits = List.of(traits);
    }

    boolean has(Trait trait) {
        return traits.contains(trait);
    }

    /// The name on the command line, for example `minority-cut`.
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /// The profile with that name, if there is one.
    public static Optional<Profile> fromLabel(String label) {
        return Arrays.stream(values()).filter(profile -> profile.label().equals(label)).findFirst();
    }
}
