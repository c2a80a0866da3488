package org.pgwatchdog.awsstandin.ec2;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.pgwatchdog.awsstandin.api.Params;
import org.pgwatchdog.awsstandin.api.Xml;
import org.pgwatchdog.awsstandin.world.ElasticIp;
import org.pgwatchdog.awsstandin.world.Instance;
import org.pgwatchdog.awsstandin.world.InstanceRules;
import org.pgwatchdog.awsstandin.world.InstanceState;
import org.pgwatchdog.awsstandin.world.Lookup;
import org.pgwatchdog.awsstandin.world.NetworkInterface;
import org.pgwatchdog.awsstandin.world.Refusal;
import org.pgwatchdog.awsstandin.world.Subnet;
import org.pgwatchdog.awsstandin.world.World;

/// The calls about instances.
final class InstanceCalls {
    static final Map<String, Ec2Call.Operation> ALL =
            Map.of(
                    "DescribeInstances",
                    InstanceCalls::describe,
                    "ModifyInstanceAttribute",
                    InstanceCalls::modifyAttribute,
                    "ModifyInstanceMetadataOptions",
                    InstanceCalls::modifyMetadata,
                    "StartInstances",
                    call -> change(call, InstanceState.RUNNING),
                    "StopInstances",
                    call -> change(call, InstanceState.STOPPED),
                    "TerminateInstances",
                    call -> change(call, InstanceState.TERMINATED));

    private InstanceCalls() {}

    private static Consumer<Xml> describe(Ec2Call call) {
        World world = call.seen();
        Params params = call.params();
        Stream<Instance> named =
                world.instances().values().stream()
                        .filter(
                                call.named(
                                        "InstanceId",
                                        Instance::id,
                                        id -> Lookup.instance(world, id)));
        if (!params.list("InstanceId").isEmpty() && params.text("MaxResults").isPresent()) {
            throw Refusal.bad(
                    "InvalidParameterCombination",
                    "The parameter instancesSet cannot be used with the parameter maxResults");
        }
        List<Instance> found = call.find(named, filters(world));
        return Page.of(
                params, "reservationSet", found, 1000, (xml, one) -> reservation(xml, world, one));
    }

    private static Consumer<Xml> modifyAttribute(Ec2Call call) {
        String id = call.params().require("InstanceId");
        return call.write(world -> {
            Lookup.instance(world, id);
            boolean check = call.sourceDestCheck();
            call.permit("instance/" + id);
            InstanceRules.sourceDestCheck(
                    world, InstanceRules.onlyInterface(world, id).id(), check);
            return Ec2Call.DONE;
        });
    }

    private static Consumer<Xml> modifyMetadata(Ec2Call call) {
        Params params = call.params();
        String id = params.require("InstanceId");
        Instance.Metadata changed =
                call.write(world -> {
                    Instance.Metadata old = Lookup.instance(world, id).metadata();
                    call.permit("instance/" + id);
                    Instance.Metadata options =
                            new Instance.Metadata(
                                    params.text("HttpEndpoint")
                                            .map("enabled"::equals)
                                            .orElse(old.enabled()),
                                    params.text("HttpTokens")
                                            .map("required"::equals)
                                            .orElse(old.tokensRequired()),
                                    params.number("HttpPutResponseHopLimit")
                                            .orElse(old.hopLimit()));
                    InstanceRules.metadata(world, id, options);
                    return options;
                });
        return xml ->
                xml.leaf("instanceId", id)
                        .element(
                                "instanceMetadataOptions",
                                inner -> write(inner, changed, "pending"));
    }

    private static Consumer<Xml> change(Ec2Call call, InstanceState state) {
        call.params().require("InstanceId.1");
        List<String> ids = call.params().list("InstanceId");
        List<Instance> before =
                call.write(world -> {
                    List<Instance> old =
                            ids.stream().map(id -> Lookup.instance(world, id)).toList();
                    ids.forEach(id -> call.permit("instance/" + id));
                    ids.forEach(id -> InstanceRules.put(world, id, state));
                    return old;
                });
        return xml ->
                xml.items(
                        "instancesSet",
                        before,
                        (item, old) ->
                                item.leaf("instanceId", old.id())
                                        .element("currentState", inner -> write(inner, state))
                                        .element(
                                                "previousState",
                                                inner -> write(inner, old.state())));
    }

