package org.pgwatchdog.core.cluster;

import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.model.MonotonicTime;

/// Says, once for each change, whether the witness store works and what it is used for. Part of [Witness].
final class WitnessNotices {
    /// How long trouble must last before it is reported. Longer than two attempts, and than a start of both nodes.
    private static final Duration TROUBLE_PATIENCE = Duration.ofSeconds(12);

    private final ClusterState cluster;
    private boolean troubled;
    private MonotonicTime troubledSince = MonotonicTime.ZERO;
    private @Nullable String reported;
    private boolean supported;
    private boolean wasBehind;

    WitnessNotices(ClusterState cluster) {
        this.cluster = cluster;
    }

    /// The trouble that has been reported and is not over.
    Optional<String> trouble() {
        return Optional.ofNullable(reported);
    }

    /// @param trouble why the store could not stand in for a node now; empty if it could
    void trouble(Optional<String> trouble) {
        troubledSince = troubled ? troubledSince : cluster.now();
        troubled = trouble.isPresent();
        if (trouble.isEmpty()) {
            if (reported != null) {
                cluster.out().info(NoticeCode.WITNESS_FOUND, "the witness store works again");
            }
            reported = null;
        } else if (cluster.now().hasReached(troubledSince.plus(TROUBLE_PATIENCE))) {
            if (reported == null) {
                cluster.out()
                        .error(
                                NoticeCode.WITNESS_LOST,
                                "the witness store cannot replace the vote of a node: "
                                        + trouble.get()
                                        + "; if one node fails now, the other cannot hold the virtual IP");
            }
            reported = trouble.get();
        }
    }

    void use(boolean supports, boolean behind) {
        if (supports && !supported) {
            cluster.out()
                    .info(
                            NoticeCode.WITNESS_USED,
                            "the witness store supports this leader in place of the other node");
        }
        if (behind && !wasBehind) {
            cluster.out()
                    .error(
                            NoticeCode.WITNESS_BEHIND,
                            "the other node has been the leader on its own since the two"
                                    + " nodes were last connected, and may have newer data; until"
                                    + " it is back, this node does not fail over a backend and does"
                                    + " not let a fenced primary accept writes");
        }
        supported = supports;
        wasBehind = behind;
    }
}
