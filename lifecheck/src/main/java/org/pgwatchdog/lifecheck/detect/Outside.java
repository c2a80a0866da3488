package org.pgwatchdog.lifecheck.detect;

import java.util.Optional;

/// The network isolation detector, which uses hosts outside the cluster (`np_targets`) to decide whether this node is
/// isolated. Not thread-safe.
///
/// The node is not isolated as long as at least one host responds. It is isolated if no host responds for several
/// consecutive rounds. If the node has never reached any host, the first failed round is enough.
public final class Outside {
    private final int rounds;
    private boolean everReached;
    private boolean lost;
    private int missed;

    /// @param rounds the number of failed rounds in a row that mean a loss, 1 or more
    public Outside(int rounds) {
        if (rounds < 1) {
            throw new IllegalArgumentException(rounds + " rounds cannot show a loss");
        }
        this.rounds = rounds;
    }

    /// Handles one round of checks.
    ///
    /// @param anyAnswered whether at least one host answered
    public Optional<Reach> observe(boolean anyAnswered) {
        if (anyAnswered) {
            everReached = true;
            missed = 0;
            return become(false);
        }
        missed = Math.min(missed + 1, rounds);
        return missed >= rounds || !everReached ? become(true) : Optional.empty();
    }

    /// True while no host answers.
    public boolean isLost() {
        return lost;
    }

    private Optional<Reach> become(boolean nowLost) {
        if (nowLost == lost) {
            return Optional.empty();
        }
        lost = nowLost;
        return Optional.of(lost ? Reach.LOST : Reach.REACHED);
    }
}
