package org.pgwatchdog.daemon.drift;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.command.time.PeriodicWatch;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.core.model.Durations;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.daemon.status.KnownProblem;
import org.pgwatchdog.daemon.status.MonitorReport;
import org.pgwatchdog.vip.VipOutcome;
import org.pgwatchdog.vip.drift.DriftJudge;
import org.pgwatchdog.vip.drift.DriftNotice;
import org.pgwatchdog.vip.drift.Finding;
import org.pgwatchdog.vip.drift.Mended;
import org.pgwatchdog.vip.drift.MonitorId;
import org.pgwatchdog.vip.drift.MonitorKind;
import org.pgwatchdog.vip.drift.MonitorState;
import org.pgwatchdog.vip.drift.Sighting;
import org.pgwatchdog.vip.drift.Stand;
import org.pgwatchdog.vip.drift.Verdict;
import org.pgwatchdog.vip.drift.VipLook;
import org.pgwatchdog.vip.drift.VipMonitor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs one monitor of the virtual IP. Each has its own thread, so that a hanging service does not delay the
/// others.
///
/// A node that holds the address checks it once per `vip_check_interval`. Other nodes check once a minute, or sooner
/// after they found that they could not raise the address. A result counts only if the node's role for the address was
/// the same before and after the check. Repairs come first, then the look-up of who caused the drift, then the notices.
final class MonitorLoop {
    private static final Logger LOG = LoggerFactory.getLogger(MonitorLoop.class);

    /// How often a node checks thoroughly that it could raise the virtual IP. Nodes that do not hold it make no other
    /// checks, and even fewer if `vip_check_interval` is longer. The check keeps connections and credentials fresh; on
    /// AWS it costs a handful of read calls.
    private static final Duration THOROUGH_INTERVAL = Duration.ofSeconds(60);

    /// Interval until the next thorough check after a failed one. It doubles each time, up to [#THOROUGH_INTERVAL]. The
    /// cause may be short-lived, but the node is reported as not ready until the next check.
    private static final Duration THOROUGH_AGAIN = Duration.ofSeconds(5);

    /// Minimum and maximum time limit of a check that is not thorough; otherwise the limit is `vip_check_interval`.
    private static final Duration LOOK_MIN = Duration.ofSeconds(1);

    private static final Duration LOOK_MAX = Duration.ofSeconds(10);

    /// A loop that wakes up later than planned by more than half of `vip_lease` was frozen. A delay shorter than this
    /// value never counts, because the machine may be busy.
    private static final Duration LATE_MIN = Duration.ofSeconds(1);

    /// How long nothing is repaired after a freeze. Another node may lead by now, and the core must find out first. A
    /// native leader sends its beacon every 10 s.
    private static final Duration SETTLE = Duration.ofSeconds(15);

    /// Maximum number of simultaneous repairs. The others wait for the next check.
    private static final int REPAIRS_AT_ONCE_MAX = 25;

    /// Time limit for finding out who caused one drift; [#WHO_MAX] is the number of targets per check.
    private static final Duration WHO_LIMIT = Duration.ofSeconds(2);

    private static final int WHO_MAX = 3;

    /// How long the end waits for a check in progress, which is interrupted.
    private static final Duration END_LIMIT = Duration.ofSeconds(2);

    private final VipMonitor monitor;
    private final MonitoredNode node;
    private final DriftLog notices;
    private final Readiness readiness;
    private final DriftJudge judge;
    private final PeriodicWatch watch;
    private final Supplier<MonotonicTime> clock;
    private final MonotonicTime origin;
    private final AtomicReference<@Nullable CompletableFuture<Boolean>> requested =
            new AtomicReference<>();
    private Optional<Duration> lastLook = Optional.empty();
    private Optional<Duration> lastThorough = Optional.empty();
    private Duration thoroughInterval = THOROUGH_INTERVAL;
    private boolean ready = true;
    private Optional<Pause> lastPause = Optional.empty();
    private Duration settledAt = Duration.ZERO;
    private Optional<Stand> whenLate = Optional.empty();
    private volatile boolean pardoned;
    private volatile List<MonitorReport> reports = List.of();
    private volatile Map<MonitorKind, Long> repaired = Map.of();

    private record Pause(Duration begun, Duration planned) {}

