package org.pgwatchdog.daemon.bridge;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.pgwatchdog.bridge.conf.BridgeSettings;
import org.pgwatchdog.bridge.conf.TimeoutFactor;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.bridge.engine.BackendRole;
import org.pgwatchdog.bridge.engine.BridgeEvent;
import org.pgwatchdog.bridge.engine.Following;
import org.pgwatchdog.bridge.health.BackendHealth;
import org.pgwatchdog.bridge.health.BackendProbe;
import org.pgwatchdog.bridge.health.BackendReplication;
import org.pgwatchdog.bridge.health.BackendSighting;
import org.pgwatchdog.bridge.health.BackendTarget;
import org.pgwatchdog.bridge.health.HealthCheck;
import org.pgwatchdog.bridge.health.HealthListener;
import org.pgwatchdog.bridge.health.ProbeOutcome;
import org.pgwatchdog.bridge.health.ReplicationCheck;
import org.pgwatchdog.bridge.health.ReplicationReport;
import org.pgwatchdog.bridge.health.RoleSurvey;
import org.pgwatchdog.bridge.health.SlownessEvidence;
import org.pgwatchdog.bridge.pool.DatabaseAccess;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.session.FailureKind;

/// Connects to this node's backends. It answers the bridge's questions and, in managed mode, checks health and
/// replication. JDBC is loaded after the node is ready and before the first failover.
public final class DatabaseDriver implements DatabaseAccess, AutoCloseable {
    /// Time limit of one question, even if `connect_timeout` is longer.
    private static final Duration LIMIT = Duration.ofSeconds(3);

    /// How long a probe waits for a server to finish starting or shutting down.
    private static final Duration PASSING_MAX = Duration.ofSeconds(10);

    /// The pause between two attempts while it waits.
    private static final Duration PASSING_PAUSE = Duration.ofMillis(100);

    private static final String STREAMING = "streaming";

    /// How long a PCP client waits for the state of replication before it gets the previous one.
    private static final Duration REPLICATION_WAIT = Duration.ofSeconds(1);

    /// How long a login to a slow server may take.
    private static final Duration SLOW_LOGIN_MAX = Duration.ofSeconds(60);

    private final boolean managed;
    private final boolean managesReplication;
    private final TimeoutFactor factor;
    private final boolean checksReplicationPeriodically;
    private volatile Optional<HealthCheck> healthCheck = Optional.empty();
    private volatile Optional<ReplicationCheck> onDemand = Optional.empty();
    private volatile TimeLimit replicationIsCurrent = new TimeLimit(Duration.ZERO);
    private final Secrets secrets;
    private volatile List<BackendTarget> targets;

    /// Starts the checks for the current targets; does nothing before [#start] and after [#close].
    private Runnable checks = () -> {};

    private final BackendProbe probe = new BackendProbe();

    /// Has connections of its own: a login that began while this host was cut off takes seconds to fail.
    private final BackendProbe secondProbe = new BackendProbe();

    private final RoleSurvey survey;
    private final BackendStatusCache ledger;
    private final BackendWarnings doubts;
    private final BuiltInPeers builtInPeers;
    private final ReplicationCheck.Settings replication;
    private final Map<Integer, BackendHealth> health = new ConcurrentHashMap<>();
    private final Map<Integer, BackendReplication> followers = new ConcurrentHashMap<>();

    /// Each ends a check that was started.
    private final List<Runnable> stops = new CopyOnWriteArrayList<>();

    /// Secret files outside the configuration.
    ///
    /// @param keyFile `.pgpoolkey`, which decrypts `AES…` passwords
    /// @param pcpPassfile the user's `.pcppass`, used if the configuration names no other
    public record Secrets(Optional<Path> keyFile, Path pcpPassfile) {}

