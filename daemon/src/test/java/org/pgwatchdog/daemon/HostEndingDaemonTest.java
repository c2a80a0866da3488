package org.pgwatchdog.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.awsstandin.AwsStandIn;
import org.pgwatchdog.awsstandin.imds.Announcement;
import org.pgwatchdog.awsstandin.world.WorldBuilder;
import org.pgwatchdog.daemon.control.ControlClient;
import org.pgwatchdog.daemon.control.ControlRequest;
import org.pgwatchdog.session.testing.FreePorts;

/// Two nodes on instances of a stand-in for AWS, which announces their end.
@Tag("slow")
class HostEndingDaemonTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String VPC = "vpc-0000000000000000a";
    private static final String SUBNET = "subnet-00000000000000001";
    private static final String EIP = "eipalloc-00000000000000001";
    private static final List<String> INSTANCES =
            List.of("i-00000000000000001", "i-00000000000000002");
    private static final List<String> INTERFACES =
            List.of("eni-00000000000000001", "eni-00000000000000002");

    @TempDir Path directory;

    private final int[] ports = {FreePorts.next(), FreePorts.next()};
    private final AwsStandIn aws =
            AwsStandIn.start(
                    new WorldBuilder("ap-northeast-1", "123456789012")
                            .vpc(VPC, "10.0.0.0/16")
                            .subnet(SUBNET, VPC, "10.0.1.0/24", "ap-northeast-1a")
                            .instance(INSTANCES.get(0))
                            .instance(INSTANCES.get(1))
                            .networkInterface(
                                    INTERFACES.get(0), INSTANCES.get(0), SUBNET, "10.0.1.11")
                            .networkInterface(
                                    INTERFACES.get(1), INSTANCES.get(1), SUBNET, "10.0.1.12")
                            .mainRouteTable("rtb-00000000000000001", VPC)
                            .elasticIp(EIP, "203.0.113.10")
                            .build());
    private final StartedDaemons daemons = new StartedDaemons();

    @BeforeEach
    void noOtherCredentials() {
        System.setProperty("aws.profile", "none-of-this-name");
    }

    @AfterEach
    void stop() throws InterruptedException {
        daemons.close();
        System.clearProperty("aws.profile");
        aws.close();
    }

    @Test
    void theAddressLeavesAHostThatAwsTakesBack() throws Exception {
        start(0);
        start(1);
        await().atMost(LIMIT).until(() -> leads(0) && isStandby(1) && holder(0));
        JsonObject vip = status(0).getAsJsonObject("vip");
        assertThat(vip.get("region").getAsString()).isEqualTo("ap-northeast-1");
        assertThat(vip.get("regionFrom").getAsString()).isEqualTo("the instance metadata");

        announce(0, new Announcement.Interruption("terminate", Instant.now().plusSeconds(120)));
        await().atMost(LIMIT).until(() -> holder(1) && leads(1));
        await().atMost(LIMIT).until(() -> priorityOfFirst() == -1);
        assertThat(events(0, "HOST_ENDING")).first().asString().contains("terminate at ");
        assertThat(events(0, "SWITCHOVER"))
                .anyMatch(text ->
                        text.startsWith(
                                "switchover to node 1: AWS is reclaiming this Spot Instance: terminate"))
                .noneMatch(text -> text.contains("operator"));

        // The second has nobody to hand over to, so it keeps the address.
        announce(1, new Announcement.TargetLifecycleState("Terminated"));
        await().atMost(LIMIT)
                .until(() ->
                        events(1, "HOST_ENDING").stream()
                                .anyMatch(text -> text.contains("no other node can lead")));
        assertThat(leads(1) && holder(1)).isTrue();

        // The first stays after all.
        aws.metadata().announce(INSTANCES.get(0), List.of());
        await().atMost(LIMIT).until(() -> holder(0) && leads(0));
        assertThat(events(0, "HOST_STAYS")).hasSize(1);
    }

    private void announce(int node, Announcement one) {
        aws.metadata().announce(INSTANCES.get(node), List.of(one));
    }

    private boolean holder(int node) {
        return aws.world()
                .addresses()
                .get(EIP)
                .link()
                .filter(link -> link.interfaceId().equals(INTERFACES.get(node)))
                .isPresent();
    }

    private boolean leads(int node) throws IOException {
        JsonElement leader = status(1 - node).get("leader");
        return leader.isJsonObject() && leader.getAsJsonObject().get("id").getAsInt() == node;
    }

    private boolean isStandby(int node) throws IOException {
        return status(node).getAsJsonObject("local").get("role").getAsString().equals("standby");
    }

    /// As the other node knows it.
    private int priorityOfFirst() throws IOException {
        return status(1).getAsJsonArray("nodes").asList().stream()
                .map(JsonElement::getAsJsonObject)
                .filter(node -> node.get("id").getAsInt() == 0)
                .findFirst()
                .orElseThrow()
                .get("priority")
                .getAsInt();
    }

    private List<String> events(int node, String code) throws IOException {
        return ask(node, new ControlRequest.Events(false)).getAsJsonArray().asList().stream()
                .map(JsonElement::getAsJsonObject)
                .filter(one -> one.get("code").getAsString().equals(code))
                .map(one -> one.get("text").getAsString())
                .toList();
    }

    private JsonObject status(int node) throws IOException {
        return ask(node, new ControlRequest.Status()).getAsJsonObject();
    }

    private JsonElement ask(int node, ControlRequest request) throws IOException {
        return ControlClient.exchange(
                        directory.resolve(node + "/.s.PGWATCHDOG." + ports[node]), request, LIMIT)
                .data();
    }

    private void start(int id) throws Exception {
        Path own = Files.createDirectories(directory.resolve(String.valueOf(id)));
        StringBuilder text = new StringBuilder();
        for (int node = 0; node < 2; node++) {
            text.append("hostname%d = '127.0.0.1'\n".formatted(node));
            text.append("wd_port%d = %d\n".formatted(node, ports[node]));
            text.append("pgpool_port%d = %d\n".formatted(node, 9_990 + node));
        }
        text.append(
                """
                port = %d
                wd_lifecheck_method = 'external'
                wd_priority = %d
                enable_consensus_with_half_votes = on
                wd_ipc_socket_dir = '%s'
                state_dir = '%s'
                http_listen = ''
                local_pgpool = off
                vip_method = 'aws_eip'
                aws_eip_allocation_id = '%s'
                aws_endpoint_url_ec2 = '%s'
                aws_endpoint_url_route53 = '%s'
                aws_endpoint_url_sts = '%s'
                aws_endpoint_url_imds = '%s'
                """
                        .formatted(
                                9_990 + id,
                                5 - id,
                                own,
                                own,
                                EIP,
                                aws.ec2(),
                                aws.route53(),
                                aws.sts(),
                                aws.imds(INSTANCES.get(id))));
        Path file = Files.writeString(own.resolve("pgpool.conf"), text);
        daemons.start(file, OptionalInt.of(id), own);
    }
}
