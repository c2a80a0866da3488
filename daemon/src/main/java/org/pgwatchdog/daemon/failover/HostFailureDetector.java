package org.pgwatchdog.daemon.failover;

import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.pgwatchdog.bridge.conf.BridgeSettings.Backend;
import org.pgwatchdog.bridge.conf.TimeoutFactor;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.command.time.PeriodicWatch;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.LostReason;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.NodeSnapshot;
import org.pgwatchdog.core.model.WatchdogState;
import org.pgwatchdog.daemon.loop.CoreAnswers;
import org.pgwatchdog.daemon.placement.BackendHosts;
import org.pgwatchdog.daemon.reach.TcpProbe;
import org.pgwatchdog.session.EmptyConnection;
import org.pgwatchdog.session.SessionException;

/// Finds backends whose host is gone: its watchdog has fallen silent or was stopped, as in a reboot, and PostgreSQL does not
/// answer there either. A pgpool with such a backend makes each new client wait until its health check has used up all
/// retries, for most of a minute with the settings of Pgpool-II's own example. One thread.
public final class HostFailureDetector implements AutoCloseable {
    private static final Duration PERIOD = Duration.ofSeconds(1);

    /// A host that has been silent for longer is looked at every tenth time.
    private static final Duration FRESH = Duration.ofSeconds(10);

    private static final int SELDOM = 10;

    /// Longer than the time between two answers of a standby to its leader, unless `vip_lease` is longer than by default.
    private static final Duration SILENCE = Duration.ofSeconds(6);

    /// The same where all nodes are pgwatchdogs and `vip_lease` is as by default: a standby answers every half second. Includes
    /// the time that its host gets to answer.
    private static final Duration SILENCE_SHORT = Duration.ofSeconds(3);

    /// The kernel repeats a lost packet after a second.
    private static final Duration ANSWER_MAX = Duration.ofMillis(1200);

    /// Within this time a host that is there has mostly answered.
    private static final Duration ANSWER_USUAL = Duration.ofMillis(50);

    /// The time for the host of a leader that has just been replaced for its silence, or for one that has not booted.
    private static final Duration ANSWER_SOON = Duration.ofMillis(300);

    /// How long that is "just".
    private static final Duration JUST = Duration.ofSeconds(2);

    /// The pause while the leader is being replaced, and the shortest one.
    private static final Duration PERIOD_SHORT = Duration.ofMillis(100);

    /// How long a watchdog that was killed may take to come back, and to let its primary go on.
    private static final Duration RESTART_MAX = Duration.ofSeconds(4);

    /// The time for PostgreSQL to start a process for a new connection.
    private static final Duration ACCEPT_MAX = Duration.ofSeconds(2);

    private volatile WatchdogSettings settings;
    private final Supplier<CompletableFuture<ClusterSnapshot>> cluster;
    private final BiFunction<Backend, Question, Answer> answers;
    private final Listener listener;
    private final TimeoutFactor factor;
    private long looks;
    private volatile boolean everywhere;
    private Duration nextPause = PERIOD;
    private final PeriodicWatch watch =
            new PeriodicWatch("silent-hosts", this::beat, () -> nextPause);

    /// What the host of a backend is asked.
    enum Question {
        /// Whether anything answers at PostgreSQL's port.
        PORT,
        /// The same, with little patience: a majority has found the host silent already.
        PORT_SOON,
        /// Whether PostgreSQL itself answers. For one that is suspended only the kernel does.
        SERVER
    }

    /// What it answers.
    enum Answer {
        NOTHING,
        REFUSAL,
        CONNECTION
    }

    /// What is told, again and again, of a backend.
    public interface Listener {
        /// Nothing answers on its host.
        void hostSilent(int backend);

        /// Its host is there, but refuses connections to PostgreSQL.
        void refused(int backend);
    }

    /// @param cluster the cluster as the core sees it now
    public HostFailureDetector(
            WatchdogSettings settings,
            Supplier<CompletableFuture<ClusterSnapshot>> cluster,
            Listener listener) {
        this(
                settings,
                cluster,
                (backend, question) -> answers(backend, question, settings.timeoutFactor()),
                listener);
    }

    /// @param answers what the host of a backend answers at its port
    HostFailureDetector(
            WatchdogSettings settings,
            Supplier<CompletableFuture<ClusterSnapshot>> cluster,
            BiFunction<Backend, Question, Answer> answers,
            Listener listener) {
        this.settings = settings;
        this.cluster = cluster;
        this.answers = answers;
        this.listener = listener;
        this.factor = settings.timeoutFactor();
    }

    /// Watches the hosts of these settings from now on.
    public void use(WatchdogSettings next) {
        settings = next;
    }

    public void start() {
        watch.start();
    }

    /// Has every other host looked at now, because another node says that one may be gone.
    public void lookEverywhere() {
        everywhere = true;
        watch.lookNow();
    }

    @Override
    public void close() {
        watch.close();
    }

