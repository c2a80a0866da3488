package org.pgwatchdog.daemon.failover;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pgwatchdog.database.PrimaryFence;

class UnpermittedPrimariesTest {
    @TempDir Path data;

    private FencedHost host() {
        return new LocalFencedHost(List.of(new PrimaryFence.Server(1, data)), data);
    }

    @BeforeEach
    void promoteFromTimelineTwoToFive() throws IOException {
        Files.writeString(
                Files.createDirectory(data.resolve("pg_wal")).resolve("00000005.history"),
                "1\t0/3000000\tno recovery target specified\n\n2\t0/5000000\tno recovery target specified\n");
    }

    @Test
    void mistakenPromotionDoesNotOutrankThePrimaryUntilItIsPermitted() {
        UnpermittedPrimaries servers = new UnpermittedPrimaries(_ -> true);

        assertThat(servers.promoted(1)).isTrue();

        assertThat(servers.timelineOfRunning(1, host())).isEqualTo(2);
        assertThat(servers.timelineOfStopped(1, 5)).isZero();
        assertThat(servers.permitted(1)).isTrue();
        assertThat(servers.timelineOfRunning(1, host())).isEqualTo(5);
        assertThat(servers.timelineOfStopped(1, 5)).isEqualTo(5);
    }

    @Test
    void mistakenPromotionIsRememberedAcrossARestartUntilItIsPermitted(@TempDir Path state) {
        UnpermittedPrimaries before = new UnpermittedPrimaries(_ -> true);
        assertThat(before.promoted(1)).isTrue();
        new StrayPromotionMarkers(state, List.of(1)).store(before.mistaken());

        UnpermittedPrimaries after = new UnpermittedPrimaries(_ -> true);
        StrayPromotionMarkers markers = new StrayPromotionMarkers(state, List.of(1));
        after.restore(markers.stored());
        assertThat(after.timelineOfRunning(1, host())).isEqualTo(2);

        after.permitted(1);
        markers.store(after.mistaken());
        assertThat(state).isEmptyDirectory();
    }

    /// The server is rewound or copied to timeline 2, or is promoted again to timeline 6.
    @ParameterizedTest
    @ValueSource(ints = {2, 6})
    void mistakeIsForgottenWhenTheServerLeavesItsTimeline(int later, @TempDir Path state) {
        UnpermittedPrimaries before = new UnpermittedPrimaries(_ -> true);
        assertThat(before.promoted(1)).isTrue();
        assertThat(before.reviewMistake(1, 5)).isFalse();
        new StrayPromotionMarkers(state, List.of(1)).store(before.mistaken());

        UnpermittedPrimaries after = new UnpermittedPrimaries(_ -> true);
        after.restore(new StrayPromotionMarkers(state, List.of(1)).stored());

        assertThat(after.reviewMistake(1, 0)).as("unreadable files").isFalse();
        assertThat(after.mistaken()).isEqualTo(Map.of(1, 5));
        assertThat(after.reviewMistake(1, later)).isTrue();
        assertThat(after.mistaken()).isEmpty();
    }

    /// Release 0.3.0 writes empty markers.
    @ParameterizedTest
    @ValueSource(strings = {"", "damaged"})
    void markerWithoutATimelineAppliesToTheCurrentOne(String text, @TempDir Path state)
            throws IOException {
        Files.writeString(state.resolve("backend-1.promoted-by-mistake"), text);
        UnpermittedPrimaries servers = new UnpermittedPrimaries(_ -> true);
        servers.restore(new StrayPromotionMarkers(state, List.of(1)).stored());

        assertThat(servers.reviewMistake(1, 5)).isFalse();

        assertThat(servers.mistaken()).isEqualTo(Map.of(1, 5));
    }

    @Test
    void orderedPromotionEndsAMistake() {
        UnpermittedPrimaries servers = new UnpermittedPrimaries(_ -> false);
        servers.restore(Map.of(1, 2));

        assertThat(servers.promoted(1)).isFalse();

        assertThat(servers.mistaken()).isEmpty();
        assertThat(servers.timelineOfStopped(1, 5)).isZero();
    }

    @Test
    void promotionByAScriptCountsWhileTheServerRuns() {
        UnpermittedPrimaries servers = new UnpermittedPrimaries(_ -> false);

        assertThat(servers.promoted(1)).isFalse();

        assertThat(servers.timelineOfRunning(1, host())).isEqualTo(5);
        assertThat(servers.timelineOfStopped(1, 5)).isZero();
        assertThat(servers.permitted(1)).isFalse();
    }
}
