package org.pgwatchdog.replication.rules;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.pgwatchdog.replication.advice.Obstacle;
import org.pgwatchdog.replication.epoch.Epoch;
import org.pgwatchdog.replication.epoch.Promotions;

/// The conditions under which a failover may replace the server that an earlier promotion has chosen.
///
/// @param strays the servers whose timelines are not part of the cluster's history
record Replacement(Promotions promotions, List<Report> strays) {
    /// Whether every acknowledged commit lies before the position that the last promotion had to reach. The recorded standbys then need not be compared.
    ///
    /// The record of the replacement is stored only if the record is unchanged, so that promotion can no longer be verified afterwards.
    boolean needsOnlyRequiredWal() {
        Epoch epoch = promotions.epoch();
        return epoch.provesNoCommitSinceChoice() || incomplete().anyMatch(epoch::provesNoCommitOn);
    }

    /// Why the cluster must not continue from this standby; empty if it may.
    Optional<Obstacle> objection(Report furthest) {
        Epoch epoch = promotions.epoch();
        if (!epoch.isReachedBy(furthest)) {
            return Optional.of(
                    Obstacle.possibleLoss(
                            "backend "
                                    + epoch.primary()
                                    + " was chosen as the primary with the WAL up to "
                                    + epoch.required()
                                    + ", but the most advanced standby, backend "
                                    + furthest.backend()
                                    + ", lacks some of that WAL"));
        }
        return incomplete()
                .filter(id -> !epoch.provesNoCommitOn(id))
                .findFirst()
                .map(id ->
                        Obstacle.divergedHistories(
                                "backend "
                                        + id
                                        + " was promoted before it had replayed all required WAL, and may have acknowledged commits since"));
    }

    private Stream<Integer> incomplete() {
        return strays.stream().filter(promotions::isIncomplete).map(Report::backend);
    }
}