    private void beat() {
        nextPause = PERIOD;
        Optional<ClusterSnapshot> now = CoreAnswers.await(cluster.get());
        if (now.isPresent()) {
            look(now.get());
            nextPause = pause(now.get());
        }
    }

    /// The time until the next look: shorter if a host is about to count as silent, because clients wait for it.
    Duration pause(ClusterSnapshot now) {
        Duration pause = PERIOD;
        for (NodeSnapshot node : now.nodes()) {
            Duration left = silence(now).minus(node.lastHeard().orElse(Duration.ZERO));
            if ((isJustDeposed(node) && !hasMajority(now)) || delaysStart(node, now)) {
                return PERIOD_SHORT;
            }
            if (node.id().equals(now.local()) || !node.reachable()) {
                continue;
            }
            if (now.leader().filter(node.id()::equals).isPresent()
                    && left.isNegative()
                    && isQuick(now)) {
                return PERIOD_SHORT;
            }
            if (leads(now) && left.isPositive() && left.compareTo(pause) < 0) {
                pause = left;
            }
        }
        return pause;
    }

    private static boolean leads(ClusterSnapshot now) {
        return now.leader().filter(now.local()::equals).isPresent();
    }

    private static boolean hasMajority(ClusterSnapshot now) {
        return now.leader().isPresent() && now.quorum().permitsEscalation();
    }

    /// After how long a silence of a standby its leader asks that host.
    private Duration silence(ClusterSnapshot now) {
        return factor.applyTo(isQuick(now) ? SILENCE_SHORT.minus(ANSWER_MAX) : SILENCE);
    }

    void look(ClusterSnapshot now) {
        looks++;
        boolean all = everywhere;
        everywhere = false;
        if (!hasMajority(now)) {
            // This host may be the one that is cut off.
            return;
        }
        List<Backend> backends = settings.bridge().backends();
        List<NodeSnapshot> gone =
                now.nodes().stream()
                        .filter(node -> !node.id().equals(now.local()))
                        .filter(node ->
                                isGone(node) || (leads(now) && isSilent(node, silence(now))))
                        .toList();
        List<Runnable> probes = new ArrayList<>();
        for (int id = 0; id < backends.size() && (all || !gone.isEmpty()); id++) {
            Backend backend = backends.get(id);
            int number = id;
            if (!backend.isUsed()) {
                continue;
            }
            Set<NodeId> beside = BackendHosts.nodesBeside(backend, settings);
            gone.stream()
                    .filter(node -> beside.contains(node.id()))
                    .findFirst()
                    .ifPresent(node -> probes.add(() -> ask(number, backend, node, now)));
            if (all && !backend.host().startsWith("/")) {
                probes.add(() -> lookNow(number, backend, answerLimit(now, number)));
            }
        }
        runTogether(probes);
    }

    /// After a watchdog's good-bye, a PostgreSQL that refuses may only be restarting.
    private void ask(int id, Backend backend, NodeSnapshot node, ClusterSnapshot now) {
        Answer answer = answers.apply(backend, questionFor(node, now));
        if (answer == Answer.NOTHING) {
            listener.hostSilent(id);
        } else if (answer == Answer.REFUSAL && node.state() == WatchdogState.LOST) {
            listener.refused(id);
        }
    }

    /// A fenced primary whose watchdog has ended without a good-bye stays suspended, and its kernel goes on taking connections.
    private Question questionFor(NodeSnapshot node, ClusterSnapshot now) {
        boolean hadTimeToAnswer = uptimeAtLeast().compareTo(factor.applyTo(ANSWER_MAX)) >= 0;
        if (isJustDeposed(node) || (delaysStart(node, now) && hadTimeToAnswer)) {
            return Question.PORT_SOON;
        }
        boolean dead =
                node.state() == WatchdogState.LOST
                        && node.inState().compareTo(factor.applyTo(RESTART_MAX)) >= 0;
        return dead && settings.bridge().primaryFencing() ? Question.SERVER : Question.PORT;
    }

    private static boolean isJustDeposed(NodeSnapshot node) {
        return node.state() == WatchdogState.LOST
                && node.lostReason().equals(Optional.of(LostReason.MISSING_BEACON_REPLIES))
                && node.inState().compareTo(JUST) < 0;
    }

    /// All at once, because each host that is gone takes [#ANSWER_MAX].
    private static void runTogether(List<Runnable> probes) {
        probes.stream().map(probe -> Task.run("host-probe", probe)).toList().forEach(Task::join);
    }

    /// A follower is asked for its vote on a silent primary only after the leader has waited for that host.
    private Duration answerLimit(ClusterSnapshot now, int backend) {
        boolean confirms =
                settings.cluster().failover().reviewsVotes()
                        && isQuick(now)
                        && !leads(now)
                        && now.backends()
                                .filter(known -> known.primaryNodeId() == backend)
                                .isPresent();
        return factor.applyTo(confirms ? ANSWER_SOON : ANSWER_MAX);
    }

