package org.pgwatchdog.bridge.conf;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.bridge.conf.WatchdogSettings.Vip;
import org.pgwatchdog.bridge.conf.WatchdogSettings.VipCommands;
import org.pgwatchdog.bridge.conf.WatchdogSettings.VipMethod;
import org.pgwatchdog.core.model.Durations;
import org.pgwatchdog.core.model.WatchdogConfig.Lease;

/// Builds the settings of the virtual IP and of its AWS methods, and checks that each method has its parameters.
final class VipSection {
    private static final String MORE = "vip_more_addresses";

    private final ConfigValues configValues;

    VipSection(ConfigValues configValues) {
        this.configValues = configValues;
    }

    Vip vip() {
        List<VipMethod> methods = VipMethods.of(configValues);
        Optional<String> delegateIp = configValues.optional("delegate_ip");
        for (VipMethod method : methods) {
            requireParameters(method);
        }
        if (delegateIp.filter(Validators::isIpv4).isPresent()
                && configValues.whole("vip_prefix_length") > 32) {
            configValues.problem("vip_prefix_length", "is too long for an IPv4 address", "1 to 32");
        }
        return new Vip(
                methods,
                delegateIp,
                configValues.text("vip_interface"),
                prefixLength(delegateIp),
                lease(),
                commandTimeout(configValues),
                configValues.time("vip_check_interval"),
                new VipCommands(
                        configValues.text("if_cmd_path"),
                        configValues.text("if_up_cmd"),
                        configValues.text("if_down_cmd"),
                        configValues.text("arping_path"),
                        configValues.text("arping_cmd"),
                        configValues.text("ping_path")),
                configValues.text("wd_escalation_command"),
                configValues.text("wd_de_escalation_command"),
                configValues.flag("clear_memqcache_on_escalation"),
                configValues.list("wd_monitoring_interfaces_list", ','),
                boundToProcess(methods),
                moreAddresses(methods));
    }

    private List<String> moreAddresses(List<VipMethod> methods) {
        List<String> more = configValues.list(MORE, ',');
        if (more.isEmpty()) {
            return more;
        }
        if (isMissing("delegate_ip")) {
            configValues.problem(MORE, "is set, but delegate_ip is not", "delegate_ip, too");
        } else if (methods.stream().anyMatch(VipMethod::isAws)) {
            configValues.problem(MORE, "does not work with the AWS methods", "''");
        } else if (configValues.flag("vip_bound_to_process")) {
            configValues.problem(MORE, "does not work with vip_bound_to_process", "''");
        } else if (more.contains(configValues.text("delegate_ip"))) {
            configValues.problem(MORE, "has the address of delegate_ip, too", "the others only");
        }
        return more;
    }

    /// The time limit of the commands. With `vip_method = 'command'` its default is a minute, because scripts that call
    /// `aws` take seconds for each call, more on a busy host, and natives have no limit. A script that is always ended
    /// early never raises the address.
    static Duration commandTimeout(ConfigValues configValues) {
        boolean commands = VipMethods.of(configValues).contains(VipMethod.COMMAND);
        return commands && !configValues.isWritten("vip_command_timeout")
                ? Duration.ofMinutes(1)
                : configValues.time("vip_command_timeout");
    }

    /// How long one attempt to raise or drop the address may take: with an AWS method never less than two of its longest
    /// calls.
    static Duration raisingTimeout(ConfigValues configValues) {
        Duration commands = commandTimeout(configValues);
        return VipMethods.of(configValues).stream().anyMatch(VipMethod::isAws)
                ? AwsSettings.raisingTimeout(commands, configValues.time("aws_api_timeout"))
                : commands;
    }

    private boolean boundToProcess(List<VipMethod> methods) {
        boolean bound = configValues.flag("vip_bound_to_process");
        if (bound && !methods.contains(VipMethod.ADDRESS)) {
            configValues.problem(
                    "vip_bound_to_process",
                    "is on, and vip_method is not 'address'",
                    "vip_method = 'address', or off");
        }
        if (bound && Validators.isIpv6(configValues.text("delegate_ip"))) {
            configValues.problem(
                    "vip_bound_to_process", "works with an IPv4 address only", "off for IPv6");
        }
        return bound;
    }

    /// The configured prefix length, otherwise that of a single address, so that the address brings no network of its
    /// own.
    private int prefixLength(Optional<String> delegateIp) {
        return !configValues.isWritten("vip_prefix_length")
                        && delegateIp.filter(Validators::isIpv6).isPresent()
                ? 128
                : configValues.whole("vip_prefix_length");
    }

    AwsSettings aws() {
        return new AwsSettings(
                configValues.text("aws_region"),
                configValues.optional("aws_endpoint_url_ec2").flatMap(Validators::url),
                configValues.optional("aws_endpoint_url_route53").flatMap(Validators::url),
                configValues.optional("aws_endpoint_url_imds").flatMap(Validators::url),
                configValues.optional("aws_endpoint_url_sts").flatMap(Validators::url),
                configValues.text("aws_role_arn"),
                new AwsSettings.RouteTable(
                        configValues.list("aws_route_table_ids", ','),
                        configValues.text("aws_vpc_id"),
                        configValues.text("aws_route_table_tag"),
                        configValues.text("aws_network_interface_id"),
                        configValues.flag("aws_create_missing_route"),
                        configValues.flag("aws_delete_route_on_release"),
                        configValues.flag("aws_fix_source_dest_check")),
                new AwsSettings.Eip(
                        configValues.text("aws_eip_allocation_id"),
                        configValues.text("aws_eip_private_ip")),
                new AwsSettings.Route53(
                        configValues.text("aws_route53_zone_id"),
                        configValues.text("aws_route53_record"),
                        configValues.time("aws_route53_ttl"),
                        configValues.text("aws_route53_address"),
                        configValues.flag("aws_route53_delete_on_release"),
                        configValues.flag("aws_route53_compare_and_swap"),
                        configValues
                                .optional("aws_route53_resolver")
                                .flatMap(Validators::nameServer)),
                configValues.text("aws_availability_zone"),
                configValues.flag("aws_az_check"),
                configValues.flag("aws_interruption_check"),
                configValues.time("aws_api_timeout"),
                configValues.choice("aws_on_api_error", AwsSettings.OnApiError.class),
                new AwsSettings.Identity(
                        configValues.text("aws_profile"),
                        externalId("aws_role_external_id", "aws_role_arn"),
                        configValues.text("aws_route53_role_arn"),
                        externalId("aws_route53_role_external_id", "aws_route53_role_arn")));
    }

