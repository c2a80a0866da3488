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

    static final List<Parameter> OWN =
            List.of(Parameter.shaped(NAME, Validators::isAddress, "an IPv4 or IPv6 address"));

    private PrimaryAddressSettings() {}

    static Optional<String> address(ConfigValues values) {
        return values.optional(NAME);
    }

    /// Checks whether the other settings let the address work.
    static void judge(ConfigValues values, BridgeSettings bridge, Vip vip) {
        String address = values.text(NAME);
        if (address.isEmpty()) {
            return;
        }
        if (!values.flag(ReplicationSettings.MANAGE)) {
            values.problem(NAME, "requires manage_replication", "'', or manage_replication = on");
        } else if (!bridge.primaryFencing()) {
            values.problem(
                    NAME,
                    "requires primary_fencing, because only a fenced primary may have the address",
                    "'', or primary_fencing = on");
        } else if (vip.lease().isZero()) {
            values.problem(
                    NAME,
                    "does not work with vip_lease = 0, because the address could then be on two hosts",
                    "'', or a lease");
        }
        judgeAddress(values, bridge, vip, address);
        vip.methods().forEach(method -> judgeMethod(values, method));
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
        if (method.isAws()) {
            values.problem(
                    NAME,
                    "does not work with vip_method " + VipMethods.names(List.of(method)),
                    "''");
        } else if (method == VipMethod.COMMAND) {
            for (String command : List.of("if_up_cmd", "if_down_cmd")) {
                if (!values.text(command).contains(PLACEHOLDER)) {
                    values.problem(
                            command,
                            "does not contain "
                                    + PLACEHOLDER
                                    + ", so it cannot be used for primary_ip",
                            "a command that takes the address from " + PLACEHOLDER);
                }
            }
        }
    }
}
