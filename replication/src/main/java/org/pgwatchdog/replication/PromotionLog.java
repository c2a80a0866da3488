package org.pgwatchdog.replication;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiConsumer;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.replication.epoch.Epoch;
import org.pgwatchdog.replication.report.WalEnd;
import org.pgwatchdog.replication.rules.ClusterView;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Succession;
import org.pgwatchdog.replication.rules.Succession.Step;

/// Records the events of one [Failover] for `pgwatchdog explain --primary`. It has no influence on any decision. Only
/// one thread may use it.
final class PromotionLog {
    /// The maximum number of recorded steps, so that a blocked failover cannot fill the event history.
    private static final int STEPS_MAX = 30;

    private final Succession.Wish wish;
    private final BiConsumer<PromotionEvent, String> events;
    private final Outcomes outcomes;
    private final Set<String> steps = new HashSet<>();
    private boolean planned;
    private boolean started;
    private boolean compared;
    private boolean caughtUp;
    private int chosen = -1;
    private OptionalLong lostBytes = OptionalLong.empty();
    private long knownLoss;
    private boolean commitsKept;

    /// The WAL that the chosen standby had. What is said about the loss holds only if its new timeline begins after that.
    private WalPosition expected = Report.NOWHERE;

    /// See [Cluster#recordPromotion].
    interface Outcomes {
        void record(PromotionSummary summary, boolean commitsKept, String text);
    }

    PromotionLog(
            Succession.Wish wish, BiConsumer<PromotionEvent, String> events, Outcomes outcomes) {
        this.wish = wish;
        this.events = events;
        this.outcomes = outcomes;
    }

    /// Makes this the log of a switchover.
    void planned() {
        planned = true;
    }

    /// Records the cause, unless it has been recorded already.
    void start(Map<Integer, Report> reports) {
        if (!started) {
            started = true;
            events.accept(PromotionEvent.PROMOTION_STARTED, cause(reports));
        }
    }

    /// Records a step that is about to be executed. A repeated step is recorded only once.
    void step(Step step, ClusterView view, Map<Integer, Report> reports) {
        start(reports);
        if (!compared && (step instanceof Step.CatchUp || step instanceof Step.Promote)) {
            compared = true;
            for (Report one : reports.values()) {
                String detached = view.isAttached(one.backend()) ? "" : " (detached)";
                events.accept(PromotionEvent.PROMOTION_CANDIDATE, describe(one) + detached);
            }
        }
        caughtUp |= step instanceof Step.CatchUp;
        String text =
                switch (step) {
                    case Step.Done _, Step.Promote _ -> "";
                    case Step.Demote(int backend) -> "shutting down backend " + backend;
                    case Step.CutOff(List<Integer> backends) ->
                            "stopping the WAL receivers of backends " + backends;
                    case Step.CatchUp(int backend, int source) ->
                            "backend " + backend + " fetches missing WAL from backend " + source;
                    case Step.Attach(int backend) -> "attaching backend " + backend;
                    case Step.Wait(String reason) -> "waiting: " + reason;
                };
        if (!text.isEmpty() && steps.size() < STEPS_MAX && steps.add(text)) {
            events.accept(PromotionEvent.PROMOTION_STEP, text);
        }
    }

    /// Records that this standby is about to be promoted.
    ///
    /// @param lossBytes how much WAL it is known to lack
    /// @param keepsAllCommits see [Succession#keepsAllCommits]
    void promoting(
            Report successor,
            Map<Integer, Report> reports,
            long lossBytes,
            boolean keepsAllCommits) {
        // SQL does not show whether a standby has WAL beyond a damaged record.
        boolean positionsVerified =
                reports.values().stream()
                        .filter(one -> one.is(Report.State.STANDBY) && one.receiver().isCutOff())
                        .allMatch(WalEnd::isVerified);
        expected = WalEnd.isDamaged(successor) ? successor.position() : WalEnd.of(successor);
        knownLoss = lossBytes;
        lostBytes = exactLoss(successor, old(reports), lossBytes);
        commitsKept =
                (keepsAllCommits && positionsVerified) || lostBytes.equals(OptionalLong.of(0));
        if (chosen == successor.backend()) {
            return;
        }
        chosen = successor.backend();
        events.accept(
                PromotionEvent.PROMOTION_CHOICE,
                "promoting backend "
                        + chosen
                        + " at "
                        + position(successor)
                        + ", because "
                        + reason(successor, reports));
    }