    private void lookNow(int id, Backend backend, Duration limit) {
        Task<TcpProbe> probe =
                Task.start(
                        "backend-port-" + id,
                        () -> TcpProbe.repeated(backend.host(), backend.port(), limit));
        // Its watchdog is asked only if the database's port is slow, and then at the same time.
        Optional<Task<Boolean>> mute =
                probe.await(ANSWER_USUAL).filter(HostFailureDetector::isAnswer).isPresent()
                        ? Optional.empty()
                        : Optional.of(Task.start("watchdog-port", () -> isMute(backend, limit)));
        TcpProbe database = probe.join();
        if (database instanceof TcpProbe.Refused) {
            listener.refused(id);
        } else if (!isAnswer(database) && mute.filter(Task::join).isPresent()) {
            listener.hostSilent(id);
        }
    }

    private static boolean isAnswer(TcpProbe probe) {
        return probe instanceof TcpProbe.Answered || probe instanceof TcpProbe.Refused;
    }

    /// Whether a standby of this leader has fallen silent, which the life check may notice much later.
    private static boolean isSilent(NodeSnapshot node, Duration silence) {
        return node.joined()
                && node.kind() == NodeSnapshot.Kind.PGWATCHDOG
                && node.lastHeard().filter(time -> time.compareTo(silence) >= 0).isPresent();
    }

    private boolean isQuick(ClusterSnapshot now) {
        return settings.cluster()
                        .lease()
                        .map(lease ->
                                lease.shortest().length().compareTo(factor.applyTo(SILENCE_SHORT))
                                        < 0)
                        .orElse(false)
                && now.nodes().stream().allMatch(node -> node.kind() != NodeSnapshot.Kind.NATIVE);
    }

    /// Whether no watchdog on the host of this backend answers a new connection. Followers hear too little of each other to know
    /// it.
    private boolean isMute(Backend backend, Duration limit) {
        Set<NodeId> beside = BackendHosts.nodesBeside(backend, settings);
        return !beside.isEmpty()
                && settings.cluster().nodes().stream()
                        .filter(node -> beside.contains(node.id()))
                        .map(node -> TcpProbe.repeated(node.host(), node.wdPort(), limit))
                        .noneMatch(HostFailureDetector::isAnswer);
    }

    /// With a cluster record, a host that has not returned from a power failure counts as gone, because the others can go on without it.
    private boolean isNeverSeen(NodeSnapshot node) {
        return node.state() == WatchdogState.DEAD
                && settings.cluster().failover().promotesByRecord();
    }

    /// Whether this node has just started, knows no primary, and has not heard from that node.
    private boolean delaysStart(NodeSnapshot node, ClusterSnapshot now) {
        return isNeverSeen(node)
                && uptimeAtLeast().compareTo(FRESH) < 0
                && now.backends().filter(known -> known.primaryNodeId() >= 0).isEmpty();
    }

    /// The sum of the shortest pauses so far. The core reports no time for a node that it has never seen.
    private Duration uptimeAtLeast() {
        return PERIOD_SHORT.multipliedBy(looks);
    }

    private boolean isGone(NodeSnapshot node) {
        return (node.state() == WatchdogState.LOST
                        || node.state() == WatchdogState.SHUTDOWN
                        || isNeverSeen(node))
                && !node.reachable()
                && (node.inState().compareTo(FRESH) < 0 || looks % SELDOM == 0);
    }

    /// The best answer of its addresses. A name that is not known proves nothing.
    private static Answer answers(Backend backend, Question question, TimeoutFactor factor) {
        Set<InetAddress> addresses = BackendHosts.addressesOf(backend.host());
        Answer best = addresses.isEmpty() ? Answer.CONNECTION : Answer.NOTHING;
        for (InetAddress address : addresses) {
            if (best != Answer.CONNECTION) {
                Answer answer = answers(address, backend.port(), question, factor);
                best = answer == Answer.NOTHING ? best : answer;
            }
        }
        return best;
    }

    static Answer answers(InetAddress address, int port, Question question, TimeoutFactor factor) {
        Duration limit = factor.applyTo(question == Question.PORT_SOON ? ANSWER_SOON : ANSWER_MAX);
        TcpProbe probe = TcpProbe.repeated(address.getHostAddress(), port, limit);
        if (probe instanceof TcpProbe.Refused) {
            return Answer.REFUSAL;
        }
        boolean connected =
                probe instanceof TcpProbe.Answered
                        && (question != Question.SERVER || closes(address, port, factor));
        return connected ? Answer.CONNECTION : Answer.NOTHING;
    }

    /// Whether the server itself reacts to a connection.
    private static boolean closes(InetAddress address, int port, TimeoutFactor factor) {
        try {
            EmptyConnection.make(address.getHostAddress(), port, factor.applyTo(ACCEPT_MAX));
            return true;
        } catch (SessionException e) {
            return !e.isTimeout();
        }
    }
}
