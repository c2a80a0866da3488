package org.pgwatchdog.daemon.status;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.pgwatchdog.command.progress.StepProgress;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.NodeSnapshot;
import org.pgwatchdog.core.model.PoolConfig;
import org.pgwatchdog.core.model.WatchdogState;
import org.pgwatchdog.core.model.WitnessStanding;
import org.pgwatchdog.daemon.failover.ReplicationStatus;
import org.pgwatchdog.daemon.failover.ReplicationStatus.Verdict;
import org.pgwatchdog.replication.membership.SiteState;
import org.pgwatchdog.replication.rules.Forecast;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.vip.CallFigure;

/// The metrics of a node as text for Prometheus.
///
/// A state is written as one gauge per possible value, of which one is 1. OpenMetrics' state sets are not used, because
/// they fix the label's name and do not exist in the older format.
public final class MetricsText {
    private static final List<String> ZONE_STATES =
            List.of(
                    "available",
                    "information",
                    "impaired",
                    "constrained",
                    "unavailable",
                    "unknown");

    private final StringBuilder text = new StringBuilder(4096);

    private final MetricsFormat format;

    /// The name of the samples of the family that was begun last.
    private String samples = "";

    private MetricsText(MetricsFormat format) {
        this.format = format;
    }

    /// Writes all metrics.
    ///
    /// @param backlog the number of events that wait for the core
    /// @param stateKept whether the node can write to its `state_dir`
    public static String of(
            MetricsFormat format,
            StatusDocument status,
            ProcessCounters figures,
            long takeovers,
            int backlog,
            boolean stateKept,
            VipFigures vip) {
        MetricsText metrics = new MetricsText(format);
        metrics.cluster(status);
        metrics.clients(status.clients().state());
        metrics.peers(status.cluster());
        metrics.suspicions(status);
        metrics.reach(status.vip().reach());
        metrics.nodeReports(status);
        metrics.backends(status);
        metrics.sites(status.backends().replication().sites());
        status.backends()
                .replication()
                .forecast()
                .ifPresent(forecast -> metrics.failover(forecast, status.backends().configured()));
        status.lastTakeover().ifPresent(metrics::takeover);
        metrics.counters(figures, takeovers);
        metrics.monitors(status.vip().monitors());
        metrics.readiness(status.vip().readiness());
        status.primaryAddress().ifPresent(metrics::primaryAddress);
        metrics.repairs(vip);
        metrics.calls(vip.calls());
        metrics.gauge(
                "core_backlog", "Number of events waiting to be processed by the core.", backlog);
        metrics.gauge(
                "state_dir_writable", "1 while this node can write to state_dir.", bit(stateKept));
        metrics.gauge(
                "configuration_invalid",
                "1 while this node runs with its last good configuration.",
                bit(status.hasProblem(NoticeLog.CONFIGURATION_INVALID)));
        metrics.gauge(
                "former_member_wrote",
                "1 if a host that force-quorum has declared lost had a writable primary, until the next reload.",
                bit(status.hasProblem(NoticeLog.FORMER_MEMBER_WROTE)));
        metrics.gauge(
                "clock_seconds",
                "This host's system time, in seconds since the Unix epoch.",
                status.at().toEpochMilli() / 1e3);
        return metrics.text.append(format.end()).toString();
    }

    private void cluster(StatusDocument status) {
        ClusterSnapshot cluster = status.cluster();
        family("build", "info", "The version of pgwatchdog.");
        sample(label("version", status.version()), 1);
        gauges("state", "The watchdog state of this node.");
        for (WatchdogState state : WatchdogState.values()) {
            sample(label("state", state.label()), bit(state == cluster.localNode().state()));
        }
        String role = StatusDocument.roleOf(cluster, cluster.localNode());
        gauges(
                "role",
                "This node's role: active (leader with a quorum), standby (follows the leader) or"
                        + " down.");
        for (String candidate : List.of("active", "standby", "down")) {
            sample(label("role", candidate), bit(candidate.equals(role)));
        }
        gauge(
                "quorum",
                "Quorum status: 1 present, 0 exactly half of the votes, -1 absent, -2 no leader.",
                cluster.quorum().code());
        gauge(
                "votes_required",
                "Number of votes required for a majority.",
                cluster.votesRequired());
        gauge(
                "members",
                "Number of nodes that count toward the quorum.",
                cluster.memberRemoteCount() + 1.0);
        cluster.witness().ifPresent(this::witness);
        gauge(
                "standbys",
                "Number of standby nodes that have joined the leader.",
                cluster.standbyCount());
        gauge(
                "term",
                "Election term of the current leader, or 0 if it has none.",
                (double) cluster.term());
        gauge(
                "paused",
                "1 while elections and moves of the virtual IP are paused.",
                bit(cluster.paused()));
        gauge("vip_held", "1 while this node holds the virtual IP.", bit(status.vip().held()));
        gauge(
                "escalated",
                "1 once this node has started to assign the virtual IP.",
                bit(cluster.escalated()));
        status.vip()
                .leaseRemaining()
                .ifPresent(rest ->
                        gauge(
                                "lease_remaining_seconds",
                                "Remaining time of the lease on the virtual IP.",
                                seconds(rest)));
    }

