package org.pgwatchdog.vip.drift;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.pgwatchdog.vip.drift.DriftNotice.Topic;

/// Decides what to do about the observations of the monitors. Deterministic: the same observations at the same times
/// give the same decisions. Not thread-safe.
///
/// A node that holds the address repairs each monitored item that does not lead to it, at the first observation and
/// then with growing pauses. It reports each incident once when it begins and once when it is over. If somebody sets
/// the same other target again and again, the monitor is contested: after [DriftLimits#REPAIRS_MAX] changes by this
/// node there is an alarm and nothing more is changed, until an operator acts ([#pardon]), this node takes over anew,
/// or the other target is gone. Changes beyond the first that raising the address needed count as repairs. Earlier
/// repairs are forgotten after [DriftLimits#QUIET].
///
/// A node that does not hold the address repairs nothing, and reports only what stays wrong for
/// [DriftLimits#STANDBY_PATIENCE].
///
/// A failed check is not a drift. It is reported once, and once more when checks succeed again. Times are monotonic and
/// count from any moment.
public final class DriftJudge {
    private final Map<MonitorId, MonitorTracker> monitors = new TreeMap<>();
    private final Set<MonitorKind> unchecked = EnumSet.noneOf(MonitorKind.class);
    private final Map<MonitorKind, Long> repaired = new EnumMap<>(MonitorKind.class);
    private DriftRules rules;
    private Optional<Long> hold = Optional.empty();

    /// Changes of each monitor, beyond the first, that raising the address needed, until they are forgotten.
    private Map<MonitorId, Integer> changedAgain = Map.of();

    public DriftJudge(DriftRules rules) {
        this.rules = rules;
    }

    /// Replaces the rules.
    public void use(DriftRules next) {
        rules = next;
    }

    /// An operator has acted: forgets earlier repairs, so that contested monitors are repaired again.
    public void pardon() {
        changedAgain = Map.of();
        monitors.values().forEach(MonitorTracker::pardon);
    }

    /// Evaluates observations.
    ///
    /// @param now never earlier than the last time
    /// @param sightings one for each monitor, or one for all of a kind that could not be checked; kinds without any
    /// were not checked
    public Verdict judge(Duration now, Stand stand, List<Sighting> sightings) {
        return judge(now, stand, sightings, Map.of());
    }

    /// Evaluates observations of monitors that may have changed things already.
    ///
    /// @param before [VipMonitor#changedAgain]
    public Verdict judge(
            Duration now, Stand stand, List<Sighting> sightings, Map<MonitorId, Integer> before) {
        resetOnTakeover(stand, before);
        var notices = new ArrayList<DriftNotice>();
        var repairs = new ArrayList<MonitorId>();
        for (MonitorKind kind : MonitorKind.values()) {
            List<Sighting> ofKind =
                    sightings.stream().filter(one -> one.monitor().kind() == kind).toList();
            if (ofKind.isEmpty()) {
                continue;
            }
            reportUnchecked(kind, ofKind).ifPresent(notices::add);
            forgetMissing(kind, ofKind);
            for (Sighting one : ofKind) {
                for (MonitorTracker tracker : trackersOf(one, now)) {
                    if (tracker.see(now, one, stand, rules, notices)) {
                        repairs.add(tracker.id());
                    }
                }
            }
        }
        return new Verdict(repairs, notices);
    }

    /// Records the result of a repair that the last verdict asked for.
    ///
    /// @return what to report about it
    public List<DriftNotice> attempted(Duration now, MonitorId monitor, Mended outcome) {
        MonitorTracker tracker = monitors.get(monitor);
        return tracker == null
                ? List.of()
                : tracker.attempted(now, outcome, rules).stream().toList();
    }

    /// The state of the monitors, in the order of their kinds.
    public List<MonitorState> states() {
        return monitors.values().stream()
                .map(MonitorTracker::state)
                .limit(DriftLimits.MONITORS_SHOWN_MAX)
                .toList();
    }

    /// The number of repairs that were seen to have worked, since the start.
    public Map<MonitorKind, Long> repaired() {
        var all = new EnumMap<MonitorKind, Long>(repaired);
        monitors.forEach((id, tracker) -> all.merge(id.kind(), tracker.repaired(), Long::sum));
        return all;
    }

    private void resetOnTakeover(Stand stand, Map<MonitorId, Integer> before) {
        Optional<Long> now =
                switch (stand) {
                    case Stand.Holding(long which, _) -> Optional.of(which);
                    case Stand.StandingBy _ -> Optional.empty();
                };
        if (!now.equals(hold)) {
            hold = now;
            changedAgain = now.isEmpty() ? Map.of() : Map.copyOf(before);
            monitors.forEach((id, tracker) -> tracker.startAnew(changedAgainOf(id)));
        }
    }

    private int changedAgainOf(MonitorId id) {
        return Math.min(changedAgain.getOrDefault(id, 0), DriftLimits.CHANGED_AGAIN_MAX);
    }

    /// Reports once that a kind cannot be checked, and once that it can be checked again.
    private Optional<DriftNotice> reportUnchecked(MonitorKind kind, List<Sighting> ofKind) {
        Optional<Sighting.Unclear> silent =
                ofKind.stream()
                        .filter(Sighting.Unclear.class::isInstance)
                        .map(Sighting.Unclear.class::cast)
                        .findFirst();
        if (silent.isEmpty() && unchecked.remove(kind)) {
            String text = kind.label() + " can be checked again";
            return Optional.of(DriftNotice.over(Topic.CHECKED_AGAIN, MonitorId.of(kind), text));
        }
        if (silent.isPresent() && unchecked.add(kind)) {
            Finding finding = rules.unchecked(silent.get().finding());
            return Optional.of(DriftNotice.of(Topic.UNCHECKED, silent.get().monitor(), finding));
        }
        return Optional.empty();
    }

    /// Forgets the monitors that a complete check no longer contains: a route table was deleted, or monitors of single
    /// tables have replaced the one for the whole kind.
    private void forgetMissing(MonitorKind kind, List<Sighting> ofKind) {
        Set<MonitorId> seen =
                ofKind.stream()
                        .map(Sighting::monitor)
                        .collect(Collectors.toCollection(TreeSet::new));
        if (seen.size() == 1 && isGeneral(ofKind.getFirst())) {
            return;
        }
        monitors.entrySet()
                .removeIf(entry -> {
                    boolean gone = entry.getKey().kind() == kind && !seen.contains(entry.getKey());
                    if (gone) {
                        repaired.merge(kind, entry.getValue().repaired(), Long::sum);
                    }
                    return gone;
                });
    }

    private static boolean isGeneral(Sighting one) {
        return one instanceof Sighting.Unclear && one.monitor().target().isEmpty();
    }

    private List<MonitorTracker> trackersOf(Sighting one, Duration now) {
        MonitorKind kind = one.monitor().kind();
        if (isGeneral(one)) {
            List<MonitorTracker> all =
                    monitors.values().stream().filter(each -> each.id().kind() == kind).toList();
            if (!all.isEmpty()) {
                return all;
            }
        }
        return List.of(
                monitors.computeIfAbsent(
                        one.monitor(), id -> new MonitorTracker(id, now, changedAgainOf(id))));
    }
}
