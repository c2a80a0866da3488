package org.pgwatchdog.vip.drift;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.pgwatchdog.vip.drift.DriftNotice.Topic;
import org.pgwatchdog.vip.drift.MonitorState.Status;

/// The memory of one monitor between two checks: its state, repairs, and changes made by others.
final class MonitorTracker {
    private final MonitorId id;
    private MonitorState state;
    private Optional<Incident> incident = Optional.empty();

    /// Since when something is wrong that this node does not repair.
    private Optional<Duration> wrongSince = Optional.empty();

    private boolean warned;

    /// The number of this node's changes against each other target.
    private final Map<String, Integer> changes = new HashMap<>();

    /// Changes beyond the first that raising the address needed, against any targets.
    private int changedAgain;

    private Duration lastChange = Duration.ZERO;
    private boolean alarmed;
    private long repaired;

    /// Lasts from the first wrong observation to the next correct one, while this node holds the address.
    private static final class Incident {
        final Duration first;
        String target;
        boolean told;
        boolean failureTold;
        int changes;
        int failures;
        Optional<Duration> lastChange = Optional.empty();
        Duration nextTry;

        Incident(Duration now, String target) {
            this.first = now;
            this.target = target;
            this.nextTry = now;
        }
    }

    MonitorTracker(MonitorId id, Duration now, int changedAgain) {
        this.id = id;
        this.changedAgain = changedAgain;
        this.state =
                new MonitorState(
                        id,
                        Status.UNKNOWN,
                        now,
                        now,
                        Optional.empty(),
                        "not checked yet",
                        Optional.empty());
    }

    MonitorId id() {
        return id;
    }

    MonitorState state() {
        return state;
    }

    long repaired() {
        return repaired;
    }

    /// This node took over or stepped down: resets the counters, except for changes made during the takeover.
    void startAnew(int again) {
        pardon();
        changedAgain = again;
        incident = Optional.empty();
        wrongSince = Optional.empty();
    }

    /// Forgets earlier changes.
    void pardon() {
        changes.clear();
        changedAgain = 0;
        alarmed = false;
        incident.ifPresent(open -> open.nextTry = Duration.ZERO);
    }

    /// Evaluates an observation.
    ///
    /// @param notices receives the messages to report
    /// @return whether to repair it now
    boolean see(
            Duration now,
            Sighting sighting,
            Stand stand,
            DriftRules rules,
            List<DriftNotice> notices) {
        return switch (sighting) {
            case Sighting.Unclear(_, Finding finding) -> {
                Finding told = rules.unchecked(finding);
                put(now, Status.UNKNOWN, Optional.of(told), told.text());
                yield false;
            }
            case Sighting.Here here -> {
                if (stand instanceof Stand.StandingBy && belongsToTheHolder()) {
                    wrong(now, holdsWithoutLeading(here), rules, notices);
                } else {
                    right(now, here.detail(), notices);
                }
                yield false;
            }
            case Sighting.Away away -> away(now, away, stand, rules, notices);
        };
    }

    private boolean away(
            Duration now,
            Sighting.Away away,
            Stand stand,
            DriftRules rules,
            List<DriftNotice> notices) {
        if (id.kind() == MonitorKind.RESOLUTION) {
            wrong(now, away, rules, notices);
            return false;
        }
        return switch (stand) {
            case Stand.Holding(_, boolean mayRepair) -> {
                if (mayRepair) {
                    yield drifted(now, away, notices);
                }
                put(
                        now,
                        Status.DRIFT,
                        Optional.of(away.finding()),
                        away.finding().cause()
                                + "; it will be repaired once this node has confirmed that"
                                + " it is still the leader");
                yield false;
            }
            case Stand.StandingBy _ -> {
                if (isWrongWithoutLeading(away)) {
                    wrong(now, away, rules, notices);
                } else {
                    right(now, "points to " + away.target(), notices);
                }
                yield false;
            }
        };
    }

    /// Whether this is wrong on a node that does not hold the address: the address must not be on this host, and
    /// everything else must lead to some node.
    private boolean isWrongWithoutLeading(Sighting.Away away) {
        return away.dead() != (id.kind() == MonitorKind.ADDRESS);
    }

    /// Whether it can lead to one node only. A record may have the same content for all nodes.
    private boolean belongsToTheHolder() {
        return id.kind() != MonitorKind.RECORD && id.kind() != MonitorKind.RESOLUTION;
    }

    private Sighting.Away holdsWithoutLeading(Sighting.Here here) {
        return new Sighting.Away(
                id,
                "here",
                false,
                new Finding(
                        8,
                        id.name()
                                + " points to this node, which does not hold the VIP: "
                                + here.detail(),
                        "wait for the leader to repair it; if there is no leader, find out why"),
                "");
    }

    /// The observation is correct: ends the incident.
    private void right(Duration now, String detail, List<DriftNotice> notices) {
        incident.filter(open -> open.told)
                .ifPresent(open ->
                        notices.add(DriftNotice.over(Topic.REPAIRED, id, endOf(open, detail))));
        if (incident.filter(open -> open.changes > 0).isPresent()) {
            repaired++;
        }
        if (warned) {
            notices.add(
                    DriftNotice.over(
                            Topic.WARNING_OVER, id, id.name() + " is correct again: " + detail));
        }
        incident = Optional.empty();
        wrongSince = Optional.empty();
        warned = false;
        put(now, Status.OK, Optional.empty(), detail);
        Duration since = state.since();
        Duration quietSince = since.compareTo(lastChange) > 0 ? since : lastChange;
        if (now.minus(quietSince).compareTo(DriftLimits.QUIET) >= 0) {
            pardon();
        }
    }

