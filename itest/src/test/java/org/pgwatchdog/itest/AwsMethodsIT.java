package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.awsstandin.fault.FaultEffect;
import org.pgwatchdog.awsstandin.fault.FaultMatch;
import org.pgwatchdog.itest.aws.AwsIds;
import org.pgwatchdog.itest.cluster.ClusterNode;
import org.pgwatchdog.itest.cluster.JavaNode;
import org.pgwatchdog.itest.cluster.Measurements;
import org.pgwatchdog.itest.cluster.NodeEvent;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.net.Layout;
import org.pgwatchdog.itest.net.Safety;

/// Several methods together, as clients of several kinds need them: the virtual IP in all tables of the
/// VPC that have it, an Elastic IP for clients elsewhere, and a name. They follow the leader, what
/// somebody else changes is put back, and AWS in trouble costs nobody the address.
@RequiresHosts
class AwsMethodsIT extends AwsScenario {

    /// How long after the address on the host the last method may lead there.
    private static final Duration ALL_METHODS = Duration.ofSeconds(30);

    private static final Set<String> MONITORS =
            Set.of(
                    "route " + AwsIds.CLIENT_TABLE,
                    "route " + AwsIds.SPARE_TABLE,
                    "eip",
                    "dns_record");

    AwsMethodsIT() {
        super(
                "aws-methods",
                Layout.ZONES,
                Map.of(
                        "vip_method", "'aws_route_table,aws_eip,aws_route53'",
                        "aws_vpc_id", "'" + AwsIds.VPC + "'",
                        "aws_eip_allocation_id", "'" + AwsIds.EIP + "'",
                        "aws_route53_zone_id", "'" + AwsIds.ZONE + "'",
                        "aws_route53_record", "'" + AwsIds.RECORD + "'"));
    }

    @Test
    void allMethodsFollowALeaderThatLosesPower() {
        everythingLeadsTo(leader);

        leader.losePower();

        ClusterNode successor = cluster.awaitOneCluster(others, cluster.timings().takeover());
        everythingLeadsTo(successor);
        Measurements.record(cluster, "power lost");
        leader.start();
        assertThat(cluster.awaitOneCluster(cluster.timings().recovery())).isEqualTo(successor);
        everythingLeadsTo(successor);
    }

    @Test
    void whatSomebodyElseChangesIsPutBackAndToldOnce() {
        everythingLeadsTo(leader);
        int stranger = others.getFirst().id();

        long before = lastEvent();
        vpc.byHand().flip(AwsIds.CLIENT_TABLE, stranger);
        vpc.byHand().unroute(AwsIds.SPARE_TABLE);
        vpc.byHand().stealPublicAddress(stranger);
        vpc.byHand().record("10.9.9.9");
        repairedAndTold(before, "changed to another target");

        before = lastEvent();
        vpc.byHand().blackhole(AwsIds.CLIENT_TABLE);
        vpc.byHand().flip(AwsIds.SPARE_TABLE, stranger);
        vpc.byHand().freePublicAddress();
        vpc.byHand().unrecord();
        repairedAndTold(before, "black hole, deleted");
        everythingLeadsTo(leader);
    }

    /// Only the clients' table has the route here, so the nodes can reach the Elastic IP and the name, but not the virtual IP.
    @Test
    void nodesWithoutTheRouteDoNotCallTheVirtualIpUnreachable() {
        everythingLeadsTo(leader);
        JavaNode standby = (JavaNode) others.getFirst();

        Await.untilSparingly(
                "a successful probe",
                Duration.ofMinutes(1),
                () ->
                        Optional.of(standby.http("/metrics").orElse(""))
                                .filter(text -> !text.contains("pgwatchdog_vip_reachable 1")));

        assertThat(standby.log()).contains("cannot test the virtual IP");
        assertThat(standby.command("status").output()).doesNotContain("NOT reachable from here");
    }

    @Test
    void aRestartedLeaderServesClientsAgainWithoutTheApi() {
        everythingLeadsTo(leader);
        fails("ec2:*", FaultEffect.Fail.unavailable());
        fails("route53:*", FaultEffect.Fail.unavailable());
        assertThat(((JavaNode) leader).command("switchover").errors())
                .contains("no other node is fit to lead");

        ((JavaNode) leader).restartDaemon();

        leaderReturnsWithoutTheApi();
    }

