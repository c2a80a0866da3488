package org.pgwatchdog.tools.setup;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.pgwatchdog.replication.inspection.HostComparison;
import org.pgwatchdog.replication.rules.HostFinding;

/// What `setup` says about the differences between this host and the primary.
final class ComparisonReport {
    private static final int REPEATED_MAX = 5;

    private ComparisonReport() {}

    /// The lines for the report.
    ///
    /// @param ordersCopy whether this run would have the local server replaced by a base backup
    /// @throws SetupRefusal with all differences, if that base backup or the standby would fail
    static SetupReport of(HostComparison comparison, boolean ordersCopy) throws SetupRefusal {
        String primary = "the primary on " + comparison.primary().host();
        var lines = new SetupReport();
        if (comparison.findings().isEmpty()) {
            lines.add("this host does not differ from " + primary);
            return lines;
        }
        List<String> errors = new ArrayList<>();
        List<String> warnings = new ArrayList<>();
        lines.add("this host was compared with " + primary + ":");
        for (HostFinding finding : comparison.findings()) {
            String cause = finding.trouble().cause();
            switch (finding.kind()) {
                case INCONCLUSIVE, TIMED_OUT -> lines.explain("note: " + cause);
                case STANDBY_WOULD_FAIL -> {
                    errors.add("error: " + cause);
                    lines.explain(errors.getLast());
                }
                default -> {
                    warnings.add("warning: " + cause);
                    lines.explain(warnings.getLast());
                }
            }
            lines.add("    to do: " + finding.trouble().remedy());
        }
        if (ordersCopy && comparison.hasErrors()) {
            lines.add("nothing was changed. Correct the errors, then run this command again");
            throw new SetupRefusal(lines.lines());
        }
        repeatFirst(Stream.concat(errors.stream(), warnings.stream()).toList(), lines);
        return lines;
    }

    private static void repeatFirst(List<String> differences, SetupReport report) {
        int omitted = differences.size() - REPEATED_MAX;
        if (omitted > 1) {
            differences.subList(0, REPEATED_MAX).forEach(report::repeat);
            report.repeat("warning: " + omitted + " more differences are listed above");
        } else {
            differences.forEach(report::repeat);
        }
    }

    /// The lines for a host that is to get a base backup, if the comparison has failed. That is no reason to stop, because the
    /// hosts of a new cluster may be set up in any order.
    static SetupReport notCompared(String reason) {
        var lines = new SetupReport();
        lines.warn("this host was not compared with the primary: " + reason);
        lines.explain(
                "  to do: nothing, if the primary is a new, unchanged server. Otherwise, set up the primary's host"
                        + " first, and run this command again before you start pgwatchdog here");
        return lines;
    }
}