    private String endOf(Incident open, String detail) {
        if (open.changes == 0) {
            return id.name() + " is correct again, although this node did not repair it: " + detail;
        }
        Duration took = open.lastChange.orElse(open.first).minus(open.first);
        return String.format(
                Locale.ROOT,
                "%s was repaired within %.1f s of being detected (%d %s): %s",
                id.name(),
                took.toMillis() / 1e3,
                open.changes,
                open.changes == 1 ? "change" : "changes",
                detail);
    }

    /// Something is wrong that this node does not repair: reports it if it lasts.
    private void wrong(
            Duration now, Sighting.Away away, DriftRules rules, List<DriftNotice> notices) {
        Duration since = wrongSince.orElse(now);
        wrongSince = Optional.of(since);
        if (now.minus(since).compareTo(rules.patience(id.kind())) < 0) {
            put(
                    now,
                    Status.OK,
                    Optional.empty(),
                    "still within the grace period: " + away.finding().cause());
            return;
        }
        Finding finding = away.finding().asWarning();
        put(now, Status.DRIFT, finding);
        if (!warned) {
            warned = true;
            notices.add(new DriftNotice(Topic.WARNING, id, finding, away.target(), away.who()));
        }
    }

    /// It leads elsewhere while this node holds the address.
    ///
    /// @return whether to repair it now
    private boolean drifted(Duration now, Sighting.Away away, List<DriftNotice> notices) {
        if (incident.isEmpty()) {
            incident = Optional.of(new Incident(now, away.target()));
        }
        Incident open = incident.get();
        if (open.lastChange
                .filter(last -> now.minus(last).compareTo(id.kind().settling()) < 0)
                .isPresent()) {
            put(now, Status.REPAIRING, away.finding());
            return false;
        }
        open.target = away.target();
        if (isContested(away.target())) {
            put(now, Status.CONTESTED, away.finding());
            if (!alarmed) {
                alarmed = true;
                open.told = true;
                notices.add(alarm(away));
            }
            return false;
        }
        if (now.compareTo(open.nextTry) < 0) {
            put(now, open.failures > 0 ? Status.DRIFT : Status.REPAIRING, away.finding());
            return false;
        }
        put(now, Status.REPAIRING, away.finding());
        if (!open.told) {
            open.told = true;
            notices.add(
                    new DriftNotice(Topic.DRIFT, id, away.finding(), away.target(), away.who()));
        }
        return true;
    }

    private boolean isContested(String target) {
        int all = changes.values().stream().mapToInt(Integer::intValue).sum() + changedAgain;
        return against(target) >= DriftLimits.REPAIRS_MAX || all >= DriftLimits.REPAIRS_OF_ALL_MAX;
    }

    private int against(String target) {
        return changes.getOrDefault(target, 0) + changedAgain;
    }

    private DriftNotice alarm(Sighting.Away away) {
        Finding seen = away.finding();
        return new DriftNotice(
                Topic.CONTESTED,
                id,
                new Finding(
                        seen.code(),
                        "another client keeps changing "
                                + id.name()
                                + "; "
                                + against(away.target())
                                + " repairs were undone and no more are attempted: "
                                + seen.cause(),
                        "find out what changes it: another cluster with the same VIP, or a"
                                + " script; then run pgwatchdog reload, pgwatchdog switchover or"
                                + " pgwatchdog vip up"),
                away.target(),
                away.who());
    }

    /// Records the result of a repair.
    Optional<DriftNotice> attempted(Duration now, Mended outcome, DriftRules rules) {
        if (incident.isEmpty()) {
            return Optional.empty();
        }
        Incident open = incident.get();
        return switch (outcome) {
            case Mended.Written(_, int made) -> {
                changes.merge(open.target, made, Integer::sum);
                lastChange = now;
                open.lastChange = Optional.of(now);
                open.changes += made;
                open.failures = 0;
                open.nextTry = now.plus(pauseAfter(open.changes, rules));
                yield Optional.empty();
            }
            case Mended.Withheld _ -> {
                incident = Optional.empty();
                yield Optional.empty();
            }
            case Mended.Refused(Finding finding) -> {
                open.failures++;
                open.nextTry = now.plus(pauseAfter(open.failures, rules));
                put(now, Status.DRIFT, finding);
                if (open.failureTold) {
                    yield Optional.empty();
                }
                open.failureTold = true;
                yield Optional.of(
                        DriftNotice.of(
                                Topic.REPAIR_FAILED,
                                id,
                                new Finding(
                                        finding.code(),
                                        id.name() + " is not repaired yet: " + finding.cause(),
                                        finding.remedy())));
            }
        };
    }

    /// The pause after this many tries, doubled each time. It is shortened by half a check interval, so that the check
    /// at its end is not just missed.
    private static Duration pauseAfter(int tries, DriftRules rules) {
        Duration pause = rules.interval().multipliedBy(1L << Math.min(tries - 1, 20));
        Duration limited =
                pause.compareTo(DriftLimits.BACK_OFF_MAX) < 0 ? pause : DriftLimits.BACK_OFF_MAX;
        Duration cut = limited.compareTo(rules.interval()) < 0 ? limited : rules.interval();
        return limited.minus(cut.dividedBy(2));
    }

    private void put(Duration now, Status status, Finding problem) {
        put(now, status, Optional.of(problem), problem.cause());
    }

    private void put(Duration now, Status status, Optional<Finding> problem, String detail) {
        Duration since = state.status() == status ? state.since() : now;
        Optional<MonitorState.Past> last =
                problem.map(seen -> new MonitorState.Past(seen, now)).or(state::last);
        state = new MonitorState(id, status, since, now, problem, detail, last);
    }
}
