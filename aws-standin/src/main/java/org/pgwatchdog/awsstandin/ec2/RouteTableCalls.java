package org.pgwatchdog.awsstandin.ec2;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.pgwatchdog.awsstandin.api.Params;
import org.pgwatchdog.awsstandin.api.Xml;
import org.pgwatchdog.awsstandin.world.Cidr;
import org.pgwatchdog.awsstandin.world.Lookup;
import org.pgwatchdog.awsstandin.world.Refusal;
import org.pgwatchdog.awsstandin.world.Route;
import org.pgwatchdog.awsstandin.world.RouteRules;
import org.pgwatchdog.awsstandin.world.RouteTable;
import org.pgwatchdog.awsstandin.world.RouteTable.Association;
import org.pgwatchdog.awsstandin.world.World;

/// The calls about route tables.
final class RouteTableCalls {
    static final Map<String, Ec2Call.Operation> ALL =
            Map.of(
                    "DescribeRouteTables",
                    RouteTableCalls::describe,
                    "CreateRoute",
                    call -> point(call, RouteRules::create),
                    "ReplaceRoute",
                    call -> point(call, RouteRules::replace),
                    "DeleteRoute",
                    RouteTableCalls::delete);

    // The filters for the targets of routes.
    private static final String GATEWAY = "route.gateway-id";
    private static final String NAT_GATEWAY = "route.nat-gateway-id";
    private static final String INSTANCE = "route.instance-id";

    private static final List<String> GATEWAY_FIELDS =
            List.of(
                    "GatewayId",
                    "NatGatewayId",
                    "TransitGatewayId",
                    "VpcPeeringConnectionId",
                    "VpcEndpointId",
                    "LocalGatewayId",
                    "CarrierGatewayId");

    private RouteTableCalls() {}

    private static Consumer<Xml> describe(Ec2Call call) {
        World world = call.seen();
        Stream<RouteTable> named =
                world.routeTables().values().stream()
                        .filter(table -> table.owner().equals(call.account()))
                        .filter(
                                call.named(
                                        "RouteTableId",
                                        RouteTable::id,
                                        id -> Lookup.table(world, id, call.account())));
        List<RouteTable> found = call.find(named, filters(world));
        return Page.of(
                call.params(), "routeTableSet", found, 100, (xml, one) -> write(xml, world, one));
    }

    /// A rule that gives a route its target.
    private interface Rule {
        void apply(World world, RouteTable table, Cidr destination, Route.Target target);
    }

    private static Consumer<Xml> point(Ec2Call call, Rule rule) {
        String id = call.params().require("RouteTableId");
        Cidr destination = destination(call.params());
        return call.write(world -> {
            RouteTable table = Lookup.table(world, id, call.account());
            Route.Target target = target(world, call.params());
            call.permit("route-table/" + id);
            rule.apply(world, table, destination, target);
            return Ec2Call.DONE;
        });
    }

    private static Consumer<Xml> delete(Ec2Call call) {
        String id = call.params().require("RouteTableId");
        Cidr destination = destination(call.params());
        return call.write(world -> {
            RouteTable table = Lookup.table(world, id, call.account());
            call.permit("route-table/" + id);
            RouteRules.delete(world, table, destination);
            return Ec2Call.DONE;
        });
    }

    private static Cidr destination(Params params) {
        String text = params.require("DestinationCidrBlock");
        return Cidr.parse(text)
                .orElseThrow(() ->
                        Refusal.invalidValue(
                                "Value ("
                                        + text
                                        + ") for parameter destinationCidrBlock is invalid."
                                        + " This is not a valid CIDR block."));
    }

    private static Route.Target target(World world, Params params) {
        List<Route.Target> given = new ArrayList<>();
        params.text("NetworkInterfaceId")
                .map(id -> Lookup.networkInterface(world, id).id())
                .ifPresent(id -> given.add(new Route.ToInterface(id)));
        params.text("InstanceId").ifPresent(id -> given.add(RouteRules.toInstance(world, id)));
        for (String field : GATEWAY_FIELDS) {
            String written = field.substring(0, 1).toLowerCase(Locale.ROOT) + field.substring(1);
            params.text(field).ifPresent(id -> given.add(new Route.ToGateway(written, id)));
        }
        if (given.size() != 1) {
            throw Refusal.bad(
                    given.isEmpty() ? "MissingParameter" : "InvalidParameterCombination",
                    "The request must contain exactly one of gatewayId, natGatewayId,"
                            + " networkInterfaceId, vpcPeeringConnectionId, transitGatewayId or"
                            + " instanceId");
        }
        return given.getFirst();
    }

