package org.pgwatchdog.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.core.effect.NoticeCode;

/// A hundred clusters in trouble. More: `pgwatchdog simulate`, or `-Dsimulator.seeds=10000`.
@Tag("slow")
final class SeedsTest {
    private static final long FIRST_SEED = 0;
    private static final int SEEDS = Integer.getInteger("simulator.seeds", 100);

    /// What runs that never reach these prove nothing about.
    private static final Set<NoticeCode> MUST_HAPPEN =
            EnumSet.of(
                    NoticeCode.STATE_CHANGED,
                    NoticeCode.LEADER_CHANGED,
                    NoticeCode.QUORUM_CHANGED,
                    NoticeCode.PEER_FOUND,
                    NoticeCode.PEER_LOST,
                    NoticeCode.PEER_SHUTDOWN,
                    NoticeCode.PEER_LOST_US,
                    NoticeCode.PEER_FOUND_US,
                    NoticeCode.MEMBERSHIP_REVOKED,
                    NoticeCode.MEMBERSHIP_RESTORED,
                    NoticeCode.SPLIT_BRAIN,
                    NoticeCode.RESIGNED,
                    NoticeCode.ELECTION_REJECTED,
                    NoticeCode.ESCALATION_STARTED,
                    NoticeCode.ESCALATION_DONE,
                    NoticeCode.ESCALATION_FAILED,
                    NoticeCode.DEESCALATION_STARTED,
                    NoticeCode.DEESCALATION_DONE,
                    NoticeCode.DEESCALATION_FAILED,
                    NoticeCode.BEACON_MISSED,
                    NoticeCode.LEADER_SILENT,
                    NoticeCode.VIP_VANISHED,
                    NoticeCode.NETWORK_TROUBLE,
                    NoticeCode.NETWORK_BACK,
                    NoticeCode.LOCAL_PGPOOL_DOWN,
                    NoticeCode.LOCAL_PGPOOL_UP,
                    NoticeCode.OUTSIDE_LOST,
                    NoticeCode.OUTSIDE_REACHED,
                    NoticeCode.SWITCHOVER,
                    NoticeCode.TERM_WON,
                    NoticeCode.LEASE_GAINED,
                    NoticeCode.LEASE_LOST,
                    NoticeCode.LATE_WAKE,
                    NoticeCode.VOTE_CAST,
                    NoticeCode.VOTE_DEFERRED,
                    NoticeCode.VOTE_NOT_STORED,
                    NoticeCode.ABSTAINING,
                    NoticeCode.PEER_DEAD,
                    NoticeCode.PAUSED,
                    NoticeCode.RELOADED,
                    NoticeCode.FAILOVER_DECIDED,
                    NoticeCode.FAILOVER_STARTED,
                    NoticeCode.FAILOVER_RESUMED,
                    NoticeCode.FAILOVER_EXPIRED,
                    NoticeCode.FAILOVER_ENDED,
                    NoticeCode.BACKENDS_SYNCED,
                    NoticeCode.SHUTTING_DOWN);

    @Test
    void everySeedKeepsItsPromisesAndTogetherTheyReachWhatMatters() {
        Map<NoticeCode, Long> reached = new EnumMap<>(NoticeCode.class);
        Map<Profile, Integer> profiles = new EnumMap<>(Profile.class);
        for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
            SimulationResult result = SilentRun.of(SilentRun.drawn(seed));
            assertThat(result.ok()).as(() -> SilentRun.report(result)).isTrue();
            result.notices().forEach((code, count) -> reached.merge(code, count, Long::sum));
            profiles.merge(result.options().profile(), 1, Integer::sum);
        }
        assertThat(reached.keySet()).containsAll(MUST_HAPPEN);
        assertThat(profiles.keySet()).containsExactlyElementsOf(SimulationOptions.DRAWN);
    }
}
