package org.pgwatchdog.bridge.access;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.pgwatchdog.bridge.engine.PoolChange;
import org.pgwatchdog.bridge.engine.PoolView;
import org.pgwatchdog.bridge.pcp.PcpAccepted;
import org.pgwatchdog.bridge.pcp.PcpClient;
import org.pgwatchdog.bridge.pcp.PcpOutcome;
import org.pgwatchdog.bridge.pool.BridgeLimits;
import org.pgwatchdog.bridge.pool.PoolAccess;
import org.pgwatchdog.core.model.BackendStatuses;
import org.pgwatchdog.wire.pcp.PcpHealthStatistics;
import org.pgwatchdog.wire.pcp.PcpNode;

/// Reads and changes the local pgpool over PCP.
///
/// A status query asks for the health check's statistics. They show the same status and roles as a query for the nodes, and
/// only they tell a false alarm from an operator's order. A query for the nodes also makes pgpool connect to its backends, which
/// takes ten seconds for each dead host. The nodes are queried only up to 4.1, which has no statistics and does not connect
/// for that query. Neither query names a primary outside streaming replication.
public final class PcpPool implements PoolAccess {
    /// Part of pgpool's answer about a backend that is detached already.
    private static final String ALREADY = "is not valid for failover";

    private final PcpClient client;
    private final PoolTraces traces;
    private final PoolSessions sessions;
    private final Optional<PoolEntrance> entrance;
    private Optional<StartupSearch> startup = Optional.empty();
    private ClientHold hold = ClientHold.none();
    private List<Path> loginFiles = List.of();
    private Optional<Runnable> statusLeft = Optional.empty();
    private volatile PcpNode.Layout layout = PcpNode.Layout.V4_3;
    private volatile String seen = "";
    private volatile boolean hadChanges;
    private volatile int primary = -1;

    /// The only backend that was attached at the last status query; negative if there were several, or none.
    private volatile int only = -1;

    /// The process that accepted the last status query, if there was only one backend.
    private volatile Optional<PoolProcess> pcpProcess = Optional.empty();

    /// @param entrance empty if the pool cannot mix up its backends
    public PcpPool(
            PcpClient client,
            PoolTraces traces,
            PoolSessions sessions,
            Optional<PoolEntrance> entrance) {
        this.client = client;
        this.traces = traces;
        this.sessions = sessions;
        this.entrance = entrance;
    }

    /// Only for programs written against an earlier release: the last argument has no effect.
    public PcpPool(PcpClient client, PoolTraces traces, boolean statisticsNamePrimary) {
        this(client, traces, new PoolSessions(traces, List.of(), (_, _) -> 0), Optional.empty());
    }

    /// Only for programs written against an earlier release: the last argument has no effect.
    public PcpPool(
            PcpClient client,
            PoolTraces traces,
            PoolSessions sessions,
            Optional<PoolEntrance> entrance,
            boolean statisticsNamePrimary) {
        this(client, traces, sessions, entrance);
    }

    /// Has clients wait while the pool changes. Call it before the first use.
    public PcpPool holding(ClientHold clients) {
        hold = clients;
        return this;
    }

    /// Keeps a starting pool from waiting for hosts that do not answer. Call it before the first use.
    public PcpPool withLimitedStartup() {
        startup = Optional.of(new StartupSearch(sessions));
        return this;
    }

    @Override
    public Look look() {
        Look look = query();
        if (look instanceof Look.Failed) {
            startup.ifPresent(StartupSearch::check);
        }
        return look;
    }

    private Look query() {
        String incarnation = traces.incarnation().orElse("");
        if (!seen.equals(incarnation)) {
            client.forgetLayout();
            seen = incarnation;
            hadChanges = traces.hasServedAlone();
        }
        PcpClient patient = client.withLimit(BridgeLimits.LOOK_MAX);
        PcpOutcome<PcpNode.Layout> spoken = patient.layout();
        if (!(spoken instanceof PcpOutcome.Done<PcpNode.Layout>(PcpNode.Layout now))) {
            return new Look.Failed(spoken.line());
        }
        layout = now;
        PcpOutcome<List<PoolView.Backend>> outcome =
                now.hasHealthStatistics()
                        ? patient.allHealthCheckStatistics().map(PcpPool::ofStatistics)
                        : patient.nodes().map(PcpPool::ofNodes);
        if (!(outcome instanceof PcpOutcome.Done<List<PoolView.Backend>>(var backends))) {
            return new Look.Failed(outcome.line());
        }
        PoolView view = new PoolView(backends, incarnation, now.hasRoles(), hadChanges);
        primary = view.primary();
        int[] attached = IntStream.range(0, backends.size()).filter(view::isAttached).toArray();
        only = attached.length == 1 ? attached[0] : -1;
        pcpProcess =
                only < 0
                        ? Optional.empty()
                        : traces.processes().stream()
                                .filter(PoolProcess::acceptsPcp)
                                .min(Comparator.comparingLong(PoolProcess::pid));
        return new Look.Seen(view);
    }

