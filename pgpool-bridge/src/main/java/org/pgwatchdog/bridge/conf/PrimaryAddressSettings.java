package org.pgwatchdog.bridge.conf;

import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.pgwatchdog.bridge.conf.WatchdogSettings.Vip;
import org.pgwatchdog.bridge.conf.WatchdogSettings.VipMethod;

/// Defines, reads and checks `primary_ip`, the address that is on the host of the writable primary. It is assigned by the
/// same methods as the virtual IP, so its settings are those of the virtual IP with another address.
final class PrimaryAddressSettings {
    private static final String NAME = "primary_ip";
    private static final String PLACEHOLDER = "$_IP_$";
    private static final String EIP = "aws_primary_eip_allocation_id";
    private static final String EIP_PRIVATE_IP = "aws_primary_eip_private_ip";
    private static final String RECORD = "aws_primary_route53_record";
    private static final String RECORD_ADDRESS = "aws_primary_route53_address";

    /// The parameters of which each one gives the cluster a primary address, in the order in which they name it.
    private static final List<String> NAMES = List.of(NAME, RECORD, EIP);

    static final List<OwnParameter> OWN =
            List.of(
                    Parameter.address(NAME).clusterWide(),
                    Parameter.matching(EIP, AwsSection.ALLOCATION_ID, "eipalloc-…").clusterWide(),
                    Parameter.shaped(EIP_PRIVATE_IP, Validators::isIpv4, "an IPv4 address")
                            .perHost(),
                    Parameter.matching(RECORD, AwsSection.DNS_NAME, "a full DNS name")
                            .clusterWide(),
                    Parameter.address(RECORD_ADDRESS).perHost());

    private PrimaryAddressSettings() {}

    static Optional<String> address(ConfigValues values) {
        return values.optional(NAME);
    }

    /// How messages name the primary address; empty if the cluster has none.
    static Optional<String> name(ConfigValues values) {
        return key(values).map(values::text);
    }

    private static Optional<String> key(ConfigValues values) {
        return NAMES.stream().filter(key -> values.optional(key).isPresent()).findFirst();
    }

    /// The settings of the virtual IP, with the primary address in its place and without the escalation commands.
    static Vip vip(ConfigValues values, Vip vip) {
        Optional<String> address = address(values);
        boolean ipv6 = address.filter(Validators::isIpv6).isPresent();
        boolean otherFamily =
                vip.delegateIp().filter(other -> Validators.isIpv6(other) != ipv6).isPresent();
        int single = ipv6 ? 128 : 32;
        return new Vip(
                vip.methods(),
                address,
                vip.interfaceName(),
                otherFamily || !values.isWritten("vip_prefix_length") ? single : vip.prefixLength(),
                vip.lease(),
                vip.commandTimeout(),
                vip.checkInterval(),
                vip.commands(),
                "",
                "",
                false,
                List.of(),
                vip.boundToProcess(),
                List.of());
    }

    /// The settings of the AWS methods, with the Elastic IP and the record of the primary address.
    static AwsSettings aws(ConfigValues values, AwsSettings aws) {
        AwsSettings.Route53 dns = aws.route53();
        return new AwsSettings(
                aws.region(),
                aws.ec2Endpoint(),
                aws.route53Endpoint(),
                aws.imdsEndpoint(),
                aws.stsEndpoint(),
                aws.roleArn(),
                aws.routeTable(),
                new AwsSettings.Eip(values.text(EIP), values.text(EIP_PRIVATE_IP)),
                new AwsSettings.Route53(
                        dns.zoneId(),
                        values.text(RECORD),
                        dns.ttl(),
                        values.text(RECORD_ADDRESS),
                        dns.deleteOnRelease(),
                        dns.compareAndSwap(),
                        dns.resolver()),
                aws.availabilityZone(),
                aws.azCheck(),
                aws.interruptionCheck(),
                aws.apiTimeout(),
                aws.onApiError(),
                aws.identity());
    }

    /// Checks whether the other settings let the address work.
    static void judge(ConfigValues values, BridgeSettings bridge, Vip vip) {
        key(values)
                .ifPresent(key -> {
                    judgeCluster(values, bridge, vip, key);
                    address(values)
                            .ifPresent(address -> judgeAddress(values, bridge, vip, address));
                    vip.methods().forEach(method -> judgeMethod(values, method));
                    requireMethod(values, vip, EIP, VipMethod.AWS_EIP);
                    requireMethod(values, vip, RECORD, VipMethod.AWS_ROUTE53);
                });
    }

