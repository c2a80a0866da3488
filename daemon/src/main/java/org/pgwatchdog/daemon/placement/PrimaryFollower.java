package org.pgwatchdog.daemon.placement;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.pgwatchdog.bridge.conf.BridgeSettings.Backend;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.bridge.engine.PoolChange;
import org.pgwatchdog.command.time.PeriodicWatch;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.command.time.Waits;
import org.pgwatchdog.core.effect.NoticeLevel;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.placement.PrimaryPlacement;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.loop.CoreAnswers;
import org.pgwatchdog.daemon.status.NoticeLog;

/// Hands the leadership over when [PrimaryPlacement] calls for it, as an operator's switchover does (`leader_follows_primary`).
/// With `'at_promotion'`, its thread ends soon after the start. Thread-safe.
public final class PrimaryFollower implements AutoCloseable {
    private static final Duration PERIOD = Duration.ofSeconds(2);
    private static final Duration PERIOD_AT_START = Duration.ofMillis(500);
    private static final Duration POLL = Duration.ofMillis(10);

    /// How long the check of the target may take while clients are served.
    private static final Duration CHECK_MAX = Duration.ofSeconds(15);

    /// The same while they wait. After this time, the roles remain apart.
    private static final Duration CHECK_IN_PAUSE = Duration.ofSeconds(1);

    /// The pause before another request to a core that is busy with a change of the backends.
    private static final Duration BUSY_PAUSE = Duration.ofMillis(20);

    /// How long the local Pgpool-II waits for the release of the virtual IP.
    private static final Duration RELEASE_MAX = Duration.ofSeconds(2);

    private static final String CODE = "LEADER_FOLLOWS_PRIMARY";

    private final Node node;
    private final Optional<PrimaryPlacement.Hosts> hosts;

    /// Guarded by itself.
    private final PrimaryPlacement placement = new PrimaryPlacement();

    private final Set<Integer> strangers = new HashSet<>();
    private volatile boolean atPromotion;
    private final PeriodicWatch watch =
            new PeriodicWatch(
                    "primary-follower", this::review, () -> atPromotion ? PERIOD_AT_START : PERIOD);

    /// Requests a move of the leadership.
    public interface Handover {
        /// Returns at once.
        ///
        /// @param objection called when the target has been found fit, just before the move
        CompletionStage<ControlAnswer> request(
                NodeId to, String cause, Supplier<Optional<String>> objection);
    }

    /// What the follower needs of its node.
    ///
    /// @param settings returns the settings in force
    /// @param recordedPrimary the primary in this node's copy of the cluster record; negative if there is none
    public record Node(
            Supplier<WatchdogSettings> settings,
            Supplier<CompletableFuture<ClusterSnapshot>> snapshot,
            Consumer<Event> core,
            Handover handover,
            IntSupplier recordedPrimary,
            NoticeLog notices) {}

    /// Starts nothing.
    ///
    /// @param hosts empty without `manage_replication`
    public PrimaryFollower(Node node, Optional<PrimaryPlacement.Hosts> hosts) {
        this.node = node;
        this.hosts = hosts;
    }

    /// Begins or ends to follow, as the settings now say. Call it before the first election, and after each reload.
    public synchronized void use(WatchdogSettings now) {
        if (atPromotion != (now.leaderFollowsAtPromotion() && hosts.isPresent())) {
            atPromotion = !atPromotion;
            node.core()
                    .accept(
                            new Event.PrimaryHostPreferred(
                                    atPromotion, node.recordedPrimary().getAsInt()));
        }
        watch.runIf(
                atPromotion
                        || (now.bridge().leaderFollowsPrimary()
                                && now.peers().protocol() == WatchdogSettings.Protocol.V4));
    }

    boolean followsAtPromotion() {
        return atPromotion;
    }

    /// The node on the primary's host, if the leader is elsewhere and will not move there by itself.
    public Optional<NodeId> separatedNode(ClusterSnapshot cluster) {
        return atPromotion
                ? PrimaryPlacement.separatedNode(cluster, hosts.orElseThrow()::nodesBeside)
                : Optional.empty();
    }

    /// Moves the leadership before the local Pgpool-II begins to use a new primary. Blocks until the virtual IP has left, so that
    /// the move terminates no new session.
    public void beforePoolChange(PoolChange change) {
        int backend =
                switch (change) {
                    case PoolChange.Attach(int id) -> id;
                    case PoolChange.Promote(int id) -> id;
                    case PoolChange.Detach _ -> -1;
                };
        if (atPromotion
                && backend >= 0
                && decide((time, now) ->
                                placement.beforeAttachment(time, now, backend, hosts.orElseThrow()))
                        .filter(next -> move(next, cause(), CHECK_IN_PAUSE, Optional::empty))
                        .isPresent()) {
            boolean _ = await(RELEASE_MAX, now -> now.vip() == ClusterSnapshot.VipPhase.IDLE);
        }
    }

