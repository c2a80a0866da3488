package org.pgwatchdog.tools.setup;

import java.util.ArrayList;
import java.util.List;
import org.pgwatchdog.replication.inspection.HostComparison;
import org.pgwatchdog.replication.rules.HostFinding;

/// What `setup` says about the differences between this host and the primary.
final class ComparisonReport {
    private ComparisonReport() {}

    /// The lines for the report.
    ///
    /// @param ordersCopy whether this run would have the local server replaced by a base backup
    /// @throws SetupRefusal with all differences, if that base backup or the standby would fail
    static List<String> of(HostComparison comparison, boolean ordersCopy) throws SetupRefusal {
        String primary = "the primary on " + comparison.primary().host();
        if (comparison.findings().isEmpty()) {
            return List.of("this host does not differ from " + primary);
        }
        List<String> lines = new ArrayList<>();
        lines.add("this host was compared with " + primary + ":");
        for (HostFinding finding : comparison.findings()) {
            String label =
                    switch (finding.kind()) {
                        case STANDBY_WOULD_FAIL -> "error";
                        case INCONCLUSIVE, TIMED_OUT -> "note";
                        default -> "warning";
                    };
            lines.add("  " + label + ": " + finding.trouble().cause());
            lines.add("    to do: " + finding.trouble().remedy());
        }
        if (ordersCopy && comparison.hasErrors()) {
            lines.add("nothing was changed. Correct the errors, then run this command again");
            throw new SetupRefusal(lines);
        }
        return lines;
    }

    /// The lines for a host that is to get a base backup, if the comparison has failed. That is no reason to stop, because the
    /// hosts of a new cluster may be set up in any order.
    static List<String> notCompared(String reason) {
        return List.of(
                "warning: this host was not compared with the primary: " + reason,
                "    to do: nothing, if the primary is a new, unchanged server. Otherwise, set up the primary's host"
                        + " first, and run this command again before you start pgwatchdog here");
    }
}