    DatabaseDriver(
            WatchdogSettings settings,
            Secrets secrets,
            BackendStatusCache ledger,
            BackendWarnings doubts,
            BuiltInPeers builtInPeers) {
        this.builtInPeers = builtInPeers;
        this.doubts = doubts;
        this.secrets = secrets;
        BridgeSettings bridge = settings.bridge();
        this.managed = bridge.mode() == BridgeSettings.Mode.MANAGED;
        this.managesReplication = settings.replication().managed();
        this.ledger = ledger;
        BackendTargets backends = BackendTargets.of(bridge, secrets);
        this.factor = settings.timeoutFactor();
        this.checksReplicationPeriodically = needsReplicationCheck(settings);
        this.targets = backends.targets(factor);
        this.survey = new RoleSurvey(backends.replication());
        this.replication =
                new ReplicationCheck.Settings(
                        backends.replication(),
                        bridge.replication().period(),
                        bridge.failover().detachFalsePrimary());
    }

    /// The check logs in to every backend in each round. Its results serve the status, `auto_failback` and the daemon's own PCP
    /// port. With `manage_replication`, the status has the lag from the nodes' reports, and a PCP client causes a round.
    static boolean needsReplicationCheck(WatchdogSettings settings) {
        return !settings.replication().managed() || settings.bridge().failover().autoFailback();
    }

    /// Starts the checks that the mode needs; returns at once.
    ///
    /// @param poolTellsReasons whether it can be found out why the local pgpool detaches a backend
    /// @param slowness present with `manage_replication`
    synchronized void start(
            Consumer<BridgeEvent> listener,
            BooleanSupplier poolTellsReasons,
            Optional<SlownessEvidence> slowness) {
        checks = () -> startChecks(listener, poolTellsReasons, slowness);
        checks.run();
    }

    /// Checks the backends of these settings from now on. Returns at once.
    synchronized void use(BridgeSettings bridge) {
        List<BackendTarget> next = BackendTargets.of(bridge, secrets).targets(factor);
        if (!next.stream()
                .map(BackendTarget::id)
                .toList()
                .equals(targets.stream().map(BackendTarget::id).toList())) {
            targets = next;
            // The check of a failed host takes seconds to end.
            List<Runnable> former = List.copyOf(stops);
            stops.clear();
            Task.run("end-health-checks", () -> former.forEach(Runnable::run));
            checks.run();
        }
    }

    private void startChecks(
            Consumer<BridgeEvent> listener,
            BooleanSupplier poolTellsReasons,
            Optional<SlownessEvidence> slowness) {
        if (managed) {
            HealthCheck check =
                    new HealthCheck(
                            targets,
                            ledger::isWatched,
                            new HealthEvents(listener),
                            slowness,
                            factor.applyTo(SLOW_LOGIN_MAX));
            healthCheck = Optional.of(check);
            stops.add(check::close);
            check.start();
            ReplicationCheck followersCheck =
                    new ReplicationCheck(
                            targets,
                            replication,
                            ledger::isAttached,
                            report -> heard(report, listener));
            stops.add(followersCheck::close);
            if (checksReplicationPeriodically) {
                followersCheck.start();
            } else {
                onDemand = Optional.of(followersCheck);
            }
        } else {
            OldPoolChecks old =
                    new OldPoolChecks(
                            targets,
                            id -> !poolTellsReasons.getAsBoolean() && ledger.isWatched(id),
                            listener);
            stops.add(old::close);
            old.start();
        }
        // With managed replication, the health check loads JDBC, and a failover uses the open
        // sessions.
        if (!managed || slowness.isEmpty()) {
            Task.run("jdbc-warm-up", this::warmUp);
        }
    }

    /// Asks all backends once to load JDBC and make its pools, which would otherwise delay the first failover.
    private void warmUp() {
        List<BackendRole> roles = survey(targets.stream().map(BackendTarget::id).toList());
        targets.stream()
                .filter(one -> roles.get(one.id()) != BackendRole.UNKNOWN)
                .forEach(one -> answers(one.id()));
    }