    /// The node that is to lead a switchover to this backend instead of the local one.
    Optional<NodeId> leaderOfSwitchover(int successor) {
        return atPromotion
                ? decide((time, now) ->
                        placement.beforeSwitchover(time, now, successor, hosts.orElseThrow()))
                : Optional.empty();
    }

    private void review() {
        if (atPromotion) {
            reviewStart(hosts.orElseThrow());
        } else {
            decide((time, now) -> placement.successor(time, now, this::nodesBeside))
                    .ifPresent(next -> move(next, cause(), CHECK_MAX, Optional::empty));
        }
    }

    private void reviewStart(PrimaryPlacement.Hosts known) {
        decide((time, now) -> placement.atStart(time, now, known))
                .ifPresent(next ->
                        move(
                                next,
                                cause(),
                                CHECK_MAX,
                                () ->
                                        Optional.of("clients have connected")
                                                .filter(_ -> known.hasClients())));
        boolean starting;
        synchronized (placement) {
            starting = placement.isStarting();
        }
        synchronized (this) {
            if (atPromotion && !starting) {
                watch.runIf(false);
            }
        }
    }

    private Optional<NodeId> decide(BiFunction<Duration, ClusterSnapshot, Optional<NodeId>> rule) {
        synchronized (placement) {
            return cluster().flatMap(now -> rule.apply(Duration.ofNanos(System.nanoTime()), now));
        }
    }

    private String cause() {
        synchronized (placement) {
            return "the primary, backend " + placement.primary() + ", runs on its host";
        }
    }

    /// Begins a handover, or reports why that is not possible. A handover never begins after the limit.
    ///
    /// @param lastCheck returns an objection
    boolean move(NodeId next, String cause, Duration limit, Supplier<Optional<String>> lastCheck) {
        var time = new TimeLimit(limit);
        var retries = new TimeLimit(CHECK_IN_PAUSE);
        Attempt attempt;
        do {
            attempt = attempt(next, cause, time, lastCheck);
        } while (attempt.isRefusedByCore() && Waits.sleep(BUSY_PAUSE) && !retries.spent());
        if (!attempt.answer().done()) {
            node.notices()
                    .tell(
                            CODE,
                            NoticeLevel.WARN,
                            "leadership does not follow the primary to node "
                                    + next
                                    + (atPromotion ? ": " : " yet: ")
                                    + attempt.answer().text());
        }
        return attempt.answer().done();
    }

    private record Attempt(ControlAnswer answer, boolean isRefusedByCore) {}

    private Attempt attempt(
            NodeId next, String cause, TimeLimit time, Supplier<Optional<String>> lastCheck) {
        ControlAnswer late = ControlAnswer.failed("that node could not be checked in time");
        // Whichever thread completes this first decides whether the core gets the request.
        var approved = new CompletableFuture<Boolean>();
        Supplier<Optional<String>> check =
                () -> {
                    Optional<String> objection =
                            approved.isDone() ? Optional.empty() : lastCheck.get();
                    return objection.isPresent() || approved.complete(true)
                            ? objection
                            : Optional.of(late.text());
                };
        CompletionStage<ControlAnswer> request = node.handover().request(next, cause, check);
        Optional<ControlAnswer> early = CoreAnswers.await(request, time.remaining());
        if (approved.complete(false)) {
            return new Attempt(early.orElse(late), false);
        }
        ControlAnswer answer = early.or(() -> CoreAnswers.await(request)).orElse(late);
        return new Attempt(answer, !answer.done());
    }

    /// Waits until the cluster meets a condition, and returns whether it does.
    boolean await(Duration limit, Predicate<ClusterSnapshot> condition) {
        return Waits.until(limit, POLL, () -> cluster().filter(condition).isPresent());
    }

    Optional<ClusterSnapshot> cluster() {
        return CoreAnswers.await(node.snapshot().get());
    }

    @Override
    public void close() {
        watch.close();
    }

    /// The nodes on the host of this backend; empty, and told once, if there are none.
    private Set<NodeId> nodesBeside(int id) {
        List<Backend> backends = node.settings().get().bridge().backends();
        if (id >= backends.size()) {
            return Set.of();
        }
        Backend backend = backends.get(id);
        Set<NodeId> beside = BackendHosts.nodesBeside(backend, node.settings().get());
        if (beside.isEmpty()
                && !BackendHosts.addressesOf(backend.host()).isEmpty()
                && strangers.add(id)) {
            node.notices()
                    .tell(
                            CODE,
                            NoticeLevel.WARN,
                            "the primary, backend "
                                    + id
                                    + " at "
                                    + backend.host()
                                    + ", does not run on the host of any node (hostname0 and following), so the leader does not change");
        }
        return beside;
    }
}
