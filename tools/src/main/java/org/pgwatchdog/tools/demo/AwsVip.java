package org.pgwatchdog.tools.demo;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.net.NetworkInterface;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.pgwatchdog.tools.client.Status;

/// The virtual IP as an AWS route. The AWS stand-in simulates one instance per node, each in its own zone, and a client
/// subnet whose route table leads to one of them. The client's connections go through the stand-in, which looks up that
/// table for each one.
final class AwsVip implements DemoVip {
    /// The virtual IP, outside every range of the VPC.
    static final String ADDRESS = "20.0.0.50";

    private static final String TABLE = "rtb-0000000000000000f";
    private static final List<String> ZONES =
            List.of("ap-northeast-1a", "ap-northeast-1c", "ap-northeast-1d");

    /// The port of every pgpool inside the simulated VPC, whatever port it uses on this machine.
    private static final int POOL_PORT = 9999;

    private final StandInProcess aws;

    /// Starts the stand-in.
    ///
    /// @param poolPorts the port of each node's pgpool on this machine, by node id
    /// @param command the command that runs the stand-in, without its last argument, the file that describes the
    /// simulated AWS
    /// @throws IOException if it does not start
    AwsVip(Path directory, List<Integer> poolPorts, List<String> command) throws IOException {
        refuseIfNear();
        Path world = Files.writeString(directory.resolve("world.json"), world(poolPorts));
        aws = new StandInProcess(command, world, directory.resolve("aws.log"));
    }

    @Override
    public int port() {
        return aws.endpoint("gate " + ADDRESS + ":" + POOL_PORT).getPort();
    }

    @Override
    public List<String> settings(int node) {
        return List.of(
                "# This address exists only in the stand-in, so it must not be probed on the network.",
                "vip_check_interval = '1h'",
                "vip_method = 'command, aws_route_table'",
                "delegate_ip = '" + ADDRESS + "'",
                "if_up_cmd = '/bin/true $_IP_$'",
                "if_down_cmd = '/bin/true $_IP_$'",
                "arping_cmd = ''",
                "# A newcomer's machine may be slow.",
                "aws_api_timeout = '20s'",
                "aws_route_table_ids = '" + TABLE + "'",
                "aws_endpoint_url_ec2 = '" + aws.endpoint("ec2") + "'",
                "aws_endpoint_url_route53 = '" + aws.endpoint("route53") + "'",
                "aws_endpoint_url_sts = '" + aws.endpoint("sts") + "'",
                "aws_endpoint_url_imds = '" + aws.endpoint(instance(node)) + "'");
    }

    /// Whether the node has checked its readiness once. Its connections to AWS are open then, even if an answer came
    /// too late for that check. The next check is an hour away.
    @Override
    public boolean isPrepared(Status status) {
        return status.vip().readiness().stream()
                .anyMatch(one -> one.method().equals("aws_route_table"));
    }

    @Override
    public void addTo(DemoTimeline timeline) throws IOException {
        for (JsonElement element : aws.calls()) {
            JsonObject call = element.getAsJsonObject();
            timeline.add(Instant.parse(call.get("at").getAsString()), "aws", text(call));
        }
    }

    @Override
    public List<String> invitation() {
        URI control = aws.endpoint("control");
        return List.of(
                control + "/  (instances, route tables, calls)",
                "aws ec2 describe-route-tables --region ap-northeast-1 --endpoint-url "
                        + aws.endpoint("ec2")
                        + "  (with AWS_ACCESS_KEY_ID=AKIADEMO000000000001"
                        + " AWS_SECRET_ACCESS_KEY=demo/secret)");
    }

    @Override
    public void close() {
        aws.close();
    }

