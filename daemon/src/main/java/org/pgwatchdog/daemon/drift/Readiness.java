package org.pgwatchdog.daemon.drift;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.pgwatchdog.daemon.status.KnownProblem;
import org.pgwatchdog.daemon.status.NoticeLog;
import org.pgwatchdog.daemon.status.ReadinessReport;
import org.pgwatchdog.vip.drift.Finding;

/// Collects the problems that would prevent this node from raising the address, from all monitors. Each new problem is
/// reported once, and so is the end of all problems. Thread-safe.
final class Readiness {
    /// After so many thorough checks in a row with problems, others should lead first. A single one may only show that
    /// this host or AWS was busy.
    private static final int LASTING = 2;

    private final DriftLog notices;
    private final Predicate<Boolean> core;
    private final Map<String, ReadinessReport> methods = new TreeMap<>();
    private final Map<String, Integer> checksInVain = new TreeMap<>();
    private boolean lasting;

    /// The readiness of the virtual IP.
    Readiness(NoticeLog notices, Predicate<Boolean> core) {
        this(new DriftLog(notices, DriftLog.VIRTUAL_IP), core);
    }

    /// @param core learns whether this node could raise the address; false if it does not take it
    Readiness(DriftLog notices, Predicate<Boolean> core) {
        this.notices = notices;
        this.core = core;
    }

    /// Replaces one monitor's problems.
    ///
    /// @param method the monitor's method
    synchronized void report(String method, List<Finding> found) {
        List<String> before = all();
        methods.merge(method, fresh(method, found), Readiness::after);
        List<String> now = all();
        now.stream().filter(one -> !before.contains(one)).forEach(notices::notReady);
        if (now.isEmpty() && !before.isEmpty()) {
            notices.ready();
        }
        checksInVain.merge(method, 1, Integer::sum);
        if (found.isEmpty()) {
            checksInVain.remove(method);
        }
        boolean lasts = checksInVain.values().stream().anyMatch(count -> count >= LASTING);
        if (lasts != lasting && core.test(!lasts)) {
            lasting = lasts;
        }
    }

    /// Handles an attempt to raise the address that is in vain for now: others should lead until a thorough check finds no
    /// problem.
    synchronized void isInVain() {
        methods.keySet().forEach(method -> checksInVain.put(method, LASTING));
        if (!lasting && core.test(false)) {
            lasting = true;
        }
    }

    /// The last results by method; without methods that have not been checked yet.
    synchronized List<ReadinessReport> reports() {
        return List.copyOf(methods.values());
    }

    private static ReadinessReport fresh(String method, List<Finding> found) {
        Instant now = Instant.now();
        return new ReadinessReport(method, now, now, found.stream().map(KnownProblem::of).toList());
    }

    private static ReadinessReport after(ReadinessReport before, ReadinessReport now) {
        return new ReadinessReport(
                now.method(),
                before.ready() == now.ready() ? before.since() : now.since(),
                now.checkedAt(),
                now.problems());
    }

    private List<String> all() {
        return methods.values().stream()
                .flatMap(each -> each.problems().stream())
                .map(KnownProblem::text)
                .distinct()
                .toList();
    }
}
