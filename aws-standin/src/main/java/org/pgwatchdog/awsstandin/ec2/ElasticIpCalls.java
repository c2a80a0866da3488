package org.pgwatchdog.awsstandin.ec2;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.pgwatchdog.awsstandin.api.Params;
import org.pgwatchdog.awsstandin.api.Xml;
import org.pgwatchdog.awsstandin.world.AddressRules;
import org.pgwatchdog.awsstandin.world.ElasticIp;
import org.pgwatchdog.awsstandin.world.InstanceRules;
import org.pgwatchdog.awsstandin.world.Lookup;
import org.pgwatchdog.awsstandin.world.NetworkInterface;
import org.pgwatchdog.awsstandin.world.Refusal;
import org.pgwatchdog.awsstandin.world.World;

/// The calls about elastic addresses.
final class ElasticIpCalls {
    static final Map<String, Ec2Call.Operation> ALL =
            Map.of(
                    "DescribeAddresses", ElasticIpCalls::describe,
                    "AssociateAddress", ElasticIpCalls::associate,
                    "DisassociateAddress", ElasticIpCalls::disassociate);

    private ElasticIpCalls() {}

    private static Consumer<Xml> describe(Ec2Call call) {
        World world = call.seen();
        Stream<ElasticIp> named =
                world.addresses().values().stream()
                        .filter(
                                call.named(
                                        "AllocationId",
                                        ElasticIp::allocationId,
                                        id -> Lookup.allocation(world, id)))
                        .filter(
                                call.named(
                                        "PublicIp",
                                        ElasticIp::publicIp,
                                        ip -> byPublicIp(world, ip)));
        List<ElasticIp> found = call.find(named, filters(world));
        return xml -> xml.items("addressesSet", found, (item, one) -> write(item, world, one));
    }

    private static Consumer<Xml> associate(Ec2Call call) {
        Params params = call.params();
        if (params.text("AllocationId").isEmpty()) {
            throw Refusal.bad(
                    "MissingParameter",
                    "You must specify an allocation id when mapping an address to a VPC instance");
        }
        String association =
                call.write(world -> {
                    ElasticIp address = Lookup.allocation(world, params.require("AllocationId"));
                    NetworkInterface eni = target(world, params);
                    call.permit("elastic-ip/" + address.allocationId());
                    return AddressRules.associate(
                            world,
                            address,
                            eni,
                            params.text("PrivateIpAddress"),
                            params.flag("AllowReassociation").orElse(true));
                });
        return xml -> xml.leaf("return", true).leaf("associationId", association);
    }

    private static Consumer<Xml> disassociate(Ec2Call call) {
        Params params = call.params();
        return call.write(world -> {
            String id =
                    params.text("AssociationId")
                            .or(() ->
                                    params.text("PublicIp")
                                            .map(ip -> byPublicIp(world, ip).associationId()))
                            .filter(association -> !association.isEmpty())
                            .orElseGet(() -> params.require("AssociationId"));
            call.permit();
            AddressRules.disassociate(world, id);
            return Ec2Call.DONE;
        });
    }

    private static NetworkInterface target(World world, Params params) {
        Optional<String> eni = params.text("NetworkInterfaceId");
        Optional<String> instance = params.text("InstanceId");
        if (eni.isPresent() == instance.isPresent()) {
            throw Refusal.bad(
                    eni.isPresent() ? "InvalidParameterCombination" : "MissingParameter",
                    "Either instance ID or network interface id must be specified");
        }
        return eni.map(id -> Lookup.networkInterface(world, id))
                .orElseGet(() -> InstanceRules.onlyInterface(world, instance.orElse("")));
    }

    private static ElasticIp byPublicIp(World world, String publicIp) {
        return world.addresses().values().stream()
                .filter(one -> one.publicIp().equals(publicIp))
                .findFirst()
                .orElseThrow(() ->
                        Refusal.bad(
                                "InvalidAddress.NotFound",
                                "Address '" + publicIp + "' not found."));
    }

    private static Filters<ElasticIp> filters(World world) {
        return new Filters<>(ElasticIp::tags)
                .one("allocation-id", ElasticIp::allocationId)
                .one("public-ip", ElasticIp::publicIp)
                .one("domain", _ -> "vpc")
                .one("network-border-group", _ -> world.region())
                .any("association-id", ofLink(ElasticIp.Link::associationId))
                .any("network-interface-id", ofLink(ElasticIp.Link::interfaceId))
                .any("private-ip-address", ofLink(ElasticIp.Link::privateIp))
                .any("instance-id", ofLink(link -> world.instanceBehind(link.interfaceId())));
    }

    private static Function<ElasticIp, Stream<String>> ofLink(
            Function<ElasticIp.Link, String> value) {
        return one -> one.link().stream().map(value);
    }

    private static void write(Xml xml, World world, ElasticIp one) {
        xml.leaf("publicIp", one.publicIp())
                .leaf("allocationId", one.allocationId())
                .leaf("domain", "vpc");
        one.link()
                .ifPresent(link -> {
                    xml.leaf("associationId", link.associationId());
                    String instance = world.instanceBehind(link.interfaceId());
                    if (!instance.isEmpty()) {
                        xml.leaf("instanceId", instance);
                    }
                    xml.leaf("networkInterfaceId", link.interfaceId())
                            .leaf("networkInterfaceOwnerId", world.account())
                            .leaf("privateIpAddress", link.privateIp());
                });
        xml.leaf("publicIpv4Pool", "amazon")
                .leaf("networkBorderGroup", world.region())
                .tags(one.tags());
    }
}