    /// Brings [#replicationOf] up to date, unless a periodic check does that. Completes within [#REPLICATION_WAIT].
    CompletableFuture<?> refreshReplication() {
        if (onDemand.isEmpty() || !replicationIsCurrent.spent()) {
            return CompletableFuture.completedFuture(true);
        }
        replicationIsCurrent = new TimeLimit(replication.period());
        return Task.run("replication-check", onDemand.get()::checkOnce)
                .result()
                .completeOnTimeout(false, REPLICATION_WAIT.toMillis(), TimeUnit.MILLISECONDS);
    }

    /// Whether this backend's health check fails in a way that slowness cannot explain: with an error, or even with the long time
    /// limit for slow servers.
    boolean rejectsAllLogins(int backend) {
        return (health.get(backend) instanceof BackendHealth.Failing failing && !failing.timedOut())
                || healthCheck.filter(check -> check.doLoginsHang(backend)).isPresent();
    }

    /// See [HealthCheck#isStartingOrStopping].
    boolean isStartingOrStopping(int backend) {
        return healthCheck.filter(check -> check.isStartingOrStopping(backend)).isPresent();
    }

    private void heard(ReplicationReport report, Consumer<BridgeEvent> listener) {
        for (BackendReplication one : report.backends()) {
            followers.put(one.id(), one);
            if (one.state().equals(STREAMING) && !ledger.isAttached(one.id())) {
                listener.accept(new BridgeEvent.StandbyStreams(one.id()));
            }
        }
    }

    /// Passes the results of the health check to the bridge.
    private final class HealthEvents implements HealthListener {
        private final Consumer<BridgeEvent> listener;

        HealthEvents(Consumer<BridgeEvent> listener) {
            this.listener = listener;
        }

        @Override
        public void changed(BackendHealth result) {
            if (result instanceof BackendHealth.Healthy) {
                listener.accept(new BridgeEvent.BackendRoleChanged());
            }
        }

        @Override
        public void checked(BackendHealth result) {
            health.put(result.id(), result);
            if (result instanceof BackendHealth.Healthy) {
                doubts.decided(result.id());
            } else {
                doubts.failed(result.id());
            }
            listener.accept(
                    switch (result) {
                        case BackendHealth.Healthy(int id, _) -> new BridgeEvent.BackendHealthy(id);
                        case BackendHealth.Failing(int id, String reason, _) ->
                                new BridgeEvent.BackendFailed(id, reason);
                    });
        }

        @Override
        public void slow(int id, ProbeOutcome.Failed failure) {
            health.remove(id);
            doubts.slow(id);
            listener.accept(new BridgeEvent.BackendHealthy(id));
        }

        @Override
        public void undecided(int id, ProbeOutcome.Failed failure) {
            doubts.undecided(id, failure);
            if (failure.kind().isAnswer()) {
                listener.accept(new BridgeEvent.BackendAnswers(id));
            }
        }
    }

    @Override
    public Answer probe(int backend) {
        return ask(probe::probe, backend, false);
    }

    @Override
    public Answer probeAgain(int backend) {
        return ask(secondProbe::probe, backend, false);
    }

    /// With `manage_replication`, a standby that keeps starting can take over, because its node promotes it without a connection.
    @Override
    public boolean answers(int backend) {
        return ask(probe::knock, backend, managesReplication).alive();
    }

    /// @param startCounts whether a server is alive if it is still starting after the wait
    private Answer ask(
            BiFunction<BackendTarget, Duration, ProbeOutcome> by,
            int backend,
            boolean startCounts) {
        Optional<BackendTarget> target = targetOf(backend);
        if (target.isEmpty()) {
            return new Answer(false, "backend " + backend + " is not configured");
        }
        var time = new TimeLimit(PASSING_MAX);
        while (true) {
            switch (by.apply(target.get(), LIMIT)) {
                case ProbeOutcome.Answered _ -> {
                    return new Answer(true, "");
                }
                case ProbeOutcome.Failed failed
                        when failed.kind() == FailureKind.PASSING && !time.spent() ->
                        // A server that shuts down still answers, so the probe waits for its final
                        // state.
                        LockSupport.parkNanos(PASSING_PAUSE.toNanos());
                case ProbeOutcome.Failed failed -> {
                    return new Answer(
                            startCounts
                                    ? failed.kind().isAnswer()
                                    : failed.kind() == FailureKind.REFUSES,
                            failed.reason());
                }
            }
        }
    }

