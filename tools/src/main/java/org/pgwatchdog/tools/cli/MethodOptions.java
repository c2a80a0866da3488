package org.pgwatchdog.tools.cli;

import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.tools.setup.MethodOption;
import org.pgwatchdog.tools.setup.MethodRequest;
import org.pgwatchdog.tools.setup.SetupRefusal;
import picocli.CommandLine.Option;

/// The options of `setup` that choose how the addresses are moved.
final class MethodOptions {
    @Option(
            names = "--vip-method",
            paramLabel = "METHOD",
            description =
                    "How both addresses are moved: aws_route_table, aws_secondary_ip, aws_eip or aws_route53 on AWS (docs/aws/aws.md), and otherwise address or command. Separate several methods by commas.")
    private @Nullable String vipMethod;

    @Option(
            names = "--route-tables",
            paramLabel = "IDS",
            description =
                    "With aws_route_table: the route tables, separated by commas; default: those in use in this instance's VPC.")
    private @Nullable String routeTables;

    @Option(
            names = "--eip",
            paramLabel = "ID",
            description =
                    "With aws_eip: the allocation ID of the Elastic IP that leads to Pgpool-II.")
    private @Nullable String eip;

    @Option(
            names = "--eip-private-ip",
            paramLabel = "ADDRESS",
            description = "This host's private address for --eip; default: its first address.")
    private @Nullable String eipPrivateIp;

    @Option(
            names = "--primary-eip",
            paramLabel = "ID",
            description =
                    "With aws_eip: the allocation ID of a second Elastic IP, as the primary address. Requires --eip-private-ip and --primary-eip-private-ip.")
    private @Nullable String primaryEip;

    @Option(
            names = "--primary-eip-private-ip",
            paramLabel = "ADDRESS",
            description = "This host's private address for --primary-eip.")
    private @Nullable String primaryEipPrivateIp;

    @Option(
            names = "--hosted-zone",
            paramLabel = "ID",
            description = "With aws_route53: the ID of the hosted zone.")
    private @Nullable String hostedZone;

    @Option(
            names = "--dns-name",
            paramLabel = "NAME",
            description = "With aws_route53: the name that leads to Pgpool-II.")
    private @Nullable String dnsName;

    @Option(
            names = "--primary-dns-name",
            paramLabel = "NAME",
            description = "With aws_route53: a second name, as the primary address.")
    private @Nullable String primaryDnsName;

    @Option(
            names = "--edit-aws",
            description =
                    "With aws_route_table: also create missing routes, and turn off this instance's source/destination check. Existing routes are never changed.")
    private boolean editsAws;

    MethodRequest request() throws SetupRefusal {
        Map<MethodOption, String> given = new EnumMap<>(MethodOption.class);
        for (MethodOption option : MethodOption.values()) {
            Optional.ofNullable(valueOf(option)).ifPresent(value -> given.put(option, value));
        }
        return MethodRequest.parse(given, editsAws);
    }

    private @Nullable String valueOf(MethodOption option) {
        return switch (option) {
            case VIP_METHOD -> vipMethod;
            case ROUTE_TABLES -> routeTables;
            case EIP -> eip;
            case EIP_PRIVATE_IP -> eipPrivateIp;
            case PRIMARY_EIP -> primaryEip;
            case PRIMARY_EIP_PRIVATE_IP -> primaryEipPrivateIp;
            case HOSTED_ZONE -> hostedZone;
            case DNS_NAME -> dnsName;
            case PRIMARY_DNS_NAME -> primaryDnsName;
        };
    }
}
