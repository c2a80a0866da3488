package org.pgwatchdog.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.rules.SafetyRules;

/// Whatever happens to databases, hosts, leaders and the network: two databases never accept writes at the same time, and
/// afterwards the right one does.
@Tag("slow")
@Tag("ci")
final class FencedPrimariesTest {
    /// Faults that need three things at once show in one seed of some hundreds, so `./test night` runs thousands.
    private static final int SEEDS = Integer.getInteger("primaries.seeds", 25);

    /// The mutants show within the first few dozen seeds.
    private static final int MUTANT_SEEDS = 400;

    private static final Map<String, SafetyRules> MUTANTS = new LinkedHashMap<>();

    static {
        MUTANTS.put(
                "a permit counts from when it is heard",
                new SafetyRules() {
                    @Override
                    public MonotonicTime permitStart(MonotonicTime answered, MonotonicTime heard) {
                        return heard;
                    }
                });
        MUTANTS.put(
                "a primary is replaced whatever its permit",
                new SafetyRules() {
                    @Override
                    public boolean isPermitOver(MonotonicTime now, MonotonicTime until) {
                        return true;
                    }
                });
        MUTANTS.put(
                "permits of earlier leaders are forgotten",
                new SafetyRules() {
                    @Override
                    public Duration inheritedPermit(Duration longest) {
                        return Duration.ZERO;
                    }
                });
    }

    @Test
    void neverDoTwoDatabasesAcceptWrites() {
        long fenced = 0;
        for (long seed = 0; seed < SEEDS; seed++) {
            SimulationResult result = SilentRun.of(SilentRun.three(Profile.FENCED_PRIMARIES, seed));
            assertThat(result.ok()).as(() -> SilentRun.report(result)).isTrue();
            fenced += result.notices().getOrDefault(NoticeCode.PRIMARY_FENCED, 0L);
        }
        assertThat(fenced).isGreaterThan(SEEDS);
    }

    /// A leader that is elected again, a report that is out of date, a stale primary beside an absent host.
    @ParameterizedTest
    @ValueSource(
            longs = {
                145, 383, 672, 751, 766, 839, 913, 980, 1034, 1067, 2093, 2151, 2218, 2827, 2832,
                3398
            })
    void rareOrdersOfEventsKeepTheRules(long seed) {
        SimulationResult result = SilentRun.of(SilentRun.three(Profile.FENCED_PRIMARIES, seed));

        assertThat(result.ok()).as(() -> SilentRun.report(result)).isTrue();
    }

    /// The search begins at a seed that is known to show the fault, and goes on if the simulation has changed.
    @ParameterizedTest
    @CsvSource({
        "a permit counts from when it is heard, 61",
        "a primary is replaced whatever its permit, 18",
        "permits of earlier leaders are forgotten, 46"
    })
    void aBrokenRuleIsNoticed(String name, long firstSeed) {
        for (long seed = firstSeed; seed < firstSeed + MUTANT_SEEDS; seed++) {
            SimulationResult result =
                    SilentRun.of(
                            SilentRun.three(Profile.FENCED_PRIMARIES, seed),
                            SimulatedCore.with(MUTANTS.get(name)));
            if (!result.ok()) {
                assertThat(result.kind()).isEqualTo(SimulationResult.Kind.SAFETY);
                return;
            }
        }
        throw new AssertionError("nobody noticed: " + name);
    }
}
