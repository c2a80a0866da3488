package org.pgwatchdog.lifecheck;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.pgwatchdog.core.model.Durations;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeAddress;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.lifecheck.detect.QueryDetector;
import org.pgwatchdog.lifecheck.detect.QueryRounds;
import org.pgwatchdog.lifecheck.probe.GreetingProbe;
import org.pgwatchdog.lifecheck.probe.ProbeOutcome;
import org.pgwatchdog.lifecheck.probe.QueryProbe;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the query method. It queries every pgpool once per interval, all at the same time, including the local one if
/// there is one. If all queries fail at once, the databases are probably unavailable, or a failover command is running.
/// Then only the pgpools whose hosts refuse connections count as failed, and those that accept connections again count as alive.
/// During a failover, the ports decide even if some pgpools answer, because the others may be waiting for its end.
/// A pgpool whose processes all have clients does not count as failed, because another one would be just as full with these clients.
final class QueryWatch implements Watch {
    private static final Logger LOG = LoggerFactory.getLogger(QueryWatch.class);

    private final Duration interval;
    private final Duration errandLimit;
    private final List<NodeAddress> nodes;
    private final QueryProbe probe;
    private final QueryRounds rounds = new QueryRounds();
    private final GreetingProbe port = new GreetingProbe(LifecheckLimits.GREETING_MAX);
    private final QueryDetector detector;
    private final Verdicts verdicts;
    private final ProbeExecutor probeExecutor;
    private final UnheardWatch unheard;
    private final NodeId local;
    private final BooleanSupplier isLocalPoolFull;
    private final BooleanSupplier isFailoverRunning;

    /// The nodes at which the last login has timed out, and when that query began.
    private final Map<NodeId, MonotonicTime> timeouts = new TreeMap<>();

    private MonotonicTime nextRound;
    private MonotonicTime nextLook;

    /// Whether several queries have failed at once, and none has been answered since.
    private boolean databasesAway;

    QueryWatch(
            LifecheckSettings settings,
            Verdicts verdicts,
            ProbeExecutor probeExecutor,
            BooleanSupplier isLocalPoolFull,
            BooleanSupplier isFailoverRunning,
            MonotonicTime now) {
        this.local = settings.local().id();
        this.isLocalPoolFull = isLocalPoolFull;
        this.isFailoverRunning = isFailoverRunning;
        this.interval = settings.interval();
        Duration limit = LifecheckLimits.queryLimit(interval);
        this.errandLimit = Durations.times(limit, 2).plusMillis(500);
        this.nodes = new ArrayList<>(settings.peers());
        if (settings.localPgpool().enabled()) {
            nodes.addFirst(settings.local());
        }
        this.probe = new QueryProbe(settings.query(), limit);
        this.detector =
                new QueryDetector(
                        settings.query().lifePoints(),
                        interval,
                        nodes.stream().map(NodeAddress::id).toList());
        this.verdicts = verdicts;
        this.probeExecutor = probeExecutor;
        this.unheard =
                new UnheardWatch(detector, verdicts, probeExecutor, LifecheckLimits.GREETING_MAX);
        this.nextRound = now;
        this.nextLook = now;
    }

    @Override
    public void use(QuerySettings query, TrustedServerSettings trusted) {
        probe.use(query);
    }

    @Override
    public void add(NodeAddress node) {
        nodes.add(node);
        detector.add(node.id());
    }

    @Override
    public void forget(NodeId node) {
        detector.forget(node);
    }

    @Override
    public void heardOnLink(NodeId node, MonotonicTime at) {
        detector.spoke(at, node);
    }

    @Override
    public MonotonicTime deadline() {
        return nextRound.earlierOf(nextLook);
    }

    @Override
    public void run(MonotonicTime now) {
        boolean due = now.hasReached(nextRound);
        if (due) {
            nextRound = now.plus(interval);
        }
        nextLook = now.plus(LifecheckLimits.UNHEARD_PERIOD);
        if (verdicts.mayJudgeNodes()) {
            unheard.run(now, nodes);
            if (due) {
                askAll(now);
            }
        }
    }