    private static void judgeCluster(
            ConfigValues values, BridgeSettings bridge, Vip vip, String key) {
        if (!values.flag(ReplicationSettings.MANAGE)) {
            values.problem(key, "requires manage_replication", "'', or manage_replication = on");
        } else if (!bridge.primaryFencing()) {
            values.problem(
                    key,
                    "requires primary_fencing, because only a fenced primary may have the address",
                    "'', or primary_fencing = on");
        } else if (vip.lease().isZero()) {
            values.problem(
                    key,
                    "does not work with vip_lease = 0, because the address could then be on two hosts",
                    "'', or a lease");
        }
        if (values.flag("local_pgpool") && values.whole("wd_priority") == 0) {
            values.problem(
                    "wd_priority",
                    "is 0, and with a primary address that is the priority of a node whose Pgpool-II is down",
                    "1 or more");
        }
    }

    private static void judgeAddress(
            ConfigValues values, BridgeSettings bridge, Vip vip, String text) {
        InetAddress address = InetAddress.ofLiteral(text);
        String valid = "an unused address";
        if (address.isAnyLocalAddress() || address.isMulticastAddress()) {
            values.problem(NAME, "cannot be assigned to a host", valid);
        }
        if (contains(
                Stream.concat(vip.delegateIp().stream(), vip.moreAddresses().stream()), address)) {
            values.problem(NAME, "is also an address of the virtual IP", valid);
        }
        Stream<String> hosts =
                Stream.concat(
                        bridge.backends().stream().map(BridgeSettings.Backend::host),
                        values.keys("hostname").stream().map(values::text));
        if (contains(hosts, address)) {
            values.problem(NAME, "is the address of a host of the cluster", valid);
        }
        if (Validators.isIpv4(text) && vip.delegateIp().isEmpty() && vip.prefixLength() > 32) {
            values.problem("vip_prefix_length", "is too long for an IPv4 address", "1 to 32");
        }
    }

    private static boolean contains(Stream<String> hosts, InetAddress address) {
        return hosts.filter(Validators::isAddress)
                .map(InetAddress::ofLiteral)
                .anyMatch(address::equals);
    }

    private static void judgeMethod(ConfigValues values, VipMethod method) {
        switch (method) {
            case COMMAND -> {
                require(values, method, NAME, "an IPv4 or IPv6 address");
                requirePlaceholder(values, "if_up_cmd");
                requirePlaceholder(values, "if_down_cmd");
            }
            case ADDRESS -> {
                require(values, method, NAME, "an IPv4 or IPv6 address");
                if (values.flag("vip_bound_to_process")) {
                    VipSection.refuseIpv6(values, NAME, "vip_bound_to_process");
                }
            }
            case AWS_ROUTE_TABLE, AWS_SECONDARY_IP -> {
                require(values, method, NAME, "an IPv4 address");
                VipSection.refuseIpv6(values, NAME, VipMethods.quoted(method));
            }
            case AWS_EIP -> {
                require(values, method, EIP, "eipalloc-…");
                refuseSame(values, EIP, "aws_eip_allocation_id", "a second Elastic IP");
                String valid =
                        "another private address of this node's interface, because a private address can have only one Elastic IP";
                require(values, method, EIP_PRIVATE_IP, valid);
                require(
                        values,
                        method,
                        "aws_eip_private_ip",
                        "the private address for the Elastic IP of the virtual IP");
                refuseSame(values, EIP_PRIVATE_IP, "aws_eip_private_ip", valid);
            }
            case AWS_ROUTE53 -> {
                require(values, method, RECORD, "a full DNS name");
                refuseSame(values, RECORD, "aws_route53_record", "a second name in the same zone");
                if (!values.isMissing("aws_route53_address")) {
                    require(
                            values,
                            method,
                            RECORD_ADDRESS,
                            "an address, because aws_route53_address is set");
                }
            }
        }
    }

    private static void require(ConfigValues values, VipMethod method, String key, String valid) {
        if (values.isMissing(key)) {
            values.problem(
                    key,
                    "is not set, but the cluster has a primary address and vip_method has "
                            + VipMethods.quoted(method),
                    valid);
        }
    }

    private static void requireMethod(ConfigValues values, Vip vip, String key, VipMethod method) {
        if (values.optional(key).isPresent() && !vip.methods().contains(method)) {
            values.problem(
                    key, "is set, but vip_method does not have " + VipMethods.quoted(method), "''");
        }
    }

    private static void requirePlaceholder(ConfigValues values, String command) {
        if (!values.text(command).contains(PLACEHOLDER)) {
            values.problem(
                    command,
                    "does not contain " + PLACEHOLDER + ", so it cannot be used for primary_ip",
                    "a command that takes the address from " + PLACEHOLDER);
        }
    }

    /// DNS names are compared without regard to case and to a final dot.
    private static void refuseSame(ConfigValues values, String key, String other, String valid) {
        String own = values.text(key).replaceFirst("\\.$", "");
        if (!own.isEmpty() && own.equalsIgnoreCase(values.text(other).replaceFirst("\\.$", ""))) {
            values.problem(key, "is the same as " + other, valid);
        }
    }
}
