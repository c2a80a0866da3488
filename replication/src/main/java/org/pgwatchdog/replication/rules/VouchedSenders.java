package org.pgwatchdog.replication.rules;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.replication.report.WalEnd;
import org.pgwatchdog.replication.rules.Confirmations.Sender;

/// The connections to one primary for which their backends have vouched. A report *supports* a connection if it shows that the
/// backend has the WAL that was confirmed in its name. The result holds as long as that connection is the only one with the name.
final class VouchedSenders {
    /// A WAL receiver that the primary refuses also appears to stream, but only for a moment. One report is therefore not enough.
    private static final int REPORTS_NEEDED = 2;

    private final int primary;
    private final Map<Integer, Connection> connections = new TreeMap<>();
    private Confirmations last;

    /// @param support how many reports in a row have supported it
    /// @param unsupported whether the last report has not
    private record Connection(String client, int support, boolean unsupported) {}

    VouchedSenders(int primary, Confirmations first) {
        this.primary = primary;
        this.last = first;
    }

    /// Takes an observation of the primary.
    void note(Confirmations own) {
        last = own;
        Map<Integer, Connection> before = new TreeMap<>(connections);
        connections.clear();
        for (Sender sender : own.senders()) {
            if (sender.backend() >= 0 && sender.streaming() && isAlone(sender, own.senders())) {
                Connection known = before.get(sender.backend());
                connections.put(
                        sender.backend(),
                        known != null && known.client().equals(sender.client())
                                ? known
                                : new Connection(sender.client(), 0, false));
            }
        }
    }

    private static boolean isAlone(Sender sender, List<Sender> all) {
        return all.stream().filter(one -> one.backend() == sender.backend()).count() == 1;
    }

    /// Takes a report that is newer than this claim. One that proves nothing does not withdraw an earlier result.
    ///
    /// @param contradicts whether the report shows that the sender does not stream to its backend
    void answered(Sender claim, Report report, boolean contradicts) {
        Connection known = connections.get(claim.backend());
        if (known == null || !known.client().equals(claim.client())) {
            return;
        }
        if (contradicts || !includes(claim.backend())) {
            boolean supports = !contradicts && supports(report, claim);
            connections.put(
                    claim.backend(),
                    new Connection(claim.client(), supports ? known.support() + 1 : 0, !supports));
        }
    }

    /// A standby that accepts no connections can stream too. Its WAL files must then show that.
    private boolean supports(Report report, Sender claim) {
        if (!claim.replays()) {
            return false;
        }
        if (report.is(Report.State.STARTING)) {
            var confirmed = new WalPosition(last.timeline(), claim.flushed());
            return !report.has(Details.Flag.ISOLATED)
                    && !WalEnd.isDamaged(report)
                    && report.systemId().equals(last.wal().systemId())
                    && Lineage.of(report).contains(new Lineage(confirmed, last.wal().history()));
        }
        return report.streamsFrom(primary) && report.position().offset() >= claim.flushed();
    }

    /// Whether this backend has vouched for the sender with its name, and there is no other one.
    boolean includes(int backend) {
        Connection known = connections.get(backend);
        return known != null && known.support() >= REPORTS_NEEDED;
    }

    /// Whether a backend will probably vouch for its sender with its next reports.
    boolean isPending() {
        return connections.values().stream()
                .anyMatch(one -> one.support() < REPORTS_NEEDED && !one.unsupported());
    }
}
