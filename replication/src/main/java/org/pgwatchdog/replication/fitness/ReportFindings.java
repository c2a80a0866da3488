package org.pgwatchdog.replication.fitness;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pgwatchdog.replication.rules.Details.Flag;
import org.pgwatchdog.replication.rules.HostFinding;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.SynchronousStandbys;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.replication.rules.Trouble.Code;

/// The findings that follow from the reports of the servers, and therefore need no check of their own.
public final class ReportFindings {
    private ReportFindings() {}

    /// What would keep a standby from taking part in a failover although it may still stream. The texts are those of the report, so
    /// that the status shows each problem once.
    public static List<HostFinding> ofStandby(Report report) {
        if (!report.is(Report.State.STANDBY)) {
            return List.of();
        }
        List<HostFinding> found = new ArrayList<>();
        if (report.trouble().code() == Code.DISK_FULL) {
            found.add(finding(FindingKind.VOLUME_FULL, report, report.trouble()));
        }
        report.details()
                .warning(Code.CONFIGURATION_ERROR)
                .filter(_ -> report.has(Flag.RELOAD_FAILS))
                .map(error -> finding(FindingKind.IGNORES_RELOADS, report, error))
                .ifPresent(found::add);
        report.details()
                .warning(Code.WAL_DAMAGED)
                .map(damage -> finding(FindingKind.WAL_DAMAGED, report, damage))
                .ifPresent(found::add);
        if (report.has(Flag.RECOVERY_TARGET)) {
            Trouble target =
                    report.details()
                            .warning(Code.RECOVERY_TARGET)
                            .orElse(
                                    new Trouble(
                                            Code.RECOVERY_TARGET,
                                            "the server still runs with a recovery target that its configuration no longer has",
                                            "restart it"));
            found.add(finding(FindingKind.RECOVERY_TARGET, report, target));
        }
        return found;
    }

    private static HostFinding finding(FindingKind kind, Report report, Trouble trouble) {
        return kind.onBackend(report.backend(), trouble.cause(), trouble.remedy());
    }

    /// The differences in the parameters on which replication depends.
    public static List<HostFinding> differences(Report standby, Report primary) {
        Map<String, String> found = new LinkedHashMap<>();
        standby.details()
                .settings()
                .forEach((name, value) -> {
                    String wanted = primary.details().settings().getOrDefault(name, value);
                    if (!wanted.equals(value)) {
                        found.put(
                                name,
                                "%s is '%s' here and '%s' on the primary"
                                        .formatted(name, value, wanted));
                    }
                });
        if (SynchronousStandbys.of(primary.server().synchronousNames()).count() > 0
                && standby.server().synchronousNames().isBlank()) {
            found.put(
                    "synchronous_standby_names",
                    "synchronous_standby_names is empty here, but not on the primary");
        }
        return found.entrySet().stream()
                .map(one ->
                        FindingKind.SETTINGS_DIFFER
                                .onBackend(
                                        standby.backend(),
                                        one.getValue(),
                                        "use the same value on all hosts")
                                .about(one.getKey()))
                .toList();
    }

    /// Whether no finding counts against this standby as the successor.
    ///
    /// @param standby a result of [ClusterFitness#mark]
    public static boolean isFullySuitable(Report standby, Report primary) {
        return !standby.has(Flag.NOT_READY)
                && !standby.has(Flag.LESS_SUITABLE)
                && Assessment.of(differences(standby, primary).stream(), FindingKind::asPrimary)
                        .equals(Assessment.FIT);
    }
}