    private static Filters<RouteTable> filters(World world) {
        Filters<RouteTable> filters =
                new Filters<>(RouteTable::tags)
                        .one("vpc-id", RouteTable::vpcId)
                        .one("owner-id", RouteTable::owner)
                        .one("route-table-id", RouteTable::id)
                        .any(
                                "route.destination-cidr-block",
                                ofRoutes(route -> route.destination().toString()))
                        .any("route.state", ofRoutes(route -> state(world, route)))
                        .any("route.origin", ofRoutes(route -> route.origin().wireName()))
                        .any("association.main", ofAssociations(one -> String.valueOf(one.main())))
                        .any("association.subnet-id", ofAssociations(Association::subnetId))
                        .any(
                                "association.route-table-id",
                                table -> table.associations().stream().map(_ -> table.id()))
                        .any(
                                "association.route-table-association-id",
                                ofAssociations(Association::id));
        for (String name : List.of(GATEWAY, NAT_GATEWAY, INSTANCE)) {
            filters.any(name, table -> targets(world, table, name));
        }
        return filters;
    }

    private static Function<RouteTable, Stream<String>> ofRoutes(Function<Route, String> value) {
        return table -> table.routes().stream().map(value);
    }

    private static Function<RouteTable, Stream<String>> ofAssociations(
            Function<Association, String> value) {
        return table -> table.associations().stream().map(value);
    }

    /// The targets of a table's routes that this filter is about.
    private static Stream<String> targets(World world, RouteTable table, String filter) {
        return table.routes().stream()
                .map(route ->
                        switch (route.target()) {
                            case Route.Local _ -> Map.entry(GATEWAY, "local");
                            case Route.ToInterface to ->
                                    Map.entry(INSTANCE, world.instanceBehind(to.interfaceId()));
                            case Route.ToGateway to ->
                                    Map.entry(
                                            to.field().equals("natGatewayId")
                                                    ? NAT_GATEWAY
                                                    : GATEWAY,
                                            to.id());
                        })
                .filter(target -> target.getKey().equals(filter))
                .map(Map.Entry::getValue);
    }

    private static void write(Xml xml, World world, RouteTable table) {
        xml.leaf("routeTableId", table.id())
                .leaf("vpcId", table.vpcId())
                .leaf("ownerId", table.owner())
                .items(
                        "routeSet",
                        table.routes(),
                        (item, route) -> write(item, world, table, route))
                .items(
                        "associationSet",
                        table.associations(),
                        (item, one) -> write(item, table, one))
                .leaf("propagatingVgwSet", "")
                .tags(table.tags());
    }

    private static void write(Xml xml, World world, RouteTable table, Route route) {
        xml.leaf("destinationCidrBlock", route.destination().toString());
        switch (route.target()) {
            case Route.Local _ -> xml.leaf("gatewayId", "local");
            case Route.ToGateway to -> xml.leaf(to.field(), to.id());
            case Route.ToInterface to -> {
                String instance = world.instanceBehind(to.interfaceId());
                // Across accounts the instance is not shown.
                if (!instance.isEmpty() && table.owner().equals(world.account())) {
                    xml.leaf("instanceId", instance).leaf("instanceOwnerId", world.account());
                }
                xml.leaf("networkInterfaceId", to.interfaceId());
            }
        }
        xml.leaf("origin", route.origin().wireName()).leaf("state", state(world, route));
    }

    private static void write(Xml xml, RouteTable table, Association one) {
        xml.leaf("routeTableAssociationId", one.id()).leaf("routeTableId", table.id());
        if (!one.main()) {
            xml.leaf("subnetId", one.subnetId());
        }
        xml.leaf("main", one.main())
                .element("associationState", state -> state.leaf("state", "associated"));
    }

    private static String state(World world, Route route) {
        return RouteRules.isActive(world, route) ? "active" : "blackhole";
    }
}
