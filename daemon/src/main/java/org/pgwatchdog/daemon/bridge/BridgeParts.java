package org.pgwatchdog.daemon.bridge;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.pgwatchdog.bridge.access.ClientHold;
import org.pgwatchdog.bridge.access.NoPool;
import org.pgwatchdog.bridge.access.PcpPool;
import org.pgwatchdog.bridge.access.PoolEntrance;
import org.pgwatchdog.bridge.access.PoolSessions;
import org.pgwatchdog.bridge.access.PoolTraces;
import org.pgwatchdog.bridge.access.ShellHooks;
import org.pgwatchdog.bridge.conf.BridgeSettings;
import org.pgwatchdog.bridge.conf.BridgeSettings.ClusteringMode;
import org.pgwatchdog.bridge.conf.Endpoint;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.bridge.engine.EngineSettings;
import org.pgwatchdog.bridge.health.Login;
import org.pgwatchdog.bridge.health.RoleSurvey;
import org.pgwatchdog.bridge.hook.HookRunner;
import org.pgwatchdog.bridge.pcp.PcpClient;
import org.pgwatchdog.bridge.pool.BridgeLimits;
import org.pgwatchdog.bridge.pool.HookAccess;
import org.pgwatchdog.bridge.pool.PoolAccess;
import org.pgwatchdog.command.CommandRunner;
import org.pgwatchdog.daemon.wiring.LifecheckWiring;
import org.pgwatchdog.session.LoginTarget;
import org.pgwatchdog.vip.SystemCalls;

/// Creates the parts of the bridge from the settings.
final class BridgeParts {
    private static final String SESSION_NAME = "pgwatchdog_pool_check";

    /// The interval after which a vote for a failover is repeated if this node has no health check of its own.
    private static final Duration VOTE_AGAIN = Duration.ofSeconds(3);

    private static final Duration QUESTION_MAX = Duration.ofSeconds(3);

    private final WatchdogSettings all;
    private final BridgeSettings bridge;
    private final DatabaseDriver.Secrets secrets;

    /// The backends that the local Pgpool-II may know, by number. It keeps a former member until it is restarted.
    private final List<Endpoint> endpoints = new CopyOnWriteArrayList<>();

    private volatile BridgeSettings current;

    BridgeParts(WatchdogSettings all, DatabaseDriver.Secrets secrets) {
        this.all = all;
        this.secrets = secrets;
        this.bridge = all.bridge();
        this.current = bridge;
        use(bridge);
    }

    /// Applies a change of the members to the parts that have been created.
    void use(BridgeSettings next) {
        current = next;
        next.backends().stream()
                .skip(endpoints.size())
                .forEach(one -> endpoints.add(new Endpoint(one.host(), one.port())));
    }

    BridgeSettings current() {
        return current;
    }

    /// Whether the local pgpool can be queried and changed over PCP.
    boolean reachesPool() {
        return all.local().present() && !bridge.pcpUser().isEmpty();
    }

    EngineSettings engine() {
        List<EngineSettings.Backend> backends =
                bridge.backends().stream()
                        .map(one ->
                                new EngineSettings.Backend(
                                        one.isUsed(),
                                        one.flag().failoverAllowed(),
                                        one.flag().alwaysPrimary()))
                        .toList();
        BridgeSettings.Commands commands = bridge.commands();
        boolean managed = all.replication().managed();
        return new EngineSettings(
                backends,
                bridge.clusteringMode().isPrimaryKnown(),
                bridge.clusteringMode() == ClusteringMode.STREAMING_REPLICATION,
                new EngineSettings.Hooks(
                        !managed && !commands.failover().isEmpty(),
                        !commands.failback().isEmpty(),
                        !managed && !commands.followPrimary().isEmpty(),
                        managed || commands.promotes()),
                bridge.failover().searchPrimaryNodeTimeout(),
                voteAgain(),
                bridge.failover().autoFailback(),
                bridge.failover().autoFailbackInterval(),
                reachesPool(),
                bridge.clusteringMode().isReplicatedByPgpool(),
                bridge.primaryFencing());
    }

