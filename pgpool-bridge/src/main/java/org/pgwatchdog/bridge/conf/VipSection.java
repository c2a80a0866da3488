package org.pgwatchdog.bridge.conf;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.bridge.conf.WatchdogSettings.Vip;
import org.pgwatchdog.bridge.conf.WatchdogSettings.VipCommands;
import org.pgwatchdog.bridge.conf.WatchdogSettings.VipMethod;
import org.pgwatchdog.core.model.Durations;
import org.pgwatchdog.core.model.WatchdogConfig.Lease;

/// Defines and reads the parameters of the virtual IP, and checks that each method has those it needs.
record VipSection(ConfigValues configValues) {
    private static final String MORE = "vip_more_addresses";

    /// The parameters of Pgpool-II.
    static final List<Parameter> NATIVE =
            List.of(
                    Parameter.address("delegate_ip"),
                    Parameter.text("if_cmd_path", "/sbin"),
                    Parameter.text(
                            "if_up_cmd",
                            "/usr/bin/sudo /sbin/ip addr add $_IP_$/24 dev eth0 label eth0:0"),
                    Parameter.text(
                            "if_down_cmd", "/usr/bin/sudo /sbin/ip addr del $_IP_$/24 dev eth0"),
                    Parameter.text("arping_path", "/usr/sbin"),
                    Parameter.text(
                            "arping_cmd", "/usr/bin/sudo /usr/sbin/arping -U $_IP_$ -w 1 -I eth0"),
                    Parameter.text("ping_path", "/bin"),
                    Parameter.flag("clear_memqcache_on_escalation", true).appliedByReload(),
                    Parameter.text("wd_escalation_command", "").appliedByReload(),
                    Parameter.text("wd_de_escalation_command", "").appliedByReload(),
                    Parameter.shaped(
                            "wd_monitoring_interfaces_list",
                            Validators.listOf(',', Validators::isDevice),
                            "network devices separated by commas, or 'any'"));

    /// The parameters that only pgwatchdog has.
    static final List<OwnParameter> OWN =
            List.of(
                    Parameter.of(
                                    "vip_method",
                                    new Kind.Text(
                                            text -> VipMethods.parse(text).isPresent(),
                                            "one or more, separated by commas, of "
                                                    + VipMethods.all()),
                                    "command")
                            .clusterWide(),
                    Parameter.shaped(
                                    MORE,
                                    VipSection::areAddresses,
                                    "IPv4 or IPv6 addresses, separated by commas, at most "
                                            + ConfLimits.MORE_ADDRESSES_MAX)
                            .clusterWide(),
                    Parameter.shaped("vip_interface", Validators::isDevice, "a network device")
                            .perHost(),
                    Parameter.of("vip_prefix_length", new Kind.Whole(1, 128, false), "32")
                            .perHost(),
                    Parameter.flag("vip_bound_to_process", false).perHost(),
                    Parameter.limitedTime("vip_lease", Duration.ZERO, "").clusterWide(),
                    Parameter.limitedTime("vip_command_timeout", Duration.ofMillis(100), "10s")
                            .appliedByReload()
                            .clusterWide(),
                    Parameter.limitedTime("vip_check_interval", Duration.ofMillis(100), "5s")
                            .appliedByReload()
                            .clusterWide());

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
        if (configValues.isMissing("delegate_ip")) {
            configValues.problem(MORE, "is set, but delegate_ip is not", "delegate_ip, too");
        } else if (methods.stream().anyMatch(VipMethod::isAws)) {
            configValues.problem(MORE, "does not work with the AWS methods", "''");
        } else if (configValues.flag("vip_bound_to_process")) {
            configValues.problem(MORE, "does not work with vip_bound_to_process", "''");
        } else if (more.contains(configValues.text("delegate_ip"))) {
            configValues.problem(
                    MORE,
                    "also contains the address of delegate_ip",
                    "only the additional addresses");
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
                            + ", four fifths of the time until a node is considered dead");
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
                refuseIpv6(configValues, "delegate_ip", VipMethods.quoted(method));
            }
            case AWS_EIP -> require(method, "aws_eip_allocation_id", "eipalloc-…");
            case AWS_ROUTE53 -> {
                require(method, "aws_route53_zone_id", "Z…");
                require(method, "aws_route53_record", "a full DNS name");
            }
            case AWS_ROUTE_TABLE -> {
                require(method, "delegate_ip", "an address outside the VPC's own range");
                refuseIpv6(configValues, "delegate_ip", VipMethods.quoted(method));
                new AwsSection(configValues).judgeRouteTables();
            }
        }
    }

    /// Refuses an IPv6 address in `key`, because `feature` needs an IPv4 address.
    static void refuseIpv6(ConfigValues values, String key, String feature) {
        if (Validators.isIpv6(values.text(key))) {
            values.problem(
                    key,
                    "is an IPv6 address, which " + feature + " does not support",
                    "an IPv4 address");
        }
    }

    private void require(VipMethod method, String key, String valid) {
        if (configValues.isMissing(key)) {
            configValues.problem(
                    key, "is not set, and vip_method has " + VipMethods.quoted(method), valid);
        }
    }

    private static boolean areAddresses(String text) {
        List<String> addresses = ValueText.list(text, ',');
        return addresses.size() <= ConfLimits.MORE_ADDRESSES_MAX
                && addresses.stream().allMatch(Validators::isAddress);
    }
}
