package org.pgwatchdog.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.VoteRecord;
import org.pgwatchdog.core.rules.SafetyRules;

/// Each rule of the witness store is needed: a cluster in which it is broken is caught within some seeds.
@Tag("slow")
@Tag("night")
final class WitnessMutantsTest {
    private static final int SEEDS_MAX = 2000;

    /// @param firstSeed one that shows it today, which saves the search
    record Mutant(
            String name,
            Profile profile,
            long firstSeed,
            Function<SimulationOptions, SimulationResult> run) {
        Mutant(String name, Profile profile, long firstSeed, SafetyRules rules) {
            this(
                    name,
                    profile,
                    firstSeed,
                    options -> SilentRun.of(options, SimulatedCore.with(rules)));
        }

        boolean isCaughtBy(long seed) {
            return run.apply(new SimulationOptions(2, seed, SilentRun.SHORT, profile)).kind()
                    == SimulationResult.Kind.SAFETY;
        }
    }

    static final List<Mutant> ALL =
            List.of(
                    new Mutant(
                            "a promise in the store binds nobody",
                            Profile.WITNESS,
                            3,
                            new SafetyRules() {
                                @Override
                                public MonotonicTime witnessBoundUntil(
                                        MonotonicTime firstSeen, Duration promise) {
                                    return firstSeen;
                                }
                            }),
                    new Mutant(
                            "a renewed promise is not waited for anew",
                            Profile.WITNESS,
                            3,
                            new SafetyRules() {
                                @Override
                                public boolean isRenewed(boolean otherVersion) {
                                    return false;
                                }
                            }),
                    new Mutant(
                            "a store counts that has lost its record",
                            Profile.WITNESS,
                            32,
                            new SafetyRules() {
                                @Override
                                public boolean witnessCounts(
                                        List<NodeId> enrolled, NodeId self, NodeId other) {
                                    return true;
                                }
                            }),
                    new Mutant(
                            "the store votes in any term",
                            Profile.WITNESS,
                            50,
                            new SafetyRules() {
                                @Override
                                public boolean witnessMayPromise(
                                        VoteRecord record,
                                        long term,
                                        NodeId leader,
                                        boolean elected) {
                                    return true;
                                }
                            }),
                    new Mutant(
                            "the store ignores conditions",
                            Profile.WITNESS,
                            5,
                            options ->
                                    SilentRun.of(
                                            options,
                                            (SimCluster cluster) ->
                                                    cluster.witnessStore.neverCompare())),
                    new Mutant(
                            "a node that is behind changes the backends",
                            Profile.WITNESSED_PRIMARIES,
                            60,
                            new SafetyRules() {
                                @Override
                                public boolean mayActAlone(Optional<NodeId> ahead, NodeId self) {
                                    return true;
                                }
                            }));

    @TestFactory
    Stream<DynamicTest> isCaught() {
        return ALL.stream()
                .map(mutant -> DynamicTest.dynamicTest(mutant.name(), () -> requireCaught(mutant)));
    }

    private static void requireCaught(Mutant mutant) {
        LongStream seeds = LongStream.range(mutant.firstSeed(), mutant.firstSeed() + SEEDS_MAX);
        assertThat(seeds.anyMatch(mutant::isCaughtBy)).isTrue();
    }
}