    /// The interval between repeated votes: that of the health check, because natives vote again with each failed
    /// check.
    private Duration voteAgain() {
        return bridge.backends().stream()
                .filter(one -> bridge.mode() == BridgeSettings.Mode.MANAGED)
                .filter(one -> one.isUsed() && one.healthCheck().isOn())
                .map(one -> one.healthCheck().period())
                .min(Duration::compareTo)
                .orElse(VOTE_AGAIN);
    }

    /// The client for the local pgpool's PCP port; empty without `bridge_pcp_user`.
    Optional<PcpClient> pcp() {
        if (!reachesPool()) {
            return Optional.empty();
        }
        return Optional.of(
                LifecheckWiring.pcpOf(bridge, secrets.pcpPassfile(), BridgeLimits.CHANGE_MAX));
    }

    private PoolTraces traces() {
        return PoolTraces.of(all.local());
    }

    /// Only with `primary_fencing`: its operator has chosen that this daemon suspends processes.
    ClientHold clientHold() {
        return bridge.primaryFencing() && reachesPool()
                ? ClientHold.of(traces())
                : ClientHold.none();
    }

    PoolAccess pool(ClientHold hold) {
        PoolTraces traces = traces();
        var sessions = new PoolSessions(traces, endpoints, new KernelReset());
        return pcp().map(client ->
                        new PcpPool(client, traces, sessions, entrance())
                                .holding(hold)
                                .withLoginFiles(
                                        List.of(
                                                bridge.pcpPassfile().orElse(secrets.pcpPassfile()),
                                                all.usualPcpConf()))
                                .afterLeavingStatus(
                                        PoolStatusMark.of(System.getenv())
                                                .filter(_ -> !bridge.primaryFencing())
                                                .map(mark -> mark::set)))
                .<PoolAccess>map(
                        pool -> all.replication().managed() ? pool.withLimitedStartup() : pool)
                .orElseGet(NoPool::new);
    }

    private static final class KernelReset implements PoolSessions.Reset {
        @Override
        public int reset(InetSocketAddress remote, Set<Long> sockets) throws IOException {
            return SystemCalls.resetConnections(remote, sockets);
        }

        @Override
        public int abortConnecting(InetSocketAddress remote, Set<Long> sockets) throws IOException {
            return SystemCalls.abortConnecting(remote, sockets);
        }
    }

    /// Logs in at the local pgpool as `sr_check_user`, whom all backends know. Empty where pgpool detaches a backend that
    /// does not accept a connection: then it cannot mix them up, and a login could be what costs a backend its place.
    private Optional<PoolEntrance> entrance() {
        if (bridge.failover().onBackendError() && bridge.mode() != BridgeSettings.Mode.MANAGED) {
            return Optional.empty();
        }
        Login login = BackendTargets.of(bridge, secrets).replication();
        return Optional.of(
                new PoolEntrance(
                        new LoginTarget(
                                LifecheckWiring.localOf(all).host(),
                                all.local().port(),
                                login.database(),
                                login.user(),
                                login.password(),
                                SESSION_NAME)));
    }

    HookAccess hooks() {
        var runner = new HookRunner(new CommandRunner());
        return new FollowGuard(
                call -> new ShellHooks(runner, current).run(call),
                () -> FollowScript.deletesUnasked(bridge.commands().followPrimary()).isPresent(),
                new PrimaryLivenessProbe(bridge.backends(), this::isSynchronous),
                FollowGuard.PROBATION);
    }

    private boolean isSynchronous(int backend) {
        BackendTargets known = BackendTargets.of(bridge, secrets);
        try (RoleSurvey survey = new RoleSurvey(known.replication())) {
            return known.targets().stream()
                    .anyMatch(
                            one -> one.id() == backend && survey.isSynchronous(one, QUESTION_MAX));
        }
    }
}
