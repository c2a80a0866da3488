package org.pgwatchdog.daemon;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.control.ControlRequest;
import org.pgwatchdog.daemon.reach.PeerPoolReports;
import org.pgwatchdog.daemon.reach.Suspects;
import org.pgwatchdog.daemon.replication.ReplicationStatus;
import org.pgwatchdog.daemon.status.Figures;
import org.pgwatchdog.daemon.status.MetricsFormat;
import org.pgwatchdog.daemon.status.MetricsText;
import org.pgwatchdog.daemon.status.StatusDocument;
import org.pgwatchdog.daemon.status.TakeoverLog;
import org.pgwatchdog.daemon.status.Version;
import org.pgwatchdog.daemon.status.VipFigures;
import org.pgwatchdog.daemon.status.VipReport;
import org.pgwatchdog.daemon.wiring.RunOptions;

/// The reports of a running node: status, metrics, flight recorder dump, `doctor`. Thread-safe; [#examine] and [#dump]
/// block.
final class NodeReports {
    private static final Executor VIRTUAL = task -> Thread.ofVirtual().name("report").start(task);

    /// How long a report waits for the core.
    private static final Duration PATIENCE = Duration.ofSeconds(3);

    private final String version = Version.text();
    private final RunOptions options;
    private final Supplier<WatchdogSettings> settings;
    private final Sources sources;
    private final String vipMethod;
    private final EscalationRunner escalation;

    /// The sources of the reports.
    ///
    /// @param quarantined the backends that only this node keeps from its clients
    /// @param lagBytes how many bytes a backend is behind the primary; empty if unknown
    /// @param replication what the databases say of themselves; may block for a moment
    /// @param suspects the silent peers under suspicion
    /// @param pools which nodes' pgpools run
    /// @param stateKept whether this node can write to its `state_dir`
    /// @param problems what lasts until somebody corrects a configuration
    /// @param watches observations of the virtual IP and of the network around this node
    record Sources(
            ProtocolStack stack,
            TakeoverLog takeovers,
            Figures figures,
            Supplier<List<Integer>> quarantined,
            IntFunction<OptionalLong> lagBytes,
            Supplier<ReplicationStatus> replication,
            Suspects suspects,
            PeerPoolReports pools,
            BooleanSupplier stateKept,
            Supplier<List<String>> problems,
            Watches watches) {}

    /// @param settings returns the settings in force
    NodeReports(
            RunOptions options,
            Supplier<WatchdogSettings> settings,
            Sources sources,
            String vipMethod,
            EscalationRunner escalation) {
        this.options = options;
        this.settings = settings;
        this.sources = sources;
        this.vipMethod = vipMethod;
        this.escalation = escalation;
    }

    /// The current status; fails if the core does not answer in time.
    CompletableFuture<StatusDocument> status() {
        return sources.stack()
                .snapshot()
                .orTimeout(PATIENCE.toMillis(), TimeUnit.MILLISECONDS)
                .thenApplyAsync(this::document, VIRTUAL);
    }

    /// The metrics for Prometheus.
    String metrics(MetricsFormat format, StatusDocument document) {
        return MetricsText.of(
                format,
                document,
                sources.figures(),
                sources.takeovers().count(),
                sources.stack().loop().backlog(),
                sources.stateKept().getAsBoolean(),
                new VipFigures(sources.watches().repairs(), escalation.vip().calls()));
    }

    /// Runs `pgwatchdog doctor` for this node; blocks.
    ControlAnswer examine(ControlRequest.Doctor request) {
        return Tools.load().examine(options, request);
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
        header.addProperty("version", version);
        header.addProperty("node", settings.get().cluster().localId().value());
        header.addProperty("at", now.toString());
        try {
            sources.stack().loop().recorder().dump(file, header);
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
                        sources.watches().reach(),
                        sources.watches().monitors(),
                        sources.watches().readiness(),
                        escalation.vip().region());
        ReplicationStatus replication = sources.replication().get();
        return new StatusDocument(
                version,
                cluster,
                report,
                new StatusDocument.Backends(
                        settings.get().cluster().poolConfig().backends(),
                        sources.quarantined().get(),
                        replication.reports().isEmpty()
                                ? sources.lagBytes()
                                : replication::lagBytes,
                        settings.get().bridge().clusteringMode().isPrimaryKnown(),
                        replication),
                sources.takeovers().last(),
                sources.suspects().asTold(sources.stack().lifecheck().suspicions()),
                sources.stack().lifecheck()::silence,
                node -> sources.pools().isUp(node, cluster.local()),
                Instant.now(),
                sources.problems().get());
    }
}
