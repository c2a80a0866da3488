package org.pgwatchdog.daemon.replication;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import org.pgwatchdog.daemon.json.JsonOut;
import org.pgwatchdog.daemon.status.HistoryEntry;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Slots;

/// The databases as a status shows them.
///
/// @param reports one for each backend in use; none without `manage_replication`
/// @param vacancy why the cluster has no primary, if this node leads and knows it
public record ReplicationStatus(List<Report> reports, Optional<String> vacancy) {
    public static final ReplicationStatus NONE = new ReplicationStatus(List.of(), Optional.empty());

    public ReplicationStatus {
        reports = List.copyOf(reports);
    }

    public Optional<Report> of(int backend) {
        return reports.stream().filter(one -> one.backend() == backend).findFirst();
    }

    private Optional<Report> primary() {
        return reports.stream()
                .filter(one -> one.is(Report.State.PRIMARY))
                .max(Comparator.comparingLong(Report::timeline));
    }

    /// How many bytes of the primary's log a standby has not replayed.
    public OptionalLong lagBytes(int backend) {
        Optional<Report> standby = of(backend).filter(one -> one.is(Report.State.STANDBY));
        Optional<Report> primary = primary();
        return standby.isPresent()
                        && primary.isPresent()
                        && standby.get().systemId().equals(primary.get().systemId())
                ? OptionalLong.of(standby.get().lagBehind(primary.get()))
                : OptionalLong.empty();
    }

    /// The member `replication` of a backend in the status document.
    public JsonOut toJson(Report report) {
        int source = report.receiver().source();
        Optional<Report.Slot> slot =
                primary().stream()
                        .flatMap(one -> one.server().slots().stream())
                        .filter(one ->
                                one.name()
                                        .equals(
                                                report.receiver().slot().isEmpty()
                                                        ? Slots.of(report.backend())
                                                        : report.receiver().slot()))
                        .findFirst();
        return new JsonOut()
                .put("state", word(report.state()))
                .put("timeline", report.timeline() > 0 ? report.timeline() : null)
                .put("follows", source >= 0 ? source : null)
                .put("streaming", report.receiver().streams())
                .put("slot", slot.map(Report.Slot::name))
                .put("slotBytes", slot.map(Report.Slot::keptBytes))
                .put("trouble", report.trouble().isNone() ? null : troubleJson(report));
    }

    private static JsonOut troubleJson(Report report) {
        return new JsonOut()
                .put("code", word(report.trouble().code()))
                .put("cause", HistoryEntry.plain(report.trouble().cause()))
                .put("remedy", HistoryEntry.plain(report.trouble().remedy()));
    }

    private static String word(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