    private void clients(ClientService.State state) {
        gauges(
                "clients_served",
                "1 if a login through the virtual IP reaches a primary that can commit, 0 if it does not; absent if this is unknown.");
        if (state != ClientService.State.UNKNOWN) {
            sample("", bit(state == ClientService.State.SERVED));
        }
    }

    private void witness(WitnessStanding witness) {
        gauge(
                "witness_ready",
                "1 while the witness store could replace the vote of a missing node.",
                bit(witness.ready()));
        gauge(
                "witness_supports",
                "1 while this node is the leader with the vote of the witness store.",
                bit(witness.supports()));
        gauge(
                "witness_behind",
                "1 while this leader performs no backend failover because the absent node may"
                        + " have newer data.",
                bit(witness.behind()));
    }

    private void reach(ReachReport reach) {
        if (reach.vip().isPresent()) {
            ReachReport.Vip vip = reach.vip().get();
            gauge(
                    "vip_reachable",
                    "1 if Pgpool-II responded to this node's probe through the virtual IP.",
                    bit(vip.ok()));
            if (vip.latency().isPresent()) {
                gauge(
                        "vip_probe_seconds",
                        "Response time of Pgpool-II to the probe through the virtual IP.",
                        seconds(vip.latency().get()));
            }
        }
        if (reach.outside().isPresent()) {
            gauge(
                    "outside_reached",
                    "0 if none of the hosts in np_targets responds, otherwise 1.",
                    bit(reach.outside().get().reached()));
        }
        reach.zone().ifPresent(this::zone);
    }

    private void zone(ReachReport.Zone zone) {
        gauges("zone_state", "The state of the AWS Availability Zone.");
        for (String state : ZONE_STATES) {
            sample(
                    label("zone", zone.name()) + "," + label("state", state),
                    bit(state.equals(zone.state())));
        }
    }

    private void nodeReports(StatusDocument status) {
        gauges(
                "peer_vip_reachable",
                "1 if the peer reports that it can reach Pgpool-II through the virtual IP.");
        for (NodeSnapshot node : remotes(status.cluster())) {
            ReachReport.Peer report = status.vip().reach().peers().get(node.id());
            if (report != null) {
                sample(labelsOf(node), bit(report.ok()));
            }
        }
        gauges(
                "peer_duplicate",
                "1 while the host at this address is refused as a duplicate of the peer.");
        for (NodeSnapshot node : remotes(status.cluster())) {
            for (String address : status.duplicates().apply(node.id())) {
                sample(labelsOf(node) + "," + label("address", address), 1);
            }
        }
        gauges("pgpool_up", "1 while the node reports that its Pgpool-II is running.");
        for (NodeSnapshot node : status.cluster().nodes()) {
            status.pgpoolUpOf(node).ifPresent(up -> sample(labelsOf(node), bit(up)));
        }
    }

    private void sites(List<SiteState> sites) {
        if (sites.isEmpty()) {
            return;
        }
        Function<SiteState, String> label = site -> "site=\"" + site.name() + "\"";
        gauges("site_active", "1 for the site that has the voters and the primary.");
        sites.forEach(site -> sample(label.apply(site), bit(site.role().equals("active"))));
        gauges("site_ready", "1 while this site is active, or ready for a site switchover.");
        sites.forEach(site -> sample(label.apply(site), bit(site.obstacle().isEmpty())));
        gauges(
                "site_lag_bytes",
                "Amount of the primary's WAL that no server at this site has received.");
        sites.forEach(site ->
                site.lag().ifPresent(lag -> sample(label.apply(site), (double) lag.bytes())));
        gauges(
                "site_lag_seconds",
                "Age of the oldest WAL that no server at this site has received.");
        sites.forEach(
                site -> site.lag().ifPresent(lag -> sample(label.apply(site), seconds(lag.age()))));
    }

