package org.pgwatchdog.awsstandin.world;

import org.jspecify.annotations.Nullable;

/// Finds objects by id, or refuses with EC2's code and text for that kind of object.
public final class Lookup {
    private Lookup() {}

    /// The table, if that account may see it.
    public static RouteTable table(World world, String id, String account) {
        RouteTable table = world.routeTables().get(id);
        return Kind.TABLE.known(table != null && table.owner().equals(account) ? table : null, id);
    }

    public static NetworkInterface networkInterface(World world, String id) {
        return Kind.INTERFACE.known(world.interfaces().get(id), id);
    }

    public static Instance instance(World world, String id) {
        return Kind.INSTANCE.known(world.instances().get(id), id);
    }

    public static Subnet subnet(World world, String id) {
        return Kind.SUBNET.known(world.subnets().get(id), id);
    }

    public static Vpc vpc(World world, String id) {
        return Kind.VPC.known(world.vpcs().get(id), id);
    }

    public static ElasticIp allocation(World world, String id) {
        return Kind.ALLOCATION.known(world.addresses().get(id), id);
    }

    /// How EC2 calls a kind of object: in its ids, in texts, and in the code for a malformed id.
    private record Kind(String prefix, String word, String malformed) {
        static final Kind TABLE = new Kind("rtb", "routeTable", "InvalidRouteTableId");
        static final Kind INTERFACE =
                new Kind("eni", "networkInterface", "InvalidNetworkInterfaceId");
        static final Kind INSTANCE = new Kind("i", "instance", "InvalidInstanceID");
        static final Kind SUBNET = new Kind("subnet", "subnet", "InvalidSubnetID");
        static final Kind VPC = new Kind("vpc", "vpc", "InvalidVpcID");
        static final Kind ALLOCATION = new Kind("eipalloc", "allocation", "InvalidAllocationID");

        <T> T known(@Nullable T found, String id) {
            if (found != null) {
                return found;
            }
            if (!id.matches(prefix + "-([0-9a-f]{8}|[0-9a-f]{17})")) {
                throw Refusal.bad(
                        malformed + ".Malformed",
                        "Invalid id: \"" + id + "\" (expecting \"" + prefix + "-...\")");
            }
            // Here EC2 writes "ID" for all kinds.
            throw Refusal.bad(
                    malformed.replace("Id", "ID") + ".NotFound",
                    "The " + word + " ID '" + id + "' does not exist");
        }
    }
}