    /// Records the loss and the end of the failover, if it has promoted this server.
    void done(Report promoted) {
        int primary = promoted.backend();
        if (primary == chosen) {
            boolean verified =
                    !promoted.details().history().isEmpty() && Epoch.reaches(promoted, expected);
            lostBytes = verified ? lostBytes : OptionalLong.empty();
            commitsKept &= verified;
            events.accept(
                    PromotionEvent.PROMOTION_LOSS,
                    verified
                            ? loss(knownLoss)
                            : "the amount of lost WAL is unknown, because the new timeline is not known to begin at or after "
                                    + expected);
            boolean replaces = wish.lost() >= 0 && wish.lost() != primary;
            OptionalInt from = replaces ? OptionalInt.of(wish.lost()) : OptionalInt.empty();
            outcomes.record(
                    new PromotionSummary(kind(), from, primary, lostBytes),
                    commitsKept,
                    "backend "
                            + primary
                            + (replaces ? " has replaced backend " + wish.lost() : " runs")
                            + " as the primary");
        }
    }

    private Report old(Map<Integer, Report> reports) {
        return reports.getOrDefault(wish.lost(), Report.unknown(wish.lost()));
    }

    private String kind() {
        return planned ? "switchover" : wish.forced() ? "forced promotion" : "failover";
    }

    private String cause(Map<Integer, Report> reports) {
        if (planned) {
            return kind() + ": backend " + wish.lost() + " was asked to hand over to a standby";
        }
        return kind()
                + ": "
                + (wish.lost() < 0
                        ? "the cluster has no primary"
                        : "the primary has to be replaced; " + describe(old(reports)));
    }

    private String reason(Report successor, Map<Integer, Report> reports) {
        List<Report> others =
                reports.values().stream()
                        .filter(one -> one.is(Report.State.STANDBY) && one.backend() != chosen)
                        .toList();
        if (chosen == wish.preferred()) {
            return "it is the requested successor";
        }
        if (others.isEmpty()) {
            return "no other standby is available";
        }
        boolean ahead =
                others.stream()
                        .allMatch(one -> successor.hasAllOf(one) && !one.hasAllOf(successor));
        return ahead && !caughtUp
                ? "it has the most WAL"
                : "no other eligible standby ranks higher";
    }

    /// The loss is known only if the old primary can write no more WAL and the end of its WAL has been read.
    private static OptionalLong exactLoss(Report successor, Report old, long bytes) {
        boolean isFinal =
                switch (old.state()) {
                    case STOPPED, CRASHED_PRIMARY, CRASHED_STANDBY, STANDBY, STARTING ->
                            old.timeline() > 0;
                    default -> false;
                };
        return isFinal && (bytes > 0 || successor.hasAllOf(old))
                ? OptionalLong.of(bytes)
                : OptionalLong.empty();
    }

    private String loss(long bytes) {
        if (lostBytes.isPresent() && bytes == 0) {
            return "no WAL is lost: the successor has all WAL of backend " + wish.lost();
        }
        if (lostBytes.isPresent()) {
            return bytes
                    + " bytes of WAL are lost: no available standby has received them"
                    + (commitsKept ? ", and they contain no acknowledged commit" : "");
        }
        if (commitsKept) {
            return "no acknowledged commit is lost, because replication is synchronous; the old primary may have later WAL";
        }
        return "the amount of lost WAL is unknown, because the old primary's final LSN could not be compared"
                + (bytes > 0 ? "; at least " + bytes + " bytes are lost" : "");
    }

    private static String describe(Report one) {
        String state =
                switch (one.state()) {
                    case PRIMARY -> "runs as a primary";
                    case STANDBY -> "is a standby";
                    case PROMOTING -> "is leaving recovery";
                    case STARTING -> "is starting";
                    case STOPPED -> "is shut down";
                    case CRASHED_PRIMARY -> "has crashed";
                    // Also a server that was shut down cleanly and awaits its restart.
                    case CRASHED_STANDBY -> "is not running";
                    case EMPTY -> "has an empty data directory";
                    case REPAIRING, AWAITS_COPY, DAMAGED -> "has no usable data directory";
                    case UNKNOWN -> "does not respond";
                };
        return "backend "
                + one.backend()
                + " "
                + state
                + (one.timeline() > 0 ? " at " + position(one) : "");
    }

    private static String position(Report one) {
        return one.position().toString().replaceFirst("(.+):(.+)", "LSN $2 on timeline $1");
    }
}
