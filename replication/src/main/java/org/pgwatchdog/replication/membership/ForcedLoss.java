package org.pgwatchdog.replication.membership;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.replication.rules.ClusterRecord;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.SynchronousMode;

/// What a cluster loses if it continues on a minority of its hosts.
///
/// @param record the latest version that the survivors know
/// @param keepsPrimary whether the recorded primary keeps its role
/// @param survivors the reports of the remaining standbys
/// @param lastPrimary the last report of the primary that any of them has seen
public record ForcedLoss(
        ClusterRecord record,
        List<Integer> kept,
        boolean keepsPrimary,
        List<Report> survivors,
        Report lastPrimary) {
    /// Returns sentences for the operator.
    ///
    /// @param lastCommit the time of the last commit in the survivor's WAL; empty if none was found
    public List<String> describe(SynchronousMode mode, Optional<String> lastCommit) {
        List<String> lines =
                new ArrayList<>(
                        List.of(
                                known(),
                                "it cannot be known whether the other hosts went on after their last contact with this one; any commits of that time are lost"));
        lastCommit.ifPresent(time ->
                lines.add(
                        1,
                        "the last commit that is kept is from "
                                + time
                                + ", by the clock of the primary that wrote it"));
        if (kept.size() == 1) {
            lines.add(
                    "commits will be stored on one host only until you add another"
                            + (mode == SynchronousMode.STRICT
                                    ? ", although replication_synchronous is strict"
                                    : ""));
        }
        return lines;
    }

    private String known() {
        if (keepsPrimary) {
            return "backend "
                    + record.primary()
                    + " is the latest known primary, and keeps all its commits";
        }
        String promoted =
                "the primary, backend "
                        + record.primary()
                        + ", is treated as lost, and the most advanced remaining standby is promoted; ";
        long elsewhere =
                record.standbys().stream()
                        .filter(id ->
                                survivors.stream()
                                        .noneMatch(one -> one.backend() == id && one.answers()))
                        .count();
        if (!record.standbys().isEmpty() && elsewhere < record.confirmations()) {
            return promoted + "it has every commit that is known to have been acknowledged";
        }
        long bytes =
                survivors.stream()
                        .filter(Report::answers)
                        .mapToLong(one -> lastPrimary.position().offset() - one.position().offset())
                        .min()
                        .orElse(0);
        return promoted
                + "acknowledged commits that only the other hosts have are lost"
                + (bytes > 0
                        ? " (at least " + bytes + " bytes of WAL are missing)"
                        : " (their amount is unknown)");
    }
}
