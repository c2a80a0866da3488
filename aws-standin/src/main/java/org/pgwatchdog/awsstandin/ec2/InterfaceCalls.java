package org.pgwatchdog.awsstandin.ec2;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.pgwatchdog.awsstandin.api.Params;
import org.pgwatchdog.awsstandin.api.Xml;
import org.pgwatchdog.awsstandin.world.AddressRules;
import org.pgwatchdog.awsstandin.world.ElasticIp;
import org.pgwatchdog.awsstandin.world.InstanceRules;
import org.pgwatchdog.awsstandin.world.Ipv4;
import org.pgwatchdog.awsstandin.world.Lookup;
import org.pgwatchdog.awsstandin.world.NetworkInterface;
import org.pgwatchdog.awsstandin.world.NetworkInterface.Attachment;
import org.pgwatchdog.awsstandin.world.Refusal;
import org.pgwatchdog.awsstandin.world.Subnet;
import org.pgwatchdog.awsstandin.world.World;

/// The calls about network interfaces and their private addresses.
final class InterfaceCalls {
    static final Map<String, Ec2Call.Operation> ALL =
            Map.of(
                    "DescribeNetworkInterfaces", InterfaceCalls::describe,
                    "DescribeNetworkInterfaceAttribute", InterfaceCalls::describeAttribute,
                    "ModifyNetworkInterfaceAttribute", InterfaceCalls::modifyAttribute,
                    "AssignPrivateIpAddresses", InterfaceCalls::assign,
                    "UnassignPrivateIpAddresses", InterfaceCalls::unassign);

    private InterfaceCalls() {}

    private static Consumer<Xml> describe(Ec2Call call) {
        World world = call.seen();
        Predicate<NetworkInterface> named =
                call.named(
                        "NetworkInterfaceId",
                        NetworkInterface::id,
                        id -> Lookup.networkInterface(world, id));
        List<NetworkInterface> found =
                call.find(world.interfaces().values().stream().filter(named), filters(world));
        return Page.of(
                call.params(),
                "networkInterfaceSet",
                found,
                1000,
                (xml, eni) -> write(xml, world, eni));
    }

    private static Consumer<Xml> describeAttribute(Ec2Call call) {
        NetworkInterface eni =
                Lookup.networkInterface(call.seen(), call.params().require("NetworkInterfaceId"));
        return call.attribute(
                "networkInterfaceId",
                eni.id(),
                Map.of("sourceDestCheck", eni.sourceDestCheck(), "description", ""));
    }

    private static Consumer<Xml> modifyAttribute(Ec2Call call) {
        String id = call.params().require("NetworkInterfaceId");
        return call.write(world -> {
            Lookup.networkInterface(world, id);
            boolean check = call.sourceDestCheck();
            call.permit("network-interface/" + id);
            InstanceRules.sourceDestCheck(world, id, check);
            return Ec2Call.DONE;
        });
    }

    private static Consumer<Xml> assign(Ec2Call call) {
        Params params = call.params();
        String id = params.require("NetworkInterfaceId");
        List<String> named = params.list("PrivateIpAddress");
        Optional<Integer> count = params.number("SecondaryPrivateIpAddressCount");
        if (named.isEmpty() == count.isEmpty()) {
            throw Refusal.bad(
                    named.isEmpty() ? "MissingParameter" : "InvalidParameterCombination",
                    "Either the parameter privateIpAddress or secondaryPrivateIpAddressCount must"
                            + " be given");
        }
        List<String> assigned =
                call.write(world -> {
                    NetworkInterface eni = Lookup.networkInterface(world, id);
                    List<String> wanted =
                            named.isEmpty() ? free(world, eni, count.orElse(0)) : named;
                    call.permitWithoutDryRun("network-interface/" + id);
                    AddressRules.assign(
                            world, id, wanted, params.flag("AllowReassignment").orElse(false));
                    return wanted;
                });
        return xml ->
                xml.leaf("networkInterfaceId", id)
                        .items(
                                "assignedPrivateIpAddressesSet",
                                assigned,
                                (item, address) -> item.leaf("privateIpAddress", address))
                        .leaf("return", true);
    }

    private static Consumer<Xml> unassign(Ec2Call call) {
        String id = call.params().require("NetworkInterfaceId");
        call.params().require("PrivateIpAddress.1");
        return call.write(world -> {
            Lookup.networkInterface(world, id);
            call.permitWithoutDryRun("network-interface/" + id);
            AddressRules.unassign(world, id, call.params().list("PrivateIpAddress"));
            return Ec2Call.DONE;
        });
    }