    private void askAll(MonotonicTime now) {
        List<NodeId> asked = new ArrayList<>();
        for (NodeAddress node : nodes) {
            boolean sent =
                    probeExecutor.send(
                            "query-" + node.id(),
                            errandLimit,
                            () -> probe.ask(node),
                            outcome -> ended(node, now, outcome));
            if (sent) {
                asked.add(node.id());
            } else {
                LOG.debug("the previous query has not finished node={}", node.id());
            }
        }
        rounds.begin(asked);
    }

    private void ended(NodeAddress node, MonotonicTime began, ProbeOutcome outcome) {
        if (outcome.equals(QueryProbe.LOGIN_TIMED_OUT)) {
            timeouts.put(node.id(), began);
        } else {
            timeouts.remove(node.id());
        }
        QueryRounds.End how =
                switch (outcome) {
                    case ProbeOutcome.Answered _ -> QueryRounds.End.ANSWERED;
                    case ProbeOutcome.Failed(String reason, _) -> {
                        LOG.info("life check query failed node={} why=\"{}\"", node.id(), reason);
                        yield outcome.isUndecided()
                                ? QueryRounds.End.UNDECIDED
                                : QueryRounds.End.FAILED;
                    }
                };
        QueryRounds.Judgement judgement = rounds.ended(node.id(), how);
        if (!verdicts.mayJudgeNodes()) {
            return;
        }
        if (how == QueryRounds.End.ANSWERED) {
            databasesAway = false;
            observe(node.id(), true);
        }
        if (databasesAway || isFailoverRunning.getAsBoolean()) {
            // The queries of the others have proved nothing about these.
            lookAt(judgement.failed());
        } else {
            judgement.failed().forEach(this::failedAlone);
        }
        if (!judgement.unclear().isEmpty()) {
            allFailed();
            lookAt(judgement.unclear());
        }
    }

    private void failedAlone(NodeId node) {
        MonotonicTime began = timeouts.get(node);
        if (began == null) {
            observe(node, false);
        } else if (!node.equals(local)) {
            detector.loginTimedOut(node, began).ifPresent(verdicts::report);
        } else {
            boolean _ =
                    probeExecutor.send(
                            "local-full",
                            LifecheckLimits.FULL_POOL_MAX,
                            () ->
                                    isLocalPoolFull.getAsBoolean()
                                            ? new ProbeOutcome.Answered()
                                            : QueryProbe.LOGIN_TIMED_OUT,
                            outcome -> localPoolSeen(outcome.answered()));
        }
    }

    private void localPoolSeen(boolean isFull) {
        if (isFull) {
            LOG.info("the local Pgpool-II has no free process, which does not count as a failure");
            detector.full(local);
        } else if (verdicts.mayJudgeNodes()) {
            observe(local, false);
        }
    }

    private void observe(NodeId node, boolean answered) {
        detector.observe(node, answered).ifPresent(verdicts::report);
    }

    private void allFailed() {
        if (!databasesAway) {
            databasesAway = true;
            LOG.warn(
                    "the life check query fails on every Pgpool-II at once, probably"
                            + " because the backends are down; until one answers, only a Pgpool-II"
                            + " whose host refuses connections is considered dead");
        }
    }

    /// Counts these pgpools as failed only if nothing listens on their ports.
    private void lookAt(List<NodeId> unclear) {
        for (NodeAddress node : nodes) {
            if (unclear.contains(node.id())) {
                boolean _ =
                        probeExecutor.send(
                                "port-" + node.id(),
                                Durations.times(LifecheckLimits.GREETING_MAX, 2),
                                () -> port.connect(node),
                                outcome -> portSeen(node.id(), outcome));
            }
        }
    }

    private void portSeen(NodeId node, ProbeOutcome outcome) {
        if (!verdicts.mayJudgeNodes()) {
            return;
        }
        if (outcome.equals(GreetingProbe.REFUSED)) {
            observe(node, false);
        } else if (databasesAway && (outcome.answered() || node.equals(local))) {
            // On this host, a connection times out if the listen queue is full.
            detector.listens(node).ifPresent(verdicts::report);
        }
    }

    @Override
    public void close() {
        probe.close();
    }
}