    @Override
    public List<BackendRole> survey(List<Integer> backends) {
        List<BackendTarget> asked = targetsOf(backends);
        List<BackendRole> roles = oneForEachId(BackendRole.UNKNOWN);
        List<BackendSighting> sightings = survey.survey(asked, LIMIT);
        for (BackendSighting sighting : sightings) {
            // The backend may have been detached meanwhile.
            if (sighting.problem().isEmpty() || ledger.isAttached(sighting.id())) {
                doubts.asked(sighting);
            }
            doubts.replicating(sighting.id(), !sighting.isLate(sightings));
            roles.set(sighting.id(), sighting.role());
        }
        return roles;
    }

    @Override
    public List<Following> following(int primary, List<Integer> backends) {
        Optional<BackendTarget> known = targetOf(primary);
        if (known.isEmpty()) {
            return List.of();
        }
        List<BackendTarget> asked = targetsOf(backends);
        List<Following> seen = survey.following(known.get(), asked, LIMIT);
        List<Following> answers = oneForEachId(Following.UNKNOWN);
        for (int index = 0; index < asked.size(); index++) {
            answers.set(asked.get(index).id(), seen.get(index));
        }
        return answers;
    }

    @Override
    public int followed(List<Integer> standbys, List<Integer> detached) {
        return survey.followed(targetsOf(standbys), targetsOf(detached), LIMIT)
                .map(BackendTarget::id)
                .orElse(-1);
    }

    @Override
    public int furthest(List<Integer> standbys) {
        List<BackendTarget> candidates = targetsOf(standbys);
        return builtInPeers.mayExist()
                ? promotedOrFirst(survey.survey(candidates, LIMIT))
                : survey.furthest(candidates, LIMIT).map(BackendTarget::id).orElse(-1);
    }

    /// A built-in watchdog promotes the first standby even if another one has become a primary. Where one may take part in the same
    /// failover, the first standby is therefore passed over only for a server that is already a primary.
    private int promotedOrFirst(List<BackendSighting> standbys) {
        for (BackendSighting one : standbys) {
            if (one.role() == BackendRole.PRIMARY) {
                return one.id();
            }
        }
        if (standbys.isEmpty() || standbys.getFirst().role() == BackendRole.UNKNOWN) {
            return -1;
        }
        BackendSighting first = standbys.getFirst();
        standbys.stream()
                .filter(one -> one.received().orElse(0) > first.received().orElse(0))
                .forEach(one -> doubts.passedOver(one.id(), first.id()));
        return first.id();
    }

    /// A list that has a place for the id of each backend.
    private <T> List<T> oneForEachId(T unknown) {
        int size = targets.stream().mapToInt(BackendTarget::id).max().orElse(-1) + 1;
        return new ArrayList<>(Collections.nCopies(size, unknown));
    }

    private Optional<BackendTarget> targetOf(int backend) {
        return targets.stream().filter(one -> one.id() == backend).findFirst();
    }

    private List<BackendTarget> targetsOf(List<Integer> backends) {
        return targets.stream().filter(one -> backends.contains(one.id())).toList();
    }

    /// The last result of the health check, if there is one.
    Optional<BackendHealth> healthOf(int backend) {
        return Optional.ofNullable(health.get(backend));
    }

    /// The last result of the replication check, if there is one.
    Optional<BackendReplication> replicationOf(int backend) {
        return Optional.ofNullable(followers.get(backend));
    }

    @Override
    public synchronized void close() {
        checks = () -> {};
        stops.forEach(Runnable::run);
        probe.close();
        secondProbe.close();
        survey.close();
    }
}