    /// The routes and the Elastic IP move to another node and back, and the record never does.
    @Tag("night")
    @Test
    void aKilledLeaderServesClientsAgainWhileOnlyRoute53Hangs() {
        everythingLeadsTo(leader);
        fails("route53:*", new FaultEffect.Hang());
        Await.elapse(CHECK_INTERVAL);

        ((JavaNode) leader).killDaemon();
        Await.untilTrue(
                "the move of the route",
                NOTICE,
                () -> leadsElsewhere(AwsIds.CLIENT_TABLE).isPresent());
        leader.start();

        leaderReturnsWithoutTheApi();
    }

    /// Ends the outage afterwards, and waits until all nodes know that.
    private void leaderReturnsWithoutTheApi() {
        Await.untilTrue(
                "the assignment",
                Duration.ofMinutes(2),
                () -> leader.log().contains("last pointed to this host"));
        assertThat(cluster.awaitOneCluster(cluster.timings().recovery())).isEqualTo(leader);
        everythingLeadsTo(leader);
        assertThat(leader.log()).doesNotContain("escalation failed");

        vpc.heal();
        for (ClusterNode node : cluster.nodes()) {
            Await.untilSparingly(
                    "the readiness of " + node,
                    Duration.ofMinutes(2),
                    () ->
                            ((JavaNode) node)
                                    .http("/metrics")
                                    .orElse("")
                                    .lines()
                                    .filter(line ->
                                            line.matches("pgwatchdog_vip_(ready|monitor_ok)\\S* 0"))
                                    .findAny());
        }
    }

    @Tag("night")
    @Test
    void nobodyLosesTheAddressWhileAwsIsInTrouble() {
        everythingLeadsTo(leader);
        uncheckedForAWhile(() -> {
            fails("ec2:*", FaultEffect.Fail.requestLimitExceeded());
            fails("route53:*", FaultEffect.Fail.internalError());
        });
        uncheckedForAWhile(() -> {
            fails("ec2:*", new FaultEffect.Hang());
            fails("route53:*", new FaultEffect.Drop());
        });
        uncheckedForAWhile(vpc::expireCredentials);

        // The standby nodes still have the revoked credentials, which would fail the next test.
        for (ClusterNode node : others) {
            node.stopGracefully();
            node.start();
            cluster.awaitOneCluster(cluster.timings().recovery());
        }
    }

    @Tag("night")
    @Test
    void withoutMetadataEverythingGoesOn() {
        // A node that an earlier test has just restarted may not have fetched its credentials yet.
        for (ClusterNode node : others) {
            Await.untilSparingly(
                    "the credentials of " + node,
                    Duration.ofMinutes(2),
                    () ->
                            Optional.of(((JavaNode) node).http("/metrics").orElse(""))
                                    .filter(text ->
                                            !text.contains(
                                                    "pgwatchdog_vip_ready{method=\"aws_eip\"} 1")));
        }
        everythingLeadsTo(leader);
        long before = lastEventAfterQuiet();

        vpc.unplugMetadata();
        Await.during(
                "nothing was released in AWS",
                CHECK_INTERVAL.multipliedBy(2),
                () -> toldSince(before));
        leader.stopGracefully();

        ClusterNode successor = cluster.awaitOneCluster(others, cluster.timings().takeover());
        everythingLeadsTo(successor);
        vpc.heal();
        leader.start();
        cluster.awaitOneCluster(cluster.timings().recovery());
    }

    @Tag("night")
    @Test
    void aTableThatMayNotBeChangedIsNamedAndTheOthersAreRepaired() {
        everythingLeadsTo(leader);
        int stranger = others.getFirst().id();
        long before = lastEvent();
        vpc.api().denials().deny(FaultMatch.action("ec2:ReplaceRoute").on(AwsIds.SPARE_TABLE));

        vpc.byHand().flip(AwsIds.CLIENT_TABLE, stranger);
        vpc.byHand().flip(AwsIds.SPARE_TABLE, stranger);

        Await.until("repair", REPAIR, () -> leadsElsewhere(AwsIds.CLIENT_TABLE));
        Await.until("refusal", NOTICE, () -> missing(before, "VIP_REPAIR_FAILED", 1));
        assertThat(since(before, "VIP_REPAIR_FAILED"))
                .singleElement()
                .extracting(NodeEvent::text)
                .asString()
                .startsWith("[5] route " + AwsIds.SPARE_TABLE)
                .contains("ReplaceRoute");
        assertThat(cluster.leader()).isEqualTo(leader);
        clientsReach(leader);
        vpc.heal();
        Await.until("the repairs told", NOTICE, () -> missing(before, "VIP_REPAIRED", 2));
        everythingLeadsTo(leader);
    }

