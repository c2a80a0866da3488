package org.pgwatchdog.awsstandin.world;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// The simulated AWS: everything in one Region at one moment. Its parts are immutable values. Only the rules of this
/// package change the maps, and only before a [WorldStore] publishes the world. Until then it is not safe for use by
/// several threads; afterwards it does not change.
public final class World {
    private final String region;
    private final String account;
    private final SortedMap<String, Vpc> vpcs = new TreeMap<>();
    private final SortedMap<String, Subnet> subnets = new TreeMap<>();
    private final SortedMap<String, AvailabilityZone> availabilityZones = new TreeMap<>();
    private final SortedMap<String, Instance> instances = new TreeMap<>();
    private final SortedMap<String, NetworkInterface> interfaces = new TreeMap<>();
    private final SortedMap<String, RouteTable> routeTables = new TreeMap<>();
    private final SortedMap<String, ElasticIp> addresses = new TreeMap<>();
    private final SortedMap<String, HostedZone> hostedZones = new TreeMap<>();
    private final SortedMap<String, ZoneChange> changes = new TreeMap<>();
    private long lastNumber;

    /// An empty world.
    ///
    /// @param region for example `ap-northeast-1`
    /// @param account twelve digits
    public World(String region, String account) {
        this.region = region;
        this.account = account;
    }

    /// A copy that can be changed without affecting this world.
    public World copy() {
        World copy = new World(region, account);
        copy.vpcs.putAll(vpcs);
        copy.subnets.putAll(subnets);
        copy.availabilityZones.putAll(availabilityZones);
        copy.instances.putAll(instances);
        copy.interfaces.putAll(interfaces);
        copy.routeTables.putAll(routeTables);
        copy.addresses.putAll(addresses);
        copy.hostedZones.putAll(hostedZones);
        copy.changes.putAll(changes);
        copy.lastNumber = lastNumber;
        return copy;
    }

    /// A new id: the prefix and 17 hexadecimal digits. The same calls give the same ids.
    public String newId(String prefix) {
        lastNumber++;
        return prefix + String.format(Locale.ROOT, "%017x", 0xa00000000000L + lastNumber);
    }

    public String region() {
        return region;
    }

    public String account() {
        return account;
    }

    public SortedMap<String, Vpc> vpcs() {
        return vpcs;
    }

    public SortedMap<String, Subnet> subnets() {
        return subnets;
    }

    /// By name.
    public SortedMap<String, AvailabilityZone> availabilityZones() {
        return availabilityZones;
    }

    public SortedMap<String, Instance> instances() {
        return instances;
    }

    public SortedMap<String, NetworkInterface> interfaces() {
        return interfaces;
    }

    public SortedMap<String, RouteTable> routeTables() {
        return routeTables;
    }

    /// By allocation id.
    public SortedMap<String, ElasticIp> addresses() {
        return addresses;
    }

    public SortedMap<String, HostedZone> hostedZones() {
        return hostedZones;
    }

    public SortedMap<String, ZoneChange> changes() {
        return changes;
    }

    /// The VPC of an interface.
    public Optional<Vpc> vpcOf(NetworkInterface eni) {
        return Optional.ofNullable(subnets.get(eni.subnetId()))
                .flatMap(subnet -> Optional.ofNullable(vpcs.get(subnet.vpcId())));
    }

    /// The interface of that VPC that has the private address.
    public Optional<NetworkInterface> interfaceWith(String vpcId, String address) {
        return interfaces.values().stream()
                .filter(eni -> eni.holds(address))
                .filter(eni -> vpcOf(eni).filter(vpc -> vpc.id().equals(vpcId)).isPresent())
                .findFirst();
    }

    /// The interfaces of an instance, by device index.
    public List<NetworkInterface> interfacesOf(String instanceId) {
        return interfaces.values().stream()
                .filter(eni -> eni.instanceId().equals(instanceId))
                .sorted(
                        Comparator.comparing(eni ->
                                eni.attachment()
                                        .map(NetworkInterface.Attachment::deviceIndex)
                                        .orElse(0)))
                .toList();
    }

    /// The instance that an interface is attached to; empty if it is detached or gone.
    public String instanceBehind(String interfaceId) {
        NetworkInterface eni = interfaces.get(interfaceId);
        return eni == null ? "" : eni.instanceId();
    }

    /// Whether the interface is attached to an instance that runs.
    boolean isAlive(String interfaceId) {
        Instance instance = instances.get(instanceBehind(interfaceId));
        return instance != null && instance.isRunning();
    }

    /// The elastic addresses that point at an interface.
    public List<ElasticIp> elasticIpsOf(String interfaceId) {
        return addresses.values().stream()
                .filter(one ->
                        one.link()
                                .filter(link -> link.interfaceId().equals(interfaceId))
                                .isPresent())
                .toList();
    }

    /// The elastic address that points at one private address of an interface.
    public Optional<ElasticIp> elasticIpAt(String interfaceId, String address) {
        return addresses.values().stream()
                .filter(one -> one.pointsAt(interfaceId, address))
                .findFirst();
    }

    /// The name of a private address.
    public String dnsName(String address) {
        return "ip-" + address.replace('.', '-') + "." + region + ".compute.internal";
    }

    /// The id of a subnet's availability zone; empty if that is unknown.
    public String zoneIdOf(Subnet subnet) {
        AvailabilityZone zone = availabilityZones.get(subnet.zone());
        return zone == null ? "" : zone.id();
    }

    /// The route table that the subnet uses: its own, else the main one of its VPC.
    public Optional<RouteTable> tableOf(Subnet subnet) {
        Optional<RouteTable> own =
                routeTables.values().stream().filter(one -> one.serves(subnet.id())).findFirst();
        return own.or(() ->
                routeTables.values().stream()
                        .filter(one -> one.vpcId().equals(subnet.vpcId()) && one.main())
                        .findFirst());
    }
}
