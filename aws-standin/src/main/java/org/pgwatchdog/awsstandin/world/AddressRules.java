package org.pgwatchdog.awsstandin.world;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The rules for assigning and removing elastic addresses and secondary private ones.
public final class AddressRules {
    /// Private addresses that an interface may have, the primary one included. AWS's limit depends on the instance
    /// type: 4 for a t3.small, 15 for larger ones. The stand-in uses 15 for all types.
    public static final int ADDRESSES_MAX = 15;

    private AddressRules() {}

    /// AssociateAddress. An elastic address that belongs to another target is moved, unless `allowReassociation` is
    /// false. One that the new target had before is released silently.
    ///
    /// @return the association's id: the old one if nothing changes
    public static String associate(
            World world,
            ElasticIp address,
            NetworkInterface eni,
            Optional<String> privateIp,
            boolean allowReassociation) {
        String target = privateIp.orElse(eni.primaryAddress());
        if (!eni.holds(target)) {
            throw Refusal.invalidValue(
                    "The address "
                            + target
                            + " does not belong to the network interface "
                            + eni.id());
        }
        if (address.pointsAt(eni.id(), target)) {
            return address.associationId();
        }
        if (address.link().isPresent() && !allowReassociation) {
            throw Refusal.bad(
                    "Resource.AlreadyAssociated",
                    "resource "
                            + address.allocationId()
                            + " is already associated with associate-id "
                            + address.associationId());
        }
        release(world, eni.id(), target);
        String id = world.newId("eipassoc-");
        world.addresses()
                .put(
                        address.allocationId(),
                        address.linked(new ElasticIp.Link(id, eni.id(), target)));
        return id;
    }

    /// DisassociateAddress.
    public static void disassociate(World world, String associationId) {
        ElasticIp address =
                world.addresses().values().stream()
                        .filter(one -> associationId.equals(one.associationId()))
                        .findFirst()
                        .orElseThrow(() ->
                                Refusal.bad(
                                        "InvalidAssociationID.NotFound",
                                        "The association ID '"
                                                + associationId
                                                + "' does not exist"));
        world.addresses().put(address.allocationId(), address.free());
    }

    /// AssignPrivateIpAddresses. An address of another interface of the subnet is moved, together with an
    /// elastic address that points at it, if `allowReassignment`; else nothing at all is assigned.
    public static void assign(
            World world, String interfaceId, List<String> wanted, boolean allowReassignment) {
        NetworkInterface eni = Lookup.networkInterface(world, interfaceId);
        Subnet subnet = Lookup.subnet(world, eni.subnetId());
        wanted.forEach(address -> checkInSubnet(subnet, address));
        List<String> refused = new ArrayList<>();
        for (String address : wanted) {
            Optional<NetworkInterface> holder = world.interfaceWith(subnet.vpcId(), address);
            boolean elsewhere = holder.filter(one -> !one.id().equals(interfaceId)).isPresent();
            boolean movable =
                    holder.filter(one -> !one.primaryAddress().equals(address)).isPresent();
            if (elsewhere && !(allowReassignment && movable)) {
                refused.add(address);
            }
        }
        if (!refused.isEmpty()) {
            throw Refusal.invalidValue(
                    "[" + String.join(", ", refused) + "] assigned, but move is not allowed.");
        }
        NetworkInterface grown = eni;
        for (String address : wanted) {
            grown = grown.with(address);
        }
        if (grown.addresses().size() > ADDRESSES_MAX) {
            throw Refusal.bad(
                    "PrivateIpAddressLimitExceeded",
                    "Number of private addresses will exceed limit.");
        }
        for (String address : wanted) {
            move(world, subnet.vpcId(), address, eni);
        }
        world.interfaces().put(grown.id(), grown);
    }

    /// UnassignPrivateIpAddresses. Refuses the primary address, and any that the interface does not have.
    public static void unassign(World world, String interfaceId, List<String> addresses) {
        NetworkInterface eni = Lookup.networkInterface(world, interfaceId);
        for (String address : addresses) {
            if (!eni.holds(address) || eni.primaryAddress().equals(address)) {
                throw Refusal.invalidValue(
                        "Some of ["
                                + String.join(", ", addresses)
                                + "] are not assigned to interface "
                                + interfaceId
                                + " as secondary addresses");
            }
        }
        NetworkInterface left = eni;
        for (String address : addresses) {
            left = left.without(address);
            release(world, interfaceId, address);
        }
        world.interfaces().put(interfaceId, left);
    }

    private static void move(World world, String vpcId, String address, NetworkInterface to) {
        NetworkInterface holder = world.interfaceWith(vpcId, address).orElse(to);
        if (holder.id().equals(to.id())) {
            return;
        }
        world.interfaces().put(holder.id(), holder.without(address));
        world.elasticIpAt(holder.id(), address)
                .ifPresent(eip -> {
                    var link = new ElasticIp.Link(eip.associationId(), to.id(), address);
                    world.addresses().put(eip.allocationId(), eip.linked(link));
                });
    }

    private static void release(World world, String interfaceId, String address) {
        world.elasticIpAt(interfaceId, address)
                .ifPresent(eip -> world.addresses().put(eip.allocationId(), eip.free()));
    }

    /// The first four addresses and the last one of a subnet belong to AWS.
    private static void checkInSubnet(Subnet subnet, String address) {
        int bits =
                Ipv4.parse(address)
                        .orElseThrow(() ->
                                Refusal.invalidValue(
                                        "invalid value for parameter address: " + address));
        if (!subnet.cidr().contains(bits)) {
            throw Refusal.invalidValue(
                    "Address " + address + " does not fall within the subnet's address range");
        }
        int offset = bits - subnet.cidr().network();
        int last = (int) ((1L << (32 - subnet.cidr().prefixLength())) - 1);
        if (offset < 4 || offset == last) {
            throw Refusal.invalidValue(
                    "Address " + address + " is in subnet's reserved address range");
        }
    }
}
