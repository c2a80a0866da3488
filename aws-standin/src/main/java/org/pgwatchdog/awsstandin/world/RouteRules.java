package org.pgwatchdog.awsstandin.world;

/// The rules for creating, replacing and deleting routes. Each method changes the given world, or refuses.
public final class RouteRules {
    /// Static routes that a table may have; AWS's default.
    public static final int ROUTES_MAX = 50;

    private RouteRules() {}

    /// CreateRoute. Refuses a destination that the table already has, whatever its target.
    public static void create(World world, RouteTable table, Cidr destination, Route.Target to) {
        checkFits(world, table, to);
        if (table.route(destination).isPresent()) {
            throw Refusal.bad(
                    "RouteAlreadyExists",
                    "The route identified by " + destination + " already exists.");
        }
        checkSpecific(world, table, destination, to);
        if (statics(table) >= ROUTES_MAX) {
            throw Refusal.bad(
                    "RouteLimitExceeded",
                    "The maximum number of routes ("
                            + ROUTES_MAX
                            + ") for the route table '"
                            + table.id()
                            + "' has been reached.");
        }
        put(world, table, destination, to);
    }

    /// ReplaceRoute. Refuses a destination that the table does not have. The target may stay the same.
    public static void replace(World world, RouteTable table, Cidr destination, Route.Target to) {
        checkFits(world, table, to);
        Route present =
                table.route(destination)
                        .orElseThrow(() ->
                                Refusal.invalidValue(
                                        "There is no route defined for '"
                                                + destination
                                                + "' in the route table. Use CreateRoute"
                                                + " instead."));
        checkNotLocal(table, present, "replace");
        put(world, table, destination, to);
    }

    /// DeleteRoute: the destination must match exactly.
    public static void delete(World world, RouteTable table, Cidr destination) {
        Route present =
                table.route(destination)
                        .orElseThrow(() ->
                                Refusal.bad(
                                        "InvalidRoute.NotFound",
                                        "no route with destination-cidr-block "
                                                + destination
                                                + " in route table "
                                                + table.id()));
        checkNotLocal(table, present, "remove");
        world.routeTables().put(table.id(), table.without(destination));
    }

    /// The interface of an instance, for the form of a route that names the instance.
    public static Route.Target toInstance(World world, String instanceId) {
        return new Route.ToInterface(InstanceRules.onlyInterface(world, instanceId).id());
    }

    /// Whether packets get through. If not, the API calls the route a `blackhole`: its target is gone, detached, or
    /// attached to an instance that does not run.
    public static boolean isActive(World world, Route route) {
        return switch (route.target()) {
            case Route.Local _, Route.ToGateway _ -> true;
            case Route.ToInterface to -> world.isAlive(to.interfaceId());
        };
    }

    private static void put(World world, RouteTable table, Cidr destination, Route.Target to) {
        world.routeTables()
                .put(table.id(), table.with(new Route(destination, to, Route.Origin.CREATE_ROUTE)));
    }

    private static void checkNotLocal(RouteTable table, Route route, String verb) {
        if (route.target() instanceof Route.Local) {
            throw Refusal.invalidValue(
                    "cannot "
                            + verb
                            + " local route "
                            + route.destination()
                            + " in route table "
                            + table.id());
        }
    }

    private static void checkFits(World world, RouteTable table, Route.Target to) {
        if (to instanceof Route.ToInterface target) {
            NetworkInterface eni = Lookup.networkInterface(world, target.interfaceId());
            boolean sameNetwork =
                    world.vpcOf(eni).filter(vpc -> vpc.id().equals(table.vpcId())).isPresent();
            if (!sameNetwork) {
                throw Refusal.invalidValue(
                        "route table "
                                + table.id()
                                + " and interface "
                                + eni.id()
                                + " belong to different networks");
            }
        }
    }

    /// Checks a destination within the VPC's own blocks: only whole subnets can be routed there, and only to an
    /// interface.
    private static void checkSpecific(
            World world, RouteTable table, Cidr destination, Route.Target to) {
        boolean inside =
                Lookup.vpc(world, table.vpcId()).cidrs().stream()
                        .anyMatch(block -> block.covers(destination));
        boolean wholeSubnet =
                world.subnets().values().stream()
                        .filter(subnet -> subnet.vpcId().equals(table.vpcId()))
                        .anyMatch(subnet -> subnet.cidr().equals(destination));
        if (inside && !(wholeSubnet && to instanceof Route.ToInterface)) {
            throw Refusal.invalidValue(
                    "The destination CIDR block "
                            + destination
                            + " is equal to or more specific than one of this VPC's CIDR blocks."
                            + " This route can target only an interface or an instance.");
        }
    }

    private static long statics(RouteTable table) {
        return table.routes().stream()
                .filter(route -> route.origin() == Route.Origin.CREATE_ROUTE)
                .count();
    }
}
