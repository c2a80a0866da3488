package org.pgwatchdog.replication.rules;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.pgwatchdog.replication.rules.Confirmations.Sender;

/// Checks that the WAL sender with a backend's name really streams to that backend. A base backup or a clone of a standby
/// inherits its `application_name` and its replication slot, and PostgreSQL lets it confirm commits. So does
/// `pg_receivewal` or a subscriber with that name.
///
/// Each position that a sender claims is compared with a later report from the backend's own node. An idle primary
/// therefore causes no requests. A node that does not answer leaves the last verdict unchanged. For a new connection,
/// that means that it is neither foreign nor [vouched for][VouchedSenders].
public final class SenderCheck {
    /// The claims for which a report has been requested.
    private final Map<Integer, Sender> asked = new TreeMap<>();

    /// The last claim of each backend that its report has supported.
    private final Map<Integer, Sender> verified = new TreeMap<>();

    private final Map<Integer, Report> reports = new TreeMap<>();
    private final Map<Integer, Doubt> doubts = new TreeMap<>();
    private final VouchedSenders vouched;
    private List<Sender> current = List.of();
    private List<Sender> foreign = List.of();

    /// @param client the connection that the backend's report has contradicted
    /// @param lacksWal whether the backend lacks WAL that was confirmed in its name; otherwise it merely does not stream
    private record Doubt(String client, boolean lacksWal) {}

    SenderCheck(int primary, Confirmations first) {
        this.vouched = new VouchedSenders(primary, first);
    }

    /// Returns the backends whose reports are needed. The caller requests each one now, and passes it to [#answered].
    public List<Integer> reportsToRequest() {
        List<Integer> backends = new ArrayList<>();
        for (Sender sender : current) {
            boolean open =
                    doubtOf(sender).isPresent()
                            || !isVouchedFor(sender.backend())
                            || !sender.equals(verified.get(sender.backend()));
            if (open && asked.putIfAbsent(sender.backend(), sender) == null) {
                backends.add(sender.backend());
            }
        }
        return backends;
    }

    /// Takes a requested report, which may be unknown. It must be older than the next observation of the primary.
    public void answered(int backend, Report report) {
        Sender claim = asked.remove(backend);
        if (claim == null) {
            return;
        }
        reports.put(backend, report);
        boolean lacksWal = !claim.replays() || report.position().offset() < claim.recordEnd();
        boolean isPlausible = report.receiver().streams() && !lacksWal;
        boolean contradicts = !isPlausible && isConclusive(report, claim);
        vouched.answered(claim, report, contradicts);
        if (isPlausible) {
            // A WAL receiver that the primary refuses also appears to stream, but only for a
            // moment.
            if (verified.put(backend, claim) != null) {
                doubts.remove(backend);
            }
        } else if (contradicts) {
            verified.remove(backend);
            doubts.put(backend, new Doubt(claim.client(), lacksWal));
        } else if (vouched.includes(backend)) {
            doubts.remove(backend);
        }
    }

    /// A standby that is starting, or is too busy to answer, may stream and may have more WAL than it reports. A client that
    /// does not replay is no standby, whatever the backend answers, unless it is a standby that has yet to begin its replay.
    private static boolean isConclusive(Report report, Sender claim) {
        if (!claim.replays()) {
            return !report.is(Report.State.STARTING) && !report.receiver().streams();
        }
        return switch (report.state()) {
            case STANDBY -> report.receiver().activity() != Report.Activity.BUSY;
            case STOPPED, CRASHED_STANDBY, EMPTY -> true;
            default -> false;
        };
    }

    private Optional<Doubt> doubtOf(Sender sender) {
        return Optional.ofNullable(doubts.get(sender.backend()))
                .filter(doubt -> doubt.client().equals(sender.client()));
    }

    /// Returns the observation with corrected senders. A foreign one belongs to no backend, and one whose backend does
    /// not stream is not streaming.
    Confirmations correct(Confirmations own) {
        vouched.note(own);
        current =
                own.senders().stream()
                        .filter(one -> one.backend() >= 0 && one.streaming())
                        .toList();
        foreign =
                current.stream()
                        .filter(one ->
                                own.streamingTo(one.backend()).size() > 1
                                        || doubtOf(one).filter(Doubt::lacksWal).isPresent())
                        .toList();
        List<Sender> senders = own.senders().stream().map(this::correct).toList();
        return new Confirmations(
                own.timeline(),
                own.flushed(),
                own.setting(),
                own.checkpointerBusy(),
                senders,
                own.wal());
    }

    private Sender correct(Sender one) {
        boolean isForeign = foreign.contains(one);
        return new Sender(
                isForeign ? -1 : one.backend(),
                one.streaming() && (isForeign || doubtOf(one).isEmpty()),
                one.confirms(),
                one.flushed(),
                one.recordEnd(),
                one.client());
    }

    /// Whether a server that is not a backend is confirming commits.
    boolean isForeignConfirming() {
        return foreign.stream().anyMatch(Sender::confirms);
    }

    /// Whether a server that is not this backend streams under its name.
    boolean hasForeignSender(int backend) {
        return foreign.stream().anyMatch(one -> one.backend() == backend);
    }

    /// Whether this backend has vouched for every sender that uses its name, and there is one.
    boolean isVouchedFor(int backend) {
        return vouched.includes(backend);
    }

    /// Whether a sender is confirming commits for which its backend has not vouched.
    boolean isUnvouchedConfirming() {
        return current.stream().anyMatch(one -> one.confirms() && !isVouchedFor(one.backend()));
    }

    /// Whether a backend is about to vouch for a sender, so that the next observation should follow soon.
    boolean isPending() {
        return vouched.isPending();
    }

    /// Whether a connected standby has more WAL of the primary's timeline than the primary, which must have been set back.
    boolean isAnyAheadOf(Confirmations own) {
        return current.stream()
                .filter(one -> one.flushed() > own.flushed())
                .map(one -> Lineage.of(reports.getOrDefault(one.backend(), Report.unknown(-1))))
                .anyMatch(wal ->
                        wal.relationTo(own.lineage()) == Lineage.Relation.SAME_TIMELINE
                                && wal.position().offset() > own.flushed());
    }

    /// Names the connections that use the name of a backend; [Trouble#NONE] if none is foreign.
    public Trouble warning() {
        if (foreign.isEmpty()) {
            return Trouble.NONE;
        }
        int backend = foreign.getFirst().backend();
        String clients =
                foreign.stream()
                        .filter(one -> one.backend() == backend)
                        .map(Sender::client)
                        .sorted()
                        .collect(Collectors.joining(" or "));
        return new Trouble(
                Trouble.Code.FOREIGN_STANDBY,
                "another server streams under the name of backend "
                        + backend
                        + ", through the connection from "
                        + clients
                        + ", so that backend cannot be a synchronous standby",
                "stop that client, or give it another application_name; on a copy of a standby, remove application_name and primary_slot_name from postgresql.auto.conf");
    }
}