    /// The external id that a role's owner requires; it needs that role to have an effect.
    private String externalId(String key, String role) {
        String id = configValues.text(key);
        if (!id.isEmpty() && isMissing(role)) {
            configValues.warning(key, "has no effect without " + role, "'', or set " + role);
        }
        return id;
    }

    /// How long the leader may hold the address without new answers from the other nodes; zero if that is not limited.
    /// It must end before another node may lead: within the deadtime (safety rule S1).
    private Duration lease() {
        Duration deadtime = LifecheckSection.deadtime(configValues);
        Duration lease =
                configValues.text("vip_lease").isEmpty()
                        ? Lease.defaultLength(deadtime)
                        : configValues.time("vip_lease");
        if (configValues.isLegacy()) {
            judgeLegacyLease(lease, deadtime);
        } else if (!lease.isZero()) {
            try {
                var _ = new Lease(lease, deadtime);
            } catch (IllegalArgumentException unsafe) {
                configValues.problem(
                        "vip_lease",
                        "is unsafe: " + unsafe.getMessage(),
                        "from "
                                + ValueText.shown(Lease.LENGTH_MIN)
                                + " to less than "
                                + ValueText.shown(deadtime)
                                + ", or 0 for none");
            }
        }
        return lease;
    }

    /// Checks the lease for the protocol of 3.x. A node of 3.x needs no permission to take over, so the lease must
    /// leave a larger margin.
    private void judgeLegacyLease(Duration lease, Duration deadtime) {
        Duration max = Durations.part(deadtime, 4, 5);
        if (lease.compareTo(Lease.LENGTH_MIN) < 0 || lease.compareTo(max) > 0) {
            configValues.problem(
                    "vip_lease",
                    "is unsafe with watchdog_protocol = '3'",
                    "from "
                            + ValueText.shown(Lease.LENGTH_MIN)
                            + " to "
                            + ValueText.shown(max)
                            + ", four fifths of the time until a node counts as dead");
        }
    }

    private void requireParameters(VipMethod method) {
        switch (method) {
            case COMMAND -> {
                if (!configValues.text("delegate_ip").isEmpty()) {
                    require(method, "if_up_cmd", "a command");
                    require(method, "if_down_cmd", "a command");
                }
            }
            case ADDRESS -> {
                require(method, "delegate_ip", "an IPv4 or IPv6 address");
                require(method, "vip_interface", "a network device");
            }
            case AWS_SECONDARY_IP -> {
                require(method, "delegate_ip", "an IPv4 address");
                refuseIpv6(method);
            }
            case AWS_EIP -> require(method, "aws_eip_allocation_id", "eipalloc-…");
            case AWS_ROUTE53 -> {
                require(method, "aws_route53_zone_id", "Z…");
                require(method, "aws_route53_record", "a full DNS name");
            }
            case AWS_ROUTE_TABLE -> {
                require(method, "delegate_ip", "an address outside the VPC's own range");
                refuseIpv6(method);
                if (isMissing("aws_route_table_ids")
                        && isMissing("aws_vpc_id")
                        && isMissing("aws_route_table_tag")) {
                    configValues.problem(
                            "aws_route_table_ids",
                            "is not set, and vip_method has 'aws_route_table'",
                            "rtb-… ids, or aws_vpc_id for all tables of that VPC");
                }
                warnOfForgottenTables();
            }
        }
    }

    /// Warns of settings that have no effect if only a VPC is given, because its tables are then found by their route.
    private void warnOfForgottenTables() {
        if (!isMissing("aws_route_table_ids") || isMissing("aws_vpc_id")) {
            return;
        }
        if (configValues.flag("aws_create_missing_route")) {
            configValues.warning(
                    "aws_create_missing_route",
                    "has no effect with aws_vpc_id, which selects only tables that already have the route",
                    "off, or aws_route_table_ids");
        }
        if (configValues.flag("aws_delete_route_on_release")) {
            configValues.warning(
                    "aws_delete_route_on_release",
                    "deletes the routes by which aws_vpc_id selects its tables; a node that starts"
                            + " afterwards finds no table",
                    "off, or aws_route_table_ids");
        }
    }

    private void refuseIpv6(VipMethod method) {
        if (Validators.isIpv6(configValues.text("delegate_ip"))) {
            configValues.problem(
                    "delegate_ip",
                    "is an IPv6 address, which "
                            + VipMethods.names(List.of(method))
                            + " cannot lead",
                    "an IPv4 address");
        }
    }

    private void require(VipMethod method, String key, String valid) {
        if (isMissing(key)) {
            configValues.problem(
                    key,
                    "is not set, and vip_method has " + VipMethods.names(List.of(method)),
                    valid);
        }
    }

    private boolean isMissing(String key) {
        return configValues.text(key).isEmpty() && !configValues.isRejected(key);
    }
}
