package org.pgwatchdog.core.legacy;

import java.util.Optional;
import org.pgwatchdog.core.legacy.message.LegacyStatus;
import org.pgwatchdog.core.model.MonotonicTime;

/// This node is a standby (protocol v3, 10.2 and 10.3). When no node is active, the oldest stands for election. The
/// others wait for it, but not for ever.
final class StandbyState implements LegacyState {
    private final LegacyNode node;
    private final MonotonicTime notBefore;

    StandbyState(LegacyNode node) {
        this(node, MonotonicTime.ZERO);
    }

    /// @param notBefore the earliest time for another candidacy, after one was refused
    StandbyState(LegacyNode node, MonotonicTime notBefore) {
        this.node = node;
        this.notBefore = notBefore;
    }

    @Override
    public LegacyPhase phase() {
        return LegacyPhase.STANDBY;
    }

    @Override
    public String why() {
        return node.members()
                .master()
                .map(master -> "node " + master + " is active")
                .orElse("no node is active");
    }

    @Override
    public void enter() {
        node.forgetRivals();
        node.show(LegacyStatus.NORMAL);
    }

    @Override
    public Optional<LegacyState> next() {
        Optional<String> unfit = node.eligibility().unfit();
        if (unfit.isPresent()) {
            return Optional.of(new DownState(node, unfit.get()));
        }
        if (node.members().master().isPresent() || node.ballot().isGiven()) {
            return Optional.empty();
        }
        boolean mine =
                node.rules()
                        .mayStand(
                                node.members().amOldest(),
                                node.now().hasReached(node.patienceEnds()));
        if (!mine || node.isHeldBack() || !node.now().hasReached(notBefore)) {
            return Optional.empty();
        }
        if (!node.quorum().couldBeEnough(node.members().live())) {
            node.complainOfMinority(node.members().live());
            return Optional.empty();
        }
        return Optional.of(new CandidateState(node));
    }

    @Override
    public MonotonicTime deadline() {
        return node.members().master().isPresent()
                ? MonotonicTime.NEVER
                : notBefore.ifAfter(node.now()).earlierOf(node.patienceEnds().ifAfter(node.now()));
    }
}