    private void fails(String actions, FaultEffect effect) {
        vpc.api().faults().add(FaultMatch.action(actions), effect);
    }

    /// On a busy machine, calls also time out without a fault. A method that is already unchecked would not report the next fault.
    private long lastEventWhileAllAreChecked() {
        var last = new AtomicLong();
        Await.until(
                "successful checks",
                NOTICE.multipliedBy(3),
                () -> {
                    last.set(lastEvent());
                    List<String> states =
                            ((JavaNode) leader)
                                    .http("/metrics")
                                    .orElse("")
                                    .lines()
                                    .filter(line -> line.startsWith("pgwatchdog_vip_monitor_ok{"))
                                    .toList();
                    return Optional.of(states.toString())
                            .filter(_ ->
                                    states.size() < 3
                                            || states.stream()
                                                    .anyMatch(line -> line.endsWith(" 0")));
                });
        return last.get();
    }

    /// The fault is reported once for each method, harms nobody, and ends.
    private void uncheckedForAWhile(Runnable fault) {
        long before = lastEventWhileAllAreChecked();
        fault.run();
        Await.until("unchecked", NOTICE, () -> missing(before, "VIP_UNCHECKED", 3));
        assertThat(cluster.leader()).isEqualTo(leader);
        assertThat(cluster.hosts().holders()).as(Safety.ONE_HOLDER).containsExactly(leader.id());
        clientsReach(leader);
        assertThat(since(before, "VIP_UNCHECKED"))
                .allMatch(event -> event.level().equals("WARN") && event.text().startsWith("[10"));
        assertThat(since(before, "VIP_UNCHECKED")).hasSize(3);
        vpc.heal();
        Await.until(
                "one recovery for each report",
                NOTICE,
                () -> missing(before, "VIP_CHECKED_AGAIN", since(before, "VIP_UNCHECKED").size()));
        assertThat(since(before, "VIP_DRIFT")).isEmpty();
    }

    private void repairedAndTold(long before, String what) {
        long start = System.nanoTime();
        Await.until("repair", REPAIR, () -> astray(leader));
        System.out.printf(
                "itest: %s: %s: repaired after %d ms%n",
                label(), what, (System.nanoTime() - start) / 1_000_000);
        Await.until("the repairs told", NOTICE, () -> missing(before, "VIP_REPAIRED", 4));
        assertThat(since(before, "VIP_DRIFT")).hasSize(4);
        assertThat(since(before, "VIP_REPAIRED"))
                .extracting(event -> event.text().replaceFirst(" was repaired.*", ""))
                .containsExactlyInAnyOrderElementsOf(MONITORS);
    }

    private Optional<String> leadsElsewhere(String table) {
        Optional<Integer> host = vpc.leadsTo(table);
        return host.equals(Optional.of(leader.id()))
                ? Optional.empty()
                : Optional.of(table + " points to " + host);
    }

    private Optional<String> astray(ClusterNode node) {
        Optional<Integer> id = Optional.of(node.id());
        boolean there =
                vpc.leadsTo(AwsIds.CLIENT_TABLE).equals(id)
                        && vpc.leadsTo(AwsIds.SPARE_TABLE).equals(id)
                        && vpc.holderOfPublicAddress().equals(id)
                        && vpc.recorded().equals(List.of(node.host().address()));
        return there
                ? Optional.empty()
                : Optional.of(
                        "public address: %s, record: %s, routes: %s, %s"
                                .formatted(
                                        vpc.holderOfPublicAddress(),
                                        vpc.recorded(),
                                        vpc.target(AwsIds.CLIENT_TABLE),
                                        vpc.target(AwsIds.SPARE_TABLE)));
    }

    /// Tables that did not have the route are left as they are.
    private void everythingLeadsTo(ClusterNode node) {
        Await.until("all methods lead to " + node, ALL_METHODS, () -> astray(node));
        assertThat(vpc.target(AwsIds.MAIN_TABLE)).isEmpty();
        assertThat(vpc.target(AwsIds.EMPTY_TABLE)).isEmpty();
        clientsReach(node);
        assertThat(cluster.served(AwsIds.PUBLIC_IP)).contains(node.id());
        assertThat(cluster.served(AwsIds.RECORD)).contains(node.id());
    }
}