    /// The first free addresses of the interface's subnet.
    private static List<String> free(World world, NetworkInterface eni, int count) {
        Subnet subnet = Lookup.subnet(world, eni.subnetId());
        int size = (int) Math.min(1L << (32 - subnet.cidr().prefixLength()), 1 << 16);
        return IntStream.range(4, size - 1)
                .mapToObj(offset -> Ipv4.text(subnet.cidr().network() + offset))
                .filter(address -> world.interfaceWith(subnet.vpcId(), address).isEmpty())
                .limit(count)
                .toList();
    }

    private static Filters<NetworkInterface> filters(World world) {
        Function<NetworkInterface, Stream<ElasticIp>> eips =
                eni -> world.elasticIpsOf(eni.id()).stream();
        return new Filters<>(NetworkInterface::tags)
                .one("network-interface-id", NetworkInterface::id)
                .one("vpc-id", eni -> Lookup.subnet(world, eni.subnetId()).vpcId())
                .one("subnet-id", NetworkInterface::subnetId)
                .one("availability-zone", eni -> Lookup.subnet(world, eni.subnetId()).zone())
                .one("status", InterfaceCalls::status)
                .one("mac-address", NetworkInterface::mac)
                .one("source-dest-check", eni -> String.valueOf(eni.sourceDestCheck()))
                .one("private-ip-address", NetworkInterface::primaryAddress)
                .any("addresses.private-ip-address", eni -> eni.addresses().stream())
                .any(
                        "addresses.primary",
                        eni -> Stream.of("true", "false").limit(eni.addresses().size()))
                .any(
                        "attachment.instance-id",
                        eni -> eni.attachment().stream().map(Attachment::instanceId))
                .any("attachment.status", eni -> eni.attachment().stream().map(_ -> "attached"))
                .any(
                        "attachment.attachment-id",
                        eni -> eni.attachment().stream().map(Attachment::id))
                .any(
                        "association.allocation-id",
                        eni -> eips.apply(eni).map(ElasticIp::allocationId))
                .any(
                        "association.association-id",
                        eni -> eips.apply(eni).map(ElasticIp::associationId))
                .any("association.public-ip", eni -> eips.apply(eni).map(ElasticIp::publicIp));
    }

    /// The interface as both this call and DescribeInstances show it.
    static void write(Xml xml, World world, NetworkInterface eni) {
        Subnet subnet = Lookup.subnet(world, eni.subnetId());
        xml.leaf("networkInterfaceId", eni.id())
                .leaf("subnetId", subnet.id())
                .leaf("vpcId", subnet.vpcId())
                .leaf("availabilityZone", subnet.zone())
                .leaf("description", "")
                .leaf("ownerId", world.account())
                .leaf("requesterManaged", false)
                .leaf("status", status(eni))
                .leaf("macAddress", eni.mac())
                .leaf("privateIpAddress", eni.primaryAddress())
                .leaf("privateDnsName", world.dnsName(eni.primaryAddress()))
                .leaf("sourceDestCheck", eni.sourceDestCheck())
                .leaf("interfaceType", "interface")
                .leaf("groupSet", "");
        eni.attachment()
                .ifPresent(one -> xml.element("attachment", inner -> write(inner, world, one)));
        association(xml, world, eni, eni.primaryAddress());
        xml.tags(eni.tags())
                .items(
                        "privateIpAddressesSet",
                        eni.addresses(),
                        (item, address) -> {
                            item.leaf("privateIpAddress", address)
                                    .leaf("privateDnsName", world.dnsName(address))
                                    .leaf("primary", address.equals(eni.primaryAddress()));
                            association(item, world, eni, address);
                        });
    }

    private static void write(Xml xml, World world, Attachment one) {
        xml.leaf("attachmentId", one.id())
                .leaf("instanceId", one.instanceId())
                .leaf("instanceOwnerId", world.account())
                .leaf("deviceIndex", one.deviceIndex())
                .leaf("networkCardIndex", 0)
                .leaf("status", "attached")
                .leaf("attachTime", "2026-01-01T00:00:00.000Z")
                .leaf("deleteOnTermination", true);
    }

    private static void association(Xml xml, World world, NetworkInterface eni, String address) {
        world.elasticIpAt(eni.id(), address)
                .ifPresent(eip -> xml.element("association", inner -> write(inner, world, eip)));
    }

    private static void write(Xml xml, World world, ElasticIp eip) {
        xml.leaf("allocationId", eip.allocationId())
                .leaf("associationId", eip.associationId())
                .leaf("ipOwnerId", world.account())
                .leaf("publicIp", eip.publicIp())
                .leaf("publicDnsName", "");
    }

    private static String status(NetworkInterface eni) {
        return eni.attachment().isPresent() ? "in-use" : "available";
    }
}
