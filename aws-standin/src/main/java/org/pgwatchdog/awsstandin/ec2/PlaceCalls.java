package org.pgwatchdog.awsstandin.ec2;

import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.pgwatchdog.awsstandin.api.Xml;
import org.pgwatchdog.awsstandin.world.AvailabilityZone;
import org.pgwatchdog.awsstandin.world.Cidr;
import org.pgwatchdog.awsstandin.world.Lookup;
import org.pgwatchdog.awsstandin.world.Refusal;
import org.pgwatchdog.awsstandin.world.Subnet;
import org.pgwatchdog.awsstandin.world.Vpc;
import org.pgwatchdog.awsstandin.world.World;

/// The calls about VPCs, subnets, availability zones and Regions.
final class PlaceCalls {
    static final Map<String, Ec2Call.Operation> ALL =
            Map.of(
                    "DescribeVpcs", PlaceCalls::vpcs,
                    "DescribeVpcAttribute", PlaceCalls::vpcAttribute,
                    "DescribeSubnets", PlaceCalls::subnets,
                    "DescribeAvailabilityZones", PlaceCalls::availabilityZones,
                    "DescribeRegions", PlaceCalls::regions);

    private PlaceCalls() {}

    private static Consumer<Xml> vpcs(Ec2Call call) {
        World world = call.seen();
        Stream<Vpc> named =
                world.vpcs().values().stream()
                        .filter(call.named("VpcId", Vpc::id, id -> Lookup.vpc(world, id)));
        Filters<Vpc> filters =
                new Filters<>(Vpc::tags)
                        .one("vpc-id", Vpc::id)
                        .one("state", _ -> "available")
                        .one("cidr", vpc -> vpc.cidrs().getFirst().toString())
                        .any(
                                "cidr-block-association.cidr-block",
                                vpc -> vpc.cidrs().stream().map(Cidr::toString));
        List<Vpc> found = call.find(named, filters);
        return Page.of(call.params(), "vpcSet", found, 1000, (xml, vpc) -> write(xml, world, vpc));
    }

    private static void write(Xml xml, World world, Vpc vpc) {
        xml.leaf("vpcId", vpc.id())
                .leaf("ownerId", world.account())
                .leaf("state", "available")
                .leaf("cidrBlock", vpc.cidrs().getFirst().toString())
                .items(
                        "cidrBlockAssociationSet",
                        vpc.cidrs(),
                        (item, cidr) -> write(item, vpc, cidr))
                .leaf("dhcpOptionsId", "dopt-0123456789abcdef0")
                .leaf("instanceTenancy", "default")
                .leaf("isDefault", false)
                .tags(vpc.tags());
    }

    private static void write(Xml xml, Vpc vpc, Cidr cidr) {
        xml.leaf("cidrBlock", cidr.toString())
                .leaf("associationId", "vpc-cidr-assoc-" + vpc.id().substring("vpc-".length()))
                .element("cidrBlockState", state -> state.leaf("state", "associated"));
    }

    private static Consumer<Xml> vpcAttribute(Ec2Call call) {
        Vpc vpc = Lookup.vpc(call.seen(), call.params().require("VpcId"));
        return call.attribute(
                "vpcId",
                vpc.id(),
                Map.of(
                        "enableDnsSupport",
                        vpc.dnsSupport(),
                        "enableDnsHostnames",
                        vpc.dnsHostnames()));
    }

    private static Consumer<Xml> subnets(Ec2Call call) {
        World world = call.seen();
        Stream<Subnet> named =
                world.subnets().values().stream()
                        .filter(call.named("SubnetId", Subnet::id, id -> Lookup.subnet(world, id)));
        Filters<Subnet> filters =
                new Filters<>(Subnet::tags)
                        .one("subnet-id", Subnet::id)
                        .one("vpc-id", Subnet::vpcId)
                        .one("availability-zone", Subnet::zone)
                        .one("cidr-block", subnet -> subnet.cidr().toString())
                        .one("state", _ -> "available");
        List<Subnet> found = call.find(named, filters);
        return Page.of(
                call.params(), "subnetSet", found, 1000, (xml, one) -> write(xml, world, one));
    }

    private static void write(Xml xml, World world, Subnet subnet) {
        xml.leaf("subnetId", subnet.id())
                .leaf("vpcId", subnet.vpcId())
                .leaf("state", "available")
                .leaf("cidrBlock", subnet.cidr().toString())
                .leaf("availabilityZone", subnet.zone())
                .leaf("availabilityZoneId", world.zoneIdOf(subnet))
                .leaf("ownerId", world.account())
                .tags(subnet.tags());
    }

    private static Consumer<Xml> availabilityZones(Ec2Call call) {
        World world = call.seen();
        Stream<AvailabilityZone> named =
                world.availabilityZones().values().stream()
                        .filter(zonesNamed(call, world, "ZoneName", AvailabilityZone::name))
                        .filter(zonesNamed(call, world, "ZoneId", AvailabilityZone::id));
        Filters<AvailabilityZone> filters =
                new Filters<AvailabilityZone>(_ -> Map.of())
                        .one("state", AvailabilityZone::state)
                        .one("zone-name", AvailabilityZone::name)
                        .one("zone-id", AvailabilityZone::id)
                        .one("region-name", _ -> world.region())
                        .one("zone-type", _ -> "availability-zone")
                        .any("message", zone -> zone.messages().stream());
        List<AvailabilityZone> found = call.find(named, filters);
        return xml ->
                xml.items("availabilityZoneInfo", found, (item, one) -> write(item, world, one));
    }

    private static void write(Xml xml, World world, AvailabilityZone zone) {
        xml.leaf("zoneName", zone.name())
                .leaf("zoneId", zone.id())
                .leaf("zoneState", zone.state())
                .leaf("regionName", world.region())
                .leaf("groupName", world.region() + "-1")
                .leaf("zoneType", "availability-zone")
                .leaf("optInStatus", "opt-in-not-required")
                .leaf("networkBorderGroup", world.region())
                .items("messageSet", zone.messages(), (item, text) -> item.leaf("message", text));
    }

    private static Predicate<AvailabilityZone> zonesNamed(
            Ec2Call call,
            World world,
            String parameter,
            Function<AvailabilityZone, String> nameOf) {
        List<String> known = world.availabilityZones().values().stream().map(nameOf).toList();
        return call.named(
                parameter,
                nameOf,
                name -> {
                    if (!known.contains(name)) {
                        throw Refusal.invalidValue("Invalid availability zone: [" + name + "]");
                    }
                });
    }

    private static Consumer<Xml> regions(Ec2Call call) {
        String region = call.seen().region();
        call.permit();
        return xml ->
                xml.items(
                        "regionInfo",
                        List.of(region),
                        (item, name) ->
                                item.leaf("regionName", name)
                                        .leaf("regionEndpoint", "ec2." + name + ".amazonaws.com")
                                        .leaf("optInStatus", "opt-in-not-required"));
    }
}