    MonitorLoop(
            VipMonitor monitor,
            MonitoredNode node,
            DriftLog notices,
            Readiness readiness,
            Supplier<MonotonicTime> clock) {
        this.clock = clock;
        this.origin = clock.get();
        this.monitor = monitor;
        this.node = node;
        this.notices = notices;
        this.readiness = readiness;
        this.judge = new DriftJudge(node.rules());
        this.watch = new PeriodicWatch("monitor-" + monitor.method(), this::beat, this::beginPause);
    }

    String method() {
        return monitor.method();
    }

    /// The state of the monitors at the last check.
    List<MonitorReport> reports() {
        return reports;
    }

    /// The number of successful repairs, by kind.
    Map<MonitorKind, Long> repaired() {
        return repaired;
    }

    /// Handles an operator's action at the next check.
    void pardon() {
        pardoned = true;
    }

    /// See [DriftWatch#recheck]. Requests share a check that has not begun yet.
    CompletableFuture<Boolean> recheck() {
        var own = new CompletableFuture<Boolean>();
        CompletableFuture<Boolean> earlier = requested.compareAndExchange(null, own);
        watch.lookNow();
        return readiness.worksWithoutApi(method())
                ? CompletableFuture.completedFuture(true)
                : (earlier == null ? own : earlier).copy();
    }

    void start() {
        watch.start();
    }

    /// Ends the checks; returns at once.
    void stop() {
        watch.close();
    }

    /// Waits a short time for the end of a loop that was stopped.
    void awaitEnd() {
        if (watch.outlasts(END_LIMIT)) {
            LOG.warn("a monitor did not stop: method={}", method());
        }
    }

    private Duration beginPause() {
        Duration interval = node.rules().interval();
        lastPause = Optional.of(new Pause(now(), interval));
        return interval;
    }

    /// Detects that the process was frozen. A node that held the address must then not repair anything based on what
    /// was true before, because another node may lead by now. The pause ends when this node raises the address again.
    private void checkLateness(Duration took, Duration planned) {
        Duration allowed = Durations.longer(Durations.half(node.lease()), LATE_MIN);
        if (took.minus(planned).compareTo(allowed) > 0) {
            settledAt = now().plus(SETTLE);
            whenLate = node.stand();
            LOG.warn(
                    "the monitor woke up late, so repairs are suspended for a while: method={}"
                            + " lateMs={} forMs={}",
                    monitor.method(),
                    took.minus(planned).toMillis(),
                    SETTLE.toMillis());
        }
    }

    private boolean isSettled(Stand stand) {
        return now().compareTo(settledAt) >= 0 || !whenLate.equals(Optional.of(stand));
    }

    private void beat() {
        lastPause.ifPresent(pause -> checkLateness(now().minus(pause.begun()), pause.planned()));
        judge.use(node.rules());
        if (pardoned) {
            pardoned = false;
            judge.pardon();
        }
        Optional<Stand> before = node.stand();
        if (before.isEmpty() || !isDue(before.get())) {
            return;
        }
        VipLook look = look();
        if (node.stand().equals(before)
                && !look.sightings().isEmpty()
                && !Thread.currentThread().isInterrupted()) {
            act(before.get(), look.sightings());
        }
    }

    private boolean isDue(Stand stand) {
        Duration pause =
                switch (stand) {
                    case Stand.Holding _ -> Duration.ZERO;
                    case Stand.StandingBy _ ->
                            Durations.longer(node.rules().interval(), thoroughInterval);
                };
        return requested.get() != null
                || lastLook.isEmpty()
                || now().minus(lastLook.get()).compareTo(pause) >= 0;
    }

    private VipLook look() {
        Duration start = now();
        CompletableFuture<Boolean> request = requested.getAndSet(null);
        boolean thorough =
                request != null
                        || lastThorough.isEmpty()
                        || start.minus(lastThorough.get()).compareTo(thoroughInterval) >= 0;
        Duration limit = thorough ? node.limit() : lookLimit();
        lastLook = Optional.of(start);
        if (thorough) {
            lastThorough = Optional.of(start);
        }
        VipLook look = monitor.look(limit, thorough);
        checkLateness(now().minus(start), limit);
        if (thorough && !Thread.currentThread().isInterrupted()) {
            readiness.report(monitor.method(), look.notReady());
            seenThoroughly(look.notReady().isEmpty());
            if (request != null) {
                request.complete(ready || readiness.worksWithoutApi(method()));
            }
        }
        return look;
    }