    private void backends(StatusDocument status) {
        List<PoolConfig.Backend> all = status.backends().configured();
        gauges(
                "backend_up",
                "1 while this PostgreSQL server is attached, 0 if it is marked as down.");
        for (int id = 0; id < all.size(); id++) {
            switch (status.statusOf(id)) {
                case "up", "waiting" -> sample(labelsOf(id, all), 1);
                case "down", "quarantine" -> sample(labelsOf(id, all), 0);
                default -> {} // The status is unknown, or the backend is not used.
            }
        }
        gauges(
                "backend_primary",
                "The backend number of the PostgreSQL primary, or -1 if there is none.");
        status.cluster()
                .backends()
                .ifPresent(known -> sample("", Math.max(-1, known.primaryNodeId())));
        gauges(
                "backend_lag_bytes",
                "Amount of the primary's WAL that this server has not replayed.");
        for (int id = 0; id < all.size(); id++) {
            String labels = labelsOf(id, all);
            status.backends().lagBytes().apply(id).ifPresent(lag -> sample(labels, (double) lag));
        }
        List<Report> reports = status.backends().replication().reports();
        if (!reports.isEmpty()) {
            gauges(
                    "backend_trouble",
                    "1 while this server needs an operator's attention; pgwatchdog status shows the"
                            + " reason.");
            for (Report report : reports) {
                sample(labelsOf(report.backend(), all), bit(!report.trouble().isNone()));
            }
            longSteps(reports, all);
        }
    }

    private void longSteps(List<Report> reports, List<PoolConfig.Backend> backends) {
        Map<String, StepProgress> steps = new LinkedHashMap<>();
        for (Report report : reports) {
            for (StepProgress step : ReplicationStatus.longSteps(report)) {
                steps.put(
                        labelsOf(report.backend(), backends) + "," + label("step", step.name()),
                        step);
            }
        }
        gauges(
                "backend_step_elapsed_seconds",
                "Time for which a long step of this server, such as a base backup, has been running.");
        steps.forEach((labels, step) -> sample(labels, step.elapsedMillis() / 1e3));
        gauges("backend_step_idle_seconds", "Time since this step last made progress.");
        steps.forEach((labels, step) -> sample(labels, step.idleMillis() / 1e3));
        gauges("backend_step_done_bytes", "Amount of data that this step has processed.");
        steps.forEach((labels, step) -> sample(labels, (double) step.doneBytes()));
        gauges(
                "backend_step_size_bytes",
                "Estimated amount of data that this step has to process, or 0 if it is unknown.");
        steps.forEach((labels, step) -> sample(labels, (double) step.totalBytes()));
        gauges(
                "backend_step_remaining_seconds",
                "Estimated time until this step ends, if there is an estimate.");
        steps.values().removeIf(step -> step.remainingMillis() < 0);
        steps.forEach((labels, step) -> sample(labels, step.remainingMillis() / 1e3));
    }

    private void failover(Forecast forecast, List<PoolConfig.Backend> backends) {
        gauge(
                "failover_ready",
                "1 if a failover would succeed if the primary's host were lost now.",
                bit(forecast.isReady()));
        gauges("failover_verdict", "The failover prediction: ready, unknown or not-possible.");
        for (Verdict verdict : Verdict.values()) {
            sample(
                    label("verdict", ReplicationStatus.word(verdict)),
                    bit(verdict == Verdict.of(forecast)));
        }
        gauges(
                "failover_unchecked",
                "1 while the prediction is unknown, with the step that could not be checked.");
        if (Verdict.of(forecast) == Verdict.UNKNOWN) {
            sample(label("reason", HistoryEntry.plain(forecast.obstacle())), 1);
        }
        gauge(
                "failover_loss_bytes",
                "Amount of the primary's WAL that the best standby has not received.",
                (double) forecast.lossBytes());
        gauge(
                "failover_replay_seconds",
                "Estimated time by which WAL replay would delay a failover.",
                forecast.replayTime().toMillis() / 1e3);
        gauges(
                "failover_warning",
                "1 for each kind of server problem that would delay a failover or cause trouble"
                        + " after it.");
        // Prometheus rejects a second sample with the same labels.
        forecast.warnings().stream()
                .map(warning -> labelsOf(warning, backends))
                .distinct()
                .forEach(labels -> sample(labels, 1));
        gauges(
                "configuration_difference",
                "1 for each parameter or file in which a standby differs from the primary.");
        forecast.warnings().stream()
                .flatMap(warning ->
                        warning
                                .difference()
                                .map(name ->
                                        labelsOf(warning, backends) + "," + label("name", name))
                                .stream())
                .distinct()
                .forEach(labels -> sample(labels, 1));
    }

