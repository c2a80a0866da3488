package org.pgwatchdog.daemon;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.command.time.Waits;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.control.ControlRequest;
import org.pgwatchdog.daemon.failover.ReplicationStatus;
import org.pgwatchdog.daemon.reach.ClientProbe;
import org.pgwatchdog.daemon.reach.PeerPoolReports;
import org.pgwatchdog.daemon.reach.Suspects;
import org.pgwatchdog.daemon.roles.RoleWatch;
import org.pgwatchdog.daemon.status.ClientService;
import org.pgwatchdog.daemon.status.MetricsFormat;
import org.pgwatchdog.daemon.status.MetricsText;
import org.pgwatchdog.daemon.status.Outages;
import org.pgwatchdog.daemon.status.PrimaryAddressReport;
import org.pgwatchdog.daemon.status.PrimaryHistory;
import org.pgwatchdog.daemon.status.ProcessCounters;
import org.pgwatchdog.daemon.status.StatusDocument;
import org.pgwatchdog.daemon.status.Version;
import org.pgwatchdog.daemon.status.VipFigures;
import org.pgwatchdog.daemon.status.VipReport;
import org.pgwatchdog.daemon.wiring.RunOptions;
import org.pgwatchdog.replication.fitness.Role;
import org.pgwatchdog.replication.membership.Member;
import org.pgwatchdog.replication.rules.Forecast;

/// The reports of a running node: status, metrics, flight recorder dump, `doctor`. Thread-safe; [#examine] and [#dump]
/// block.
///
/// @param settings returns the settings in force
/// @param pools which nodes' pgpools run
/// @param vipMethod `vip_method` as it was at the start
record NodeReports(
        RunOptions options,
        Supplier<WatchdogSettings> settings,
        ProtocolStack stack,
        NodeHistory history,
        ProcessCounters figures,
        NodeBridge bridge,
        Suspects suspects,
        PeerPoolReports pools,
        Watches watches,
        ClientProbe clients,
        String vipMethod,
        EscalationRunner escalation,
        DatabaseServices databases,
        RoleWatch roles) {
    /// Reports that may be in progress; one more fails. More than the control socket and HTTP have connections.
    private static final int REPORTS_MAX = 128;

    /// How long a report waits for the core.
    private static final Duration PATIENCE = Duration.ofSeconds(3);

    private static final Duration RETRY = Duration.ofMillis(250);

    private static final String VERSION = Version.text();

    /// The current status; fails if the core does not answer in time.
    CompletableFuture<StatusDocument> status() {
        return cluster().thenApplyAsync(this::document, NodeReports::inBackground);
    }

    /// The core's part of the status, for which no server is contacted.
    CompletableFuture<ClusterSnapshot> cluster() {
        return stack.snapshot().orTimeout(PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
    }

    private static void inBackground(Runnable report) {
        if (!Task.tryRun("report", REPORTS_MAX, report)) {
            throw new RejectedExecutionException(REPORTS_MAX + " status reports are in progress");
        }
    }

    /// The metrics for Prometheus.
    String metrics(MetricsFormat format, StatusDocument document) {
        return MetricsText.of(
                format,
                document,
                figures,
                history.takeovers().count(),
                stack.loop().backlog(),
                history.isStateKept(),
                new VipFigures(watches.drift().repairs(), escalation.vip().calls()));
    }

    /// Runs `pgwatchdog doctor` for this node; blocks.
    ControlAnswer examine(ControlRequest.Doctor request) {
        // Requested first, so that it does not compete with the checks for the CPU.
        CompletableFuture<String> status =
                settledStatus(new TimeLimit(request.limit().dividedBy(3)))
                        .thenApply(StatusDocument::toJson);
        return Tools.load().examine(options, request, status);
    }

    /// Asks again while the readiness checks are in progress. When the time is over, the last answer is used, because
    /// many checks of `doctor` wait for it.
    private CompletableFuture<StatusDocument> settledStatus(TimeLimit time) {
        return status().thenComposeAsync(
                        now -> {
                            boolean pending =
                                    now.backends()
                                            .replication()
                                            .forecast()
                                            .filter(Forecast::isPending)
                                            .isPresent();
                            return pending && !time.spent() && Waits.sleep(RETRY)
                                    ? settledStatus(time)
                                            .exceptionally(_ -> now)
                                            .completeOnTimeout(
                                                    now,
                                                    time.remaining().toMillis(),
                                                    TimeUnit.MILLISECONDS)
                                    : CompletableFuture.completedFuture(now);
                        },
                        NodeReports::inBackground);
    }

    /// Writes the flight recorder to a new file.
    ControlAnswer dump() {
        int wdPort = settings.get().cluster().localAddress().wdPort();
        Instant now = Instant.now();
        String name = "pgwatchdog-flight-" + wdPort + "-" + now.toString().replace(':', '-');
        Path file =
                options.dumpDirectory()
                        .orElse(settings.get().control().directory())
                        .resolve(name + ".jsonl");
        JsonObject header = new JsonObject();
        header.addProperty("version", VERSION);
        header.addProperty("node", settings.get().cluster().localId().value());
        header.addProperty("at", now.toString());
        try {
            stack.loop().recorder().dump(file, header);
            return ControlAnswer.done("flight recorder written to " + file);
        } catch (IOException failed) {
            return ControlAnswer.failed(
                    "cannot write the flight recorder to " + file + ": " + failed);
        }
    }

    private StatusDocument document(ClusterSnapshot cluster) {
        VipReport report =
                new VipReport(
                        settings.get().vip().delegateIp().orElse(""),
                        vipMethod,
                        escalation.isHeld(),
                        cluster.leaseRemaining(),
                        escalation.lastError(),
                        watches.reachability().view(),
                        watches.drift().monitors(),
                        watches.drift().readiness(),
                        escalation.vip().region());
        boolean isRemote =
                databases
                        .members()
                        .local()
                        .installed()
                        .is(cluster.local().value(), Member.Stage.REMOTE);
        Optional<Supplier<PrimaryAddressReport>> address =
                databases.primaryAddress().filter(_ -> !isRemote).map(PrimaryAddress::report);
        Supplier<ClientService> service =
                isRemote
                        ? () -> ClientService.unknown("another site is active")
                        : clients.start(settings.get(), cluster, report);
        Supplier<Optional<String>> ofLeader = roles.outage(Role.LEADER, cluster);
        Supplier<Optional<String>> ofPrimary = roles.outage(Role.PRIMARY, cluster);
        ReplicationStatus replication = databases.status();
        var outages = new Outages(cluster, replication);
        ClientService login = service.get().considering(replication);
        return new StatusDocument(
                VERSION,
                cluster,
                report,
                ClientProbe.hasAddress(settings.get()) && !isRemote
                        ? outages.atVirtualIp(login, ofLeader.get())
                        : login,
                new StatusDocument.Backends(
                        settings.get().cluster().poolConfig().backends(),
                        bridge.quarantined(),
                        replication.reports().isEmpty() ? bridge::lagBytes : replication::lagBytes,
                        settings.get().bridge().clusteringMode().isPrimaryKnown(),
                        replication),
                history.takeovers().last(),
                () -> PrimaryHistory.in(history.history().entries()),
                suspects.asTold(stack.lifecheck().suspicions()),
                stack.lifecheck()::silence,
                node -> pools.isUp(node, cluster.local()),
                stack::duplicatesOf,
                Instant.now(),
                history.notices().problems(),
                figures.uptime(),
                address.map(Supplier::get)
                        .map(one -> one.withOutage(outages.atPrimaryAddress(one, ofPrimary.get()))),
                databases.follower().separatedNode(cluster));
    }
}