    /// The form of PCP that this pool speaks, and so do the tools of the same package; that of 4.3 until the first
    /// status query.
    public PcpNode.Layout layout() {
        return layout;
    }

    private static List<PoolView.Backend> ofStatistics(List<PcpHealthStatistics> all) {
        List<PoolView.Backend> backends = new ArrayList<>();
        for (PcpHealthStatistics one : all) {
            boolean attached = one.status().equals("up") || one.status().equals("waiting");
            // An outdated status file makes Pgpool-II attach even a number that has no backend.
            backends.add(
                    new PoolView.Backend(
                            attached || !one.host().isEmpty(),
                            attached,
                            one.role().equals("primary"),
                            one.counts().fail()));
        }
        return backends;
    }

    private static List<PoolView.Backend> ofNodes(List<PcpNode> nodes) {
        return nodes.stream()
                .map(node ->
                        new PoolView.Backend(
                                node.isAttached() || !node.host().isEmpty(),
                                node.isAttached(),
                                node.role() == PcpNode.Role.PRIMARY))
                .toList();
    }

    @Override
    public Optional<String> sign() {
        boolean hasChanged = pcpProcess.filter(process -> !process.exists()).isPresent();
        return traces.sign()
                .map(files ->
                        files
                                + loginFiles.stream().map(PoolTraces::version).toList()
                                + (hasChanged ? " changed" : ""));
    }

    @Override
    public boolean signShowsLastDetachment() {
        return pcpProcess.isPresent();
    }

    @Override
    public boolean signShowsAllChanges() {
        return traces.isStatusFileCurrent();
    }

    /// Sets the files on which the login depends. An idle pool is queried when one of them changes, so that a broken login is noticed before a
    /// failover needs it. Call this before the first use.
    public PcpPool withLoginFiles(List<Path> files) {
        loginFiles = List.copyOf(files);
        return this;
    }

    /// Sets what is done each time that [#leaveStatus] has ended; empty unless Pgpool-II waits for that. Call this before the first use.
    public PcpPool afterLeavingStatus(Optional<Runnable> action) {
        statusLeft = action;
        return this;
    }

    @Override
    public void leaveStatus(BackendStatuses statuses) {
        traces.leaveStatus(statuses, statusLeft.isPresent());
        statusLeft.ifPresent(Runnable::run);
    }

    @Override
    public String release(List<Integer> backends, boolean byForce) {
        return sessions.end(backends, byForce);
    }

    @Override
    public void stopWaiting(List<Integer> backends) {
        sessions.stopWaiting(backends);
    }

    @Override
    public void endSessions(int backend) {
        sessions.endSessions(backend);
    }

    @Override
    public void wakeWorker() {
        sessions.wakeWorker();
    }

    @Override
    public boolean isMixedUp() {
        return entrance.filter(PoolEntrance::isMixedUp).isPresent();
    }

    @Override
    public Verdict change(PoolChange change) {
        int old = only;
        if (change instanceof PoolChange.Promote(int id) && old >= 0 && old != id) {
            return exchange(old, id);
        }
        if (change instanceof PoolChange.Detach(int id)) {
            sessions.freeWorker(id);
        }
        Supplier<Verdict> request = () -> request(change);
        return switch (change) {
            case PoolChange.Attach _ -> hold.duringAttachment(request);
            case PoolChange.Detach(int id) when primary >= 0 && id != primary ->
                    hold.duringDetachmentOfStandby(request);
            case PoolChange.Detach _, PoolChange.Promote _ -> hold.during(request);
        };
    }

    /// Replaces the only backend. Pgpool-II promotes no backend that is detached.
    private Verdict exchange(int old, int successor) {
        sessions.freeWorker(old);
        List<PoolChange> steps = PrimaryExchange.steps(sessions.backends(), old, successor);
        return hold.duringBatch(() -> {
            Verdict first = request(steps.getFirst());
            return first.accepted() ? request(steps.getLast()) : first;
        });
    }

    private Verdict request(PoolChange change) {
        PcpOutcome<PcpAccepted> outcome =
                switch (change) {
                    case PoolChange.Detach(int id) -> client.detach(id, false);
                    case PoolChange.Attach(int id) -> client.attach(id);
                    case PoolChange.Promote(int id) -> client.promote(id, false, false);
                };
        boolean accepted =
                outcome instanceof PcpOutcome.Done<?>
                        || (outcome instanceof PcpOutcome.Refused<?>
                                && outcome.line().contains(ALREADY));
        return new Verdict(accepted, accepted ? "" : outcome.line());
    }
}
