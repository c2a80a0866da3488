package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIf;
import org.pgwatchdog.itest.aws.AwsIds;
import org.pgwatchdog.itest.aws.StandInVpc;
import org.pgwatchdog.itest.cluster.BridgeMode;
import org.pgwatchdog.itest.cluster.ClusterNode;
import org.pgwatchdog.itest.cluster.ClusterPlan;
import org.pgwatchdog.itest.cluster.DatabaseCluster;
import org.pgwatchdog.itest.cluster.JavaNode;
import org.pgwatchdog.itest.cluster.Mix;
import org.pgwatchdog.itest.cluster.NodeKind;
import org.pgwatchdog.itest.cluster.RunningCluster;
import org.pgwatchdog.itest.cluster.Timings;
import org.pgwatchdog.itest.database.PostgresServer;
import org.pgwatchdog.itest.monitoring.Monitoring;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.net.Command;
import org.pgwatchdog.itest.net.Layout;

/// An operator's Prometheus and Alertmanager beside a cluster with the timers of an untouched pgpool.conf: a healthy
/// cluster raises no alarm, and each trouble its own. What can fail at the same time does, because an alarm takes its
/// time.
@Tag("night")
@RequiresHosts
@DisabledIf(
        value = "lacksMonitoring",
        disabledReason = "NOT RUN: no Prometheus, Alertmanager or faketime, see itest/packages")
@RunsDatabases
class AlarmDrillsIT extends OwnClusterScenario {
    /// The 30 s of docs/diagnose/monitoring.md, and what a machine adds that runs other tests.
    private static final Duration LIMIT = Duration.ofSeconds(30 + 15);

    /// How long a healthy cluster is watched. By hand it may be hours.
    private static final Duration QUIET =
            Duration.ofSeconds(Integer.getInteger("itest.alarms.quiet", 20));

    /// They look back for minutes, so they stay on when all is well again.
    private static final List<String> LONG = List.of("VipRepaired", "Takeovers");

    private final ClusterPlan plan =
            ClusterPlan.of(Mix.JJJ, NodeKind.JAVA)
                    .named("alarms")
                    .with(Timings.DEFAULTS)
                    .withTrio(BridgeMode.MANAGED)
                    .on(Layout.ZONES, settings());

    /// The alarms about what nobody mends.
    private final List<String> staying = new ArrayList<>();

    private RunningCluster cluster;
    private Monitoring monitoring;

    /// Where they are required, their lack is a failure.
    static boolean lacksMonitoring() {
        return !Boolean.getBoolean("itest.required") && Monitoring.obstacle().isPresent();
    }

    private static Map<String, String> settings() {
        Map<String, String> settings = new HashMap<>(StandInVpc.endpoints());
        settings.put("vip_method", "'aws_route_table'");
        settings.put("vip_interface", "'eth0'");
        settings.put(
                "aws_route_table_ids", "'" + AwsIds.CLIENT_TABLE + "," + AwsIds.MAIN_TABLE + "'");
        settings.put("aws_create_missing_route", "on");
        settings.put("http_listen", "'0.0.0.0:9900'");
        return settings;
    }

    @BeforeEach
    void start() {
        label = "alarms";
        cluster = slot.fresh(plan);
        cluster.startAll();
        cluster.awaitOneCluster(cluster.timings().coldStart());
        new DatabaseCluster(cluster).repair();
        monitoring =
                Monitoring.on(
                        cluster.hosts().client(),
                        cluster.nodes().stream().map(AlarmDrillsIT::instance).toList());
    }

    @AfterEach
    void stop() {
        if (monitoring != null) {
            monitoring.close();
        }
    }

    @Test
    void eachTroubleRaisesItsAlarmAndAHealthyClusterNone() throws IOException {
        Instant begin = Instant.now();
        Await.during("a healthy cluster", QUIET, () -> surplus(List.of()));

        partsFail();
        surroundingsFail();
        hostsFail();
        everyPanelHasData(begin);
    }

    /// A full disk, lost heartbeats, a dead pool, a dead database, a changed route, a closed port.
    private void partsFail() {
        ClusterNode leader = cluster.leader();
        JavaNode one = (JavaNode) cluster.nodesBut(leader).getFirst();
        JavaNode other = (JavaNode) cluster.nodesBut(leader).getLast();
        PostgresServer standby = cluster.trio().standbys().getFirst();

        one.fillStateDirectory();
        loseHeartbeats(one, other);
        other.killPgpool();
        standby.kill();
        cluster.vpc().byHand().flip(AwsIds.CLIENT_TABLE, leader.id() == 0 ? 1 : 0);
        dropInRouter(
                "vip", "ip daddr %s tcp dport %d".formatted(leader.vip(), ClusterNode.PGPOOL_PORT));

        staying.add("BackendDown %d %s".formatted(standby.id(), standby.host().address()));
        // A node without heartbeats counts as lost after 30 s.
        awaitAlarmsAndPerhaps(
                "PeerLost " + one.host().address(),
                "VotesNotStored " + instance(one),
                "HeartbeatsMissing %s %s".formatted(one.host().address(), instance(other)),
                "PgpoolDown " + other.host().address(),
                "VipRepaired aws_route_table",
                "VipUnreachable");
        assertThat(cluster.leader()).isEqualTo(leader);
        one.emptyStateDirectory();
        cluster.hosts().heal();
    }

