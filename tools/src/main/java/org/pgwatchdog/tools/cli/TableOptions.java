package org.pgwatchdog.tools.cli;

import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.bridge.conf.AwsSettings;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.daemon.wiring.AwsWiring;
import org.pgwatchdog.vip.aws.RouteTableSettings;
import org.pgwatchdog.vip.aws.api.TableQuery;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Option;

/// The options for the route tables and the route in them.
final class TableOptions {
    private static final String HOST_MASK = "/32";

    @ArgGroup private @Nullable Which which;

    @Option(
            names = "--vip",
            paramLabel = "IP",
            description =
                    "The virtual IP; the route's destination is IP/32. Default: delegate_ip from"
                            + " -f FILE.")
    private @Nullable String vip;

    /// The alternative ways to name route tables.
    static final class Which {
        @Option(
                names = "--tables",
                paramLabel = "RTB",
                split = ",",
                description = "IDs of the route tables, separated by commas.")
        private @Nullable List<String> tables;

        @Option(
                names = "--vpc",
                paramLabel = "VPC",
                description = "All route tables of this VPC that have a route to the virtual IP.")
        private @Nullable String vpc;

        @Option(
                names = "--tag",
                paramLabel = "KEY=VALUE",
                description = "All route tables with this tag.")
        private @Nullable String tag;

        private RouteTableSettings settings(boolean create) throws BadConfiguration {
            List<String> ids = tables == null ? List.of() : tables;
            for (String id : ids) {
                ArgumentFormats.TABLE.check("--tables", id);
            }
            return new RouteTableSettings(
                    ids,
                    vpc == null ? "" : ArgumentFormats.VPC.check("--vpc", vpc),
                    TableQuery.ByTag.parse(
                            tag == null ? "" : ArgumentFormats.TAG.check("--tag", tag)),
                    create,
                    true,
                    false);
        }
    }

    /// The named tables, or else the configured ones.
    ///
    /// @param create whether a missing route may be created, whatever the configuration says
    RouteTableSettings tables(AwsOptions options, boolean create) throws BadConfiguration {
        if (which != null) {
            return which.settings(
                    create
                            || options.configured()
                                    .filter(of -> of.routeTable().createMissingRoute())
                                    .isPresent());
        }
        AwsSettings.RouteTable of =
                options.configured()
                        .map(AwsSettings::routeTable)
                        .filter(any ->
                                !any.tableIds().isEmpty()
                                        || !any.vpcId().isEmpty()
                                        || !any.tag().isEmpty())
                        .orElseThrow(() -> ArgumentFormats.missing("--tables, --vpc or --tag"));
        RouteTableSettings configured = AwsWiring.routeTable(of);
        return new RouteTableSettings(
                configured.tableIds(),
                configured.vpcId(),
                configured.tag(),
                configured.createMissing() || create,
                true,
                false);
    }

    InetAddress vip(AwsOptions options) throws BadConfiguration {
        Optional<String> configured =
                options.settings().map(WatchdogSettings::vip).flatMap(of -> of.delegateIp());
        if (vip == null) {
            return ArgumentFormats.IPV4.address(
                    "delegate_ip", configured.orElseThrow(() -> ArgumentFormats.missing("--vip")));
        }
        return ArgumentFormats.IPV4.address(
                "--vip",
                vip.endsWith(HOST_MASK)
                        ? vip.substring(0, vip.length() - HOST_MASK.length())
                        : vip);
    }
}