    private void seenThoroughly(boolean nowReady) {
        Duration again = ready ? THOROUGH_AGAIN : thoroughInterval.multipliedBy(2);
        thoroughInterval =
                nowReady ? THOROUGH_INTERVAL : Durations.shorter(again, THOROUGH_INTERVAL);
        ready = nowReady;
    }

    private Duration lookLimit() {
        return Durations.shorter(Durations.longer(node.rules().interval(), LOOK_MIN), LOOK_MAX);
    }

    private void act(Stand stand, List<Sighting> sightings) {
        Verdict verdict =
                judge.judge(now(), sure(stand, sightings), sightings, monitor.changedAgain());
        publish();
        List<DriftNotice> told = new ArrayList<>(verdict.notices());
        List<MonitorId> meant = verdict.repairs().stream().limit(REPAIRS_AT_ONCE_MAX).toList();
        repair(meant)
                .forEach((id, outcome) -> {
                    if (outcome instanceof Mended.Withheld) {
                        // The node was no longer allowed to repair it, so it is not a drift either.
                        told.removeIf(one -> one.monitor().equals(id));
                    }
                    told.addAll(judge.attempted(now(), id, outcome));
                });
        publish();
        named(told).forEach(notices::tell);
    }

    /// Whether this node may repair. Asks the core only if there may be something to repair.
    private Stand sure(Stand stand, List<Sighting> sightings) {
        boolean away = sightings.stream().anyMatch(Sighting.Away.class::isInstance);
        return switch (stand) {
            case Stand.Holding(long which, _) when away ->
                    new Stand.Holding(which, isSettled(stand) && node.surelyLeads());
            case Stand.Holding _, Stand.StandingBy _ -> stand;
        };
    }

    private Map<MonitorId, Mended> repair(List<MonitorId> meant) {
        Map<MonitorId, Mended> outcomes = new LinkedHashMap<>();
        List<Mended> ended = Task.each("repair", meant, meant.size(), this::repair);
        if (!Thread.currentThread().isInterrupted()) {
            for (int i = 0; i < meant.size(); i++) {
                outcomes.put(meant.get(i), ended.get(i));
            }
        }
        return outcomes;
    }

    private Mended repair(MonitorId id) {
        if (id.kind() != MonitorKind.ADDRESS) {
            return monitor.repair(id, node.limit());
        }
        return node.repairAddress()
                .map(outcome ->
                        outcome.succeeded()
                                ? new Mended.Written(outcome.detail())
                                : refused(outcome))
                .orElseGet(Mended.Withheld::new);
    }

    private static Mended refused(VipOutcome outcome) {
        return new Mended.Refused(
                new Finding(outcome instanceof VipOutcome.TimedOut ? 6 : 5, outcome.detail(), ""));
    }

    /// Adds who caused the drift, for the first few targets.
    private List<DriftNotice> named(List<DriftNotice> all) {
        Map<String, String> found = new LinkedHashMap<>();
        List<DriftNotice> named = new ArrayList<>();
        for (DriftNotice notice : all) {
            String target = notice.target();
            if (!target.isEmpty() && !found.containsKey(target) && found.size() < WHO_MAX) {
                found.put(target, monitor.who(target, WHO_LIMIT));
            }
            String who = found.getOrDefault(target, "");
            named.add(who.isEmpty() ? notice : notice.naming(who));
        }
        return named;
    }

    private void publish() {
        Duration now = now();
        Instant moment = Instant.now();
        reports = judge.states().stream().map(state -> reportOf(state, moment, now)).toList();
        repaired = judge.repaired();
    }

    private static MonitorReport reportOf(MonitorState state, Instant moment, Duration now) {
        return new MonitorReport(
                state.monitor().name(),
                state.monitor().kind().label(),
                state.monitor().target(),
                state.status().label(),
                moment.minus(now.minus(state.since())),
                moment.minus(now.minus(state.checked())),
                state.detail(),
                state.problem().map(KnownProblem::of),
                state.last()
                        .map(past ->
                                new MonitorReport.Past(
                                        KnownProblem.of(past.finding()),
                                        moment.minus(now.minus(past.at())))));
    }

    private Duration now() {
        return clock.get().since(origin);
    }
}