    /// A call as one line: `node 1: ReplaceRoute rtb-… 20.0.0.50/32 -> eni-…: ok`.
    private static String text(JsonObject call) {
        Map<String, String> parameters = new TreeMap<>();
        call.getAsJsonObject("parameters")
                .entrySet()
                .forEach(one -> parameters.put(one.getKey(), one.getValue().getAsString()));
        String caller = call.get("caller").getAsString();
        String action = call.get("action").getAsString();
        return IntStream.range(0, ZONES.size())
                        .filter(node -> caller.endsWith(instance(node)))
                        .mapToObj(node -> "node " + node)
                        .findFirst()
                        .orElse(caller)
                + ": "
                + action.substring(action.indexOf(':') + 1)
                + found(parameters, "RouteTableId", " ")
                + found(parameters, "DestinationCidrBlock", " ")
                + found(parameters, "NetworkInterfaceId", " -> ")
                + (parameters.containsKey("DryRun") ? " (dry run)" : "")
                + ": "
                + call.get("outcome").getAsString();
    }

    private static String found(Map<String, String> parameters, String name, String before) {
        return parameters.entrySet().stream()
                .filter(one -> one.getKey().equals(name) || one.getKey().startsWith(name + "."))
                .map(one -> before + one.getValue())
                .collect(Collectors.joining());
    }

    private static String instance(int node) {
        return String.format(Locale.ROOT, "i-%017d", node);
    }

    private static String networkInterface(int node) {
        return String.format(Locale.ROOT, "eni-%017d", node);
    }

    /// Refuses to run if this host is in the network of the address. Nodes would then probe the address, and packets
    /// could reach a real host.
    private static void refuseIfNear() throws IOException {
        Optional<NetworkInterface> near = DemoVip.interfaceNear(ADDRESS);
        if (near.isPresent()) {
            throw new IOException(
                    "this host has addresses in 20.0.0.0/24 on "
                            + near.get().getName()
                            + ", and the demo's virtual IP is in that range; run the demo on another host");
        }
    }

    private static String world(List<Integer> poolPorts) {
        var subnets = new StringBuilder();
        var instances = new StringBuilder();
        var hosts = new StringBuilder();
        for (int node = 0; node < poolPorts.size(); node++) {
            String subnet = String.format(Locale.ROOT, "subnet-%017d", node);
            subnets.append(
                    """
                    {"id": "%s", "vpc": "vpc-0000000000000000a", "cidr": "10.0.%d.0/24", "zone": "%s"},
                    """
                            .formatted(subnet, node, ZONES.get(node)));
            instances.append(
                    """
                    %s{"id": "%s", "role": "pgwatchdog", "interfaces": [
                      {"id": "%s", "subnet": "%s", "addresses": ["10.0.%d.10"], "sourceDestCheck": false}]}
                    """
                            .formatted(
                                    node == 0 ? "" : ",",
                                    instance(node),
                                    networkInterface(node),
                                    subnet,
                                    node));
            hosts.append(
                    """
                    %s{"interface": "%s", "port": %d, "real": "127.0.0.1:%d"}
                    """
                            .formatted(
                                    node == 0 ? "" : ",",
                                    networkInterface(node),
                                    POOL_PORT,
                                    poolPorts.get(node)));
        }
        return """
        {"region": "ap-northeast-1", "account": "123456789012",
         "vpcs": [{"id": "vpc-0000000000000000a", "cidrs": ["10.0.0.0/16"]}],
         "subnets": [%s
           {"id": "subnet-0000000000000000f", "vpc": "vpc-0000000000000000a", "cidr": "10.0.9.0/24",
            "zone": "ap-northeast-1a"}],
         "instances": [%s],
         "routeTables": [
           {"id": "rtb-0000000000000000a", "vpc": "vpc-0000000000000000a", "main": true},
           {"id": "%s", "vpc": "vpc-0000000000000000a", "subnets": ["subnet-0000000000000000f"],
            "routes": [{"destination": "%s/32", "interface": "%s"}]}],
         "keys": [{"id": "AKIADEMO000000000001", "secret": "demo/secret", "user": "demo"}],
         "hosts": [%s],
         "gates": [{"listen": "127.0.0.1:0", "subnet": "subnet-0000000000000000f", "address": "%s",
                    "port": %d}]}
        """
                .formatted(
                        subnets,
                        instances,
                        TABLE,
                        ADDRESS,
                        networkInterface(poolPorts.size() - 1),
                        hosts,
                        ADDRESS,
                        POOL_PORT);
    }
}