    private void peers(ClusterSnapshot cluster) {
        List<NodeSnapshot> peers = remotes(cluster);
        gauges("peer_reachable", "1 while a connection to the peer is up.");
        peers.forEach(node -> sample(labelsOf(node), bit(node.reachable())));
        gauges("peer_state_code", "The last known watchdog state of the peer, as a numeric code.");
        peers.forEach(node -> sample(labelsOf(node), node.state().code()));
        gauges("peer_last_heard_seconds", "Time since the last packet was received from the peer.");
        for (NodeSnapshot node : peers) {
            node.lastHeard().ifPresent(age -> sample(labelsOf(node), seconds(age)));
        }
    }

    private void suspicions(StatusDocument status) {
        gauges(
                "peer_suspicion_phi",
                "Suspicion level (phi) of the peer's missing heartbeats; the peer is suspected at"
                        + " 8 or more.");
        for (NodeSnapshot node : remotes(status.cluster())) {
            status.suspicionOf(node).ifPresent(one -> sample(labelsOf(node), one.phi()));
        }
        gauges(
                "peer_suspected",
                "1 while the peer is suspected to have failed. This is informational and triggers"
                        + " no action.");
        for (NodeSnapshot node : remotes(status.cluster())) {
            status.suspicionOf(node).ifPresent(one -> sample(labelsOf(node), bit(one.suspected())));
        }
    }

    private void takeover(Takeover last) {
        gauges("last_takeover_seconds", "Duration of each phase of the last leader change.");
        sample(label("phase", "detect"), seconds(last.detect()));
        sample(label("phase", "elect"), seconds(last.elect()));
        last.acquire().ifPresent(time -> sample(label("phase", "acquire"), seconds(time)));
    }

    private void counters(ProcessCounters figures, long takeovers) {
        counter("core_steps", "Number of processing steps executed by the core.", figures.steps());
        counter(
                "packets_received",
                "Packets received from identified peers.",
                figures.packetsReceived());
        counter(
                "packets_sent",
                "Packets passed to peer connections for sending.",
                figures.packetsSent());
        counter(
                "send_failures",
                "Packets that were not sent because no connection accepted them.",
                figures.sendFailures());
        counter(
                "connect_failures",
                "Failed connection attempts to peers.",
                figures.connectFailures());
        counter(
                "leaders_seen",
                "Number of times this node has seen a leader take over.",
                takeovers);
        family("notices", "counter", "Events reported by the core, by event code.");
        for (NoticeCode code : NoticeCode.values()) {
            sample(
                    label("code", code.name().toLowerCase(Locale.ROOT)),
                    (double) figures.notices(code));
        }
    }

    private void monitors(List<MonitorReport> monitors) {
        if (monitors.isEmpty()) {
            return;
        }
        gauges(
                "vip_monitor_ok",
                "1 while the monitor finds no problem, 0 if it finds one or cannot perform its"
                        + " check.");
        monitors.forEach(monitor -> sample(labelsOf(monitor), bit(monitor.ok())));
        gauges(
                "vip_monitor_problem_code",
                "Code of the current problem, plus 100 for a warning, or 0 if there is no"
                        + " problem.");
        for (MonitorReport monitor : monitors) {
            sample(labelsOf(monitor), monitor.problem().map(KnownProblem::code).orElse(0));
        }
        gauges(
                "vip_monitor_since_seconds",
                "Time of the monitor's last state change, in seconds since the Unix epoch.");
        monitors.forEach(one -> sample(labelsOf(one), (double) one.since().getEpochSecond()));
    }

    private void readiness(List<ReadinessReport> readiness) {
        if (readiness.isEmpty()) {
            return;
        }
        gauges("vip_ready", "1 while the method could assign the virtual IP to this node.");
        readiness.forEach(report -> sample(label("method", report.method()), bit(report.ready())));
    }