    /// A wrong clock, a wrong key, and no answers from AWS.
    private void surroundingsFail() {
        ClusterNode leader = cluster.leader();
        int one = cluster.nodesBut(leader).getFirst().id();
        JavaNode other = (JavaNode) cluster.nodesBut(leader).getLast();

        other.setClock(Duration.ofSeconds(60));
        other.restartDaemon();
        cluster.awaitOneCluster(cluster.timings().join());
        cluster.node(one).stopGracefully();
        cluster.reconfigure(one, plan.withNode(one, "wd_authkey", "'another'")).start();
        cluster.vpc().unplugApi();

        staying.add("ClockOff " + instance(other));
        awaitAlarmsAndPerhaps(
                "VipDisturbed",
                "NotJoined " + instance(cluster.node(one)),
                "VipDisturbed " + instance(leader));

        cluster.vpc().heal();
        cluster.node(one).stopGracefully();
        cluster.reconfigure(one, plan).start();
        cluster.awaitOneCluster(cluster.timings().join());
        Await.until("the end of the alarms", LIMIT, () -> surplus(staying));
    }

    /// One leader is killed, the next one loses its cable, the next one freezes; then there is no quorum.
    private void hostsFail() {
        ClusterNode killed = cluster.leader();
        killed.killMinus9();
        forgetClock(killed);
        awaitAlarms("Down " + instance(killed), "PeerLost " + killed.host().address());
        killed.start();
        cluster.awaitOneCluster(cluster.timings().recovery());

        ClusterNode cut = cluster.leader();
        cluster.hosts().pullCable(cut.id());
        forgetClock(cut);
        awaitAlarms("Down " + instance(cut), "PeerLost " + cut.host().address());

        ClusterNode frozen =
                cluster.awaitOneCluster(cluster.nodesBut(cut), cluster.timings().takeover());
        frozen.freeze();
        forgetClock(frozen);
        awaitAlarmsAndPerhaps(
                "VipDisturbed",
                "Down " + instance(cut),
                "Down " + instance(frozen),
                "NoQuorum",
                "ClientsNotServed",
                "NoLeader");
    }

    /// Nobody can tell the time of a node that does not answer, and it starts again with the right one.
    private void forgetClock(ClusterNode gone) {
        ((JavaNode) gone).setClock(Duration.ZERO);
        staying.remove("ClockOff " + instance(gone));
    }

    /// Lets no heartbeat pass from one node to the other.
    private void loseHeartbeats(ClusterNode from, ClusterNode to) {
        dropInRouter(
                "heartbeats",
                "ip saddr %s ip daddr %s udp dport %d"
                        .formatted(
                                from.host().address(),
                                to.host().address(),
                                ClusterNode.HEARTBEAT_PORT));
    }

    private void dropInRouter(String name, String packets) {
        cluster.hosts()
                .middle()
                .run(
                        Command.PATIENCE,
                        "nft",
                        "table ip faults { chain %s { type filter hook forward priority 0; %s drop; }; }"
                                .formatted(name, packets))
                .orThrow();
    }

    /// A panel of the dashboard that has nothing to show of all this would never have.
    private void everyPanelHasData(Instant begin) throws IOException {
        String text = Files.readString(Path.of("..", "conf", "monitoring", "dashboard.json"));
        List<String> empty = new ArrayList<>();
        List<JsonObject> panels = panelsIn(JsonParser.parseString(text).getAsJsonObject());
        for (JsonObject panel : panels) {
            for (JsonElement target : panel.getAsJsonArray("targets")) {
                String asked = target.getAsJsonObject().get("expr").getAsString();
                String expression =
                        asked.replace("$__range", "10m").replace("$cluster", "pgwatchdog");
                if (monitoring.series(expression, begin) == 0) {
                    empty.add(panel.get("title").getAsString() + ": " + expression);
                }
            }
        }
        assertThat(panels).hasSizeGreaterThan(10);
        assertThat(empty).isEmpty();
    }

    /// Also those in closed rows.
    private static List<JsonObject> panelsIn(JsonObject parent) {
        List<JsonObject> panels = new ArrayList<>();
        for (JsonElement element : parent.getAsJsonArray("panels")) {
            JsonObject panel = element.getAsJsonObject();
            panels.addAll(panel.has("panels") ? panelsIn(panel) : List.of(panel));
        }
        return panels;
    }

    private void awaitAlarms(String... expected) {
        awaitAlarmsAndPerhaps(expected[0], expected);
    }

    /// Waits for alarms that begin like the expected, and then until there are no others.
    ///
    /// @param possible how others begin that may come, too
    private void awaitAlarmsAndPerhaps(String possible, String... expected) {
        long begin = System.nanoTime();
        List<String> all = new ArrayList<>(staying);
        all.addAll(List.of(expected));
        Set<String> missing = new TreeSet<>(all);
        Await.until(
                "alarms",
                LIMIT,
                () -> {
                    Set<String> alarms = monitoring.alarms();
                    for (String one : List.copyOf(missing)) {
                        if (alarms.stream().anyMatch(alarm -> alarm.startsWith(one))) {
                            missing.remove(one);
                            System.out.printf(
                                    "itest: alarm after %d s: %s%n",
                                    (System.nanoTime() - begin) / 1_000_000_000, one);
                        }
                    }
                    return missing.isEmpty()
                            ? Optional.empty()
                            : Optional.of("missing " + missing + " among " + alarms);
                });
        all.add(possible);
        Await.until("no other alarms", LIMIT, () -> surplus(all));
    }

    /// The alarms that do not begin like any of these.
    private Optional<String> surplus(List<String> expected) {
        Set<String> alarms = monitoring.alarms();
        if (!expected.isEmpty()) {
            alarms.removeIf(alarm -> LONG.stream().anyMatch(alarm::startsWith));
        }
        alarms.removeIf(alarm -> expected.stream().anyMatch(alarm::startsWith));
        return alarms.isEmpty() ? Optional.empty() : Optional.of("alarms " + alarms);
    }

    private static String instance(ClusterNode node) {
        return node.host().address() + ":9900";
    }
}
