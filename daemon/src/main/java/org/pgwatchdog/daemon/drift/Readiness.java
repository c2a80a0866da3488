package org.pgwatchdog.daemon.drift;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.pgwatchdog.daemon.status.KnownProblem;
import org.pgwatchdog.daemon.status.ReadinessReport;
import org.pgwatchdog.vip.aws.AwsProblem;
import org.pgwatchdog.vip.drift.Finding;

/// Collects the problems that would prevent this node from raising the address, from all monitors. Each new problem is
/// reported once, and so is the end of all problems. Thread-safe.
final class Readiness {
    /// After so many thorough checks in a row with problems, others should lead first. A single one may only show that
    /// this host or AWS was busy.
    private static final int LASTING = 2;

    private static final KnownProblem OUT_OF_REACH =
            new KnownProblem(
                    AwsProblem.Code.TIMEOUT.number(), "the API of AWS cannot be reached", "");

    private final DriftLog notices;
    private final Runnable listener;
    private final Predicate<String> needsApi;
    private final Map<String, ReadinessReport> methods = new TreeMap<>();
    private final Map<String, Integer> checksInVain = new TreeMap<>();
    private boolean outOfReach;

    /// @param listener is called when [#lastingProblems] may have changed
    /// @param needsApi false for a method that already points to this host
    Readiness(DriftLog notices, Runnable listener, Predicate<String> needsApi) {
        this.needsApi = needsApi;
        this.notices = notices;
        this.listener = listener;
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
        outOfReach &= checksInVain.values().stream().anyMatch(count -> count >= LASTING);
        listener.run();
    }

    /// Handles an attempt to raise the address that is in vain for now: others should lead until a thorough check finds no
    /// problem.
    synchronized void isInVain() {
        methods.keySet().forEach(method -> checksInVain.put(method, LASTING));
        outOfReach = true;
        listener.run();
    }

    /// The problems that a second check or a failed attempt has confirmed.
    synchronized List<KnownProblem> lastingProblems() {
        List<KnownProblem> confirmed =
                methods.values().stream()
                        .filter(one -> checksInVain.getOrDefault(one.method(), 0) >= LASTING)
                        .flatMap(this::obstaclesIn)
                        .toList();
        return confirmed.isEmpty() && outOfReach ? List.of(OUT_OF_REACH) : confirmed;
    }

    /// The problems of the last checks that would prevent an assignment.
    synchronized List<KnownProblem> obstacles() {
        return methods.values().stream().flatMap(this::obstaclesIn).toList();
    }

    /// Whether the last check of this method has failed only in calls that an assignment does not need.
    synchronized boolean worksWithoutApi(String method) {
        ReadinessReport last = methods.get(method);
        return last != null && !last.ready() && obstaclesIn(last).findAny().isEmpty();
    }

    private Stream<KnownProblem> obstaclesIn(ReadinessReport report) {
        return report.problems().stream()
                .filter(one ->
                        needsApi.test(report.method())
                                || !AwsProblem.Code.isFailedCall(one.code()));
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