    private void primaryAddress(PrimaryAddressReport address) {
        gauge(
                "primary_address_held",
                "1 while this node holds the primary address.",
                bit(address.held()));
        gauge(
                "primary_address_assigned",
                "1 while this node, or a node that answers it, holds the primary address.",
                bit(address.holder().isPresent()));
        gauge(
                "primary_address_outage",
                "1 while this node has evidence that the primary address serves no client.",
                bit(address.outage().isPresent()));
        gauge(
                "primary_address_problems",
                "Number of problems that the monitors of the primary address have found on this node.",
                (double) address.problemCount());
    }

    private void repairs(VipFigures vip) {
        if (vip.repairs().isEmpty()) {
            return;
        }
        family(
                "vip_drift_repairs",
                "counter",
                "Number of unexpected changes to the virtual IP that were repaired.");
        new TreeMap<>(vip.repairs())
                .forEach((method, count) -> sample(label("method", method), (double) count));
    }

    private void calls(List<CallFigure> calls) {
        if (calls.isEmpty()) {
            return;
        }
        family("aws_call_seconds", "histogram", "Duration of AWS API calls, by action.");
        for (CallFigure call : calls) {
            String action = label("action", call.action());
            for (int i = 0; i < call.buckets().size(); i++) {
                String bound = label("le", CallFigure.BOUNDS.get(i));
                sample("_bucket", action + "," + bound, (double) call.buckets().get(i));
            }
            sample("_bucket", action + "," + label("le", "+Inf"), (double) call.calls());
            sample("_count", action, (double) call.calls());
            sample("_sum", action, call.seconds());
        }
        family("aws_call_errors", "counter", "Failed AWS API calls, by action and kind of error.");
        for (CallFigure call : calls) {
            String action = label("action", call.action());
            new TreeMap<>(call.errors())
                    .forEach((kind, count) ->
                            sample(action + "," + label("kind", kind), (double) count));
        }
    }

    private static List<NodeSnapshot> remotes(ClusterSnapshot cluster) {
        return cluster.nodes().stream().filter(node -> !node.id().equals(cluster.local())).toList();
    }

    private void gauge(String name, String help, double value) {
        gauges(name, help);
        sample("", value);
    }

    private void counter(String name, String help, long value) {
        family(name, "counter", help);
        sample("", (double) value);
    }

    private void gauges(String name, String help) {
        family(name, "gauge", help);
    }

    /// Begins a family. The samples that follow belong to it.
    private void family(String name, String type, String help) {
        String family = "pgwatchdog_" + format.family(name, type);
        text.append("# TYPE ").append(family).append(' ').append(format.type(type)).append('\n');
        text.append("# HELP ").append(family).append(' ').append(help).append('\n');
        samples = "pgwatchdog_" + MetricsFormat.samples(name, type);
    }

    private void sample(String labels, double value) {
        sample("", labels, value);
    }

    private void sample(String suffix, String labels, double value) {
        text.append(samples).append(suffix);
        if (!labels.isEmpty()) {
            text.append('{').append(labels).append('}');
        }
        text.append(' ');
        if (value == Math.rint(value) && Math.abs(value) < 1e15) {
            text.append((long) value);
        } else {
            text.append(value);
        }
        text.append('\n');
    }

    private static String labelsOf(int id, List<PoolConfig.Backend> backends) {
        PoolConfig.Backend backend = backends.get(id);
        return String.join(
                ",",
                label("backend", id),
                label("host", backend.host()),
                label("port", backend.port()));
    }

    private static String labelsOf(Forecast.Warning warning, List<PoolConfig.Backend> backends) {
        String code = ReplicationStatus.word(warning.trouble().code());
        return labelsOf(warning.backend(), backends) + "," + label("code", code);
    }

    private static String labelsOf(NodeSnapshot node) {
        return label("node", node.id()) + "," + label("host", node.address().host());
    }

    private static String labelsOf(MonitorReport monitor) {
        return label("monitor", monitor.name());
    }

    private static String label(String name, Object value) {
        return name + "=\"" + escape(value.toString()) + "\"";
    }

    private static double seconds(Duration duration) {
        return duration.toNanos() / 1e9;
    }

    private static int bit(boolean truth) {
        return truth ? 1 : 0;
    }

    private static String escape(String label) {
        return label.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
    }
}