    private static Filters<Instance> filters(World world) {
        Function<Instance, Stream<NetworkInterface>> enis =
                one -> world.interfacesOf(one.id()).stream();
        Function<Instance, Stream<Subnet>> subnets =
                one -> enis.apply(one).map(eni -> Lookup.subnet(world, eni.subnetId()));
        return new Filters<>(Instance::tags)
                .one("instance-id", Instance::id)
                .one("instance-state-name", one -> one.state().wireName())
                .one("instance-state-code", one -> String.valueOf(one.state().code()))
                .one("instance-type", Instance::type)
                .any("vpc-id", one -> subnets.apply(one).map(Subnet::vpcId))
                .any("subnet-id", one -> subnets.apply(one).map(Subnet::id))
                .any("availability-zone", one -> subnets.apply(one).map(Subnet::zone))
                .any(
                        "private-ip-address",
                        one -> enis.apply(one).map(NetworkInterface::primaryAddress))
                .any("ip-address", one -> publicIp(world, one).stream())
                .any(
                        "network-interface.network-interface-id",
                        one -> enis.apply(one).map(NetworkInterface::id))
                .any(
                        "network-interface.addresses.private-ip-address",
                        one -> enis.apply(one).flatMap(eni -> eni.addresses().stream()));
    }

    /// Each instance has a reservation of its own.
    private static void reservation(Xml xml, World world, Instance one) {
        xml.leaf("reservationId", one.id().replaceFirst("^i-", "r-"))
                .leaf("ownerId", world.account())
                .leaf("groupSet", "")
                .items("instancesSet", List.of(one), (item, _) -> write(item, world, one));
    }

    private static void write(Xml xml, World world, Instance one) {
        List<NetworkInterface> enis = world.interfacesOf(one.id());
        xml.leaf("instanceId", one.id())
                .leaf("imageId", "ami-0123456789abcdef0")
                .element("instanceState", state -> write(state, one.state()))
                .leaf("instanceType", one.type())
                .leaf("launchTime", "2026-01-01T00:00:00.000Z");
        for (NetworkInterface eni : enis.stream().limit(1).toList()) {
            Subnet subnet = Lookup.subnet(world, eni.subnetId());
            xml.leaf("privateDnsName", world.dnsName(eni.primaryAddress()))
                    .leaf("privateIpAddress", eni.primaryAddress())
                    .leaf("subnetId", subnet.id())
                    .leaf("vpcId", subnet.vpcId())
                    .leaf("sourceDestCheck", eni.sourceDestCheck())
                    .element(
                            "placement",
                            inner ->
                                    inner.leaf("availabilityZone", subnet.zone())
                                            .leaf("tenancy", "default"));
            publicIp(world, one).ifPresent(ip -> xml.leaf("ipAddress", ip));
        }
        if (!one.role().isEmpty()) {
            String arn = "arn:aws:iam::" + world.account() + ":instance-profile/" + one.role();
            xml.element("iamInstanceProfile", inner -> inner.leaf("arn", arn));
        }
        xml.items(
                        "networkInterfaceSet",
                        enis,
                        (item, eni) -> InterfaceCalls.write(item, world, eni))
                .element("metadataOptions", inner -> write(inner, one.metadata(), "applied"))
                .tags(one.tags());
    }

    private static void write(Xml xml, InstanceState state) {
        xml.leaf("code", state.code()).leaf("name", state.wireName());
    }

    private static void write(Xml xml, Instance.Metadata options, String state) {
        xml.leaf("state", state)
                .leaf("httpTokens", options.tokensRequired() ? "required" : "optional")
                .leaf("httpPutResponseHopLimit", options.hopLimit())
                .leaf("httpEndpoint", options.enabled() ? "enabled" : "disabled");
    }

    private static Optional<String> publicIp(World world, Instance one) {
        return world.interfacesOf(one.id()).stream()
                .limit(1)
                .flatMap(eni -> world.elasticIpAt(eni.id(), eni.primaryAddress()).stream())
                .map(ElasticIp::publicIp)
                .findFirst();
    }
}
