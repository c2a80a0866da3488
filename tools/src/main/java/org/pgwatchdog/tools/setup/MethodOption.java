package org.pgwatchdog.tools.setup;

import io.netty.util.NetUtil;
import java.util.Locale;
import java.util.Optional;
import org.pgwatchdog.bridge.conf.WatchdogSettings;

/// An option of `setup` that sets `vip_method`, or a parameter of one method.
public enum MethodOption {
    VIP_METHOD(
            "vip_method",
            "",
            "aws_route_table, aws_secondary_ip, aws_eip, aws_route53, address or command"),
    ROUTE_TABLES(
            "aws_route_table_ids",
            "aws_route_table",
            "IDs that begin with rtb-, separated by commas"),
    EIP("aws_eip_allocation_id", "aws_eip", "an ID that begins with eipalloc-"),
    EIP_PRIVATE_IP("aws_eip_private_ip", "aws_eip", "an IPv4 address"),
    PRIMARY_EIP("aws_primary_eip_allocation_id", "aws_eip", "an ID that begins with eipalloc-"),
    PRIMARY_EIP_PRIVATE_IP("aws_primary_eip_private_ip", "aws_eip", "an IPv4 address"),
    HOSTED_ZONE("aws_route53_zone_id", "aws_route53", "an ID that begins with Z"),
    DNS_NAME("aws_route53_record", "aws_route53", "a full DNS name"),
    PRIMARY_DNS_NAME("aws_primary_route53_record", "aws_route53", "a full DNS name");

    private final String parameter;
    private final String method;
    private final String expected;

    MethodOption(String parameter, String method, String expected) {
        this.parameter = parameter;
        this.method = method;
        this.expected = expected;
    }

    /// The name on the command line.
    String flag() {
        return "--" + name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    String parameter() {
        return parameter;
    }

    /// The method that uses the parameter; empty for [#VIP_METHOD].
    String method() {
        return method;
    }

    /// Whether its method cannot work without the parameter.
    boolean isRequired() {
        return this == EIP || this == HOSTED_ZONE || this == DNS_NAME;
    }

    boolean isPrimaryAddress() {
        return this == PRIMARY_EIP || this == PRIMARY_DNS_NAME;
    }

    /// The value in the spelling in which the nodes compare it; empty if it is invalid.
    Optional<String> normalize(String text) {
        return this == EIP_PRIVATE_IP || this == PRIMARY_EIP_PRIVATE_IP
                ? Optional.of(text).filter(NetUtil::isValidIpV4Address)
                : WatchdogSettings.clusterWideValue(parameter, text)
                        .filter(value -> !value.isEmpty());
    }

    String parse(String text) throws SetupRefusal {
        return normalize(text.strip())
                .orElseThrow(() ->
                        new SetupRefusal(flag() + " must be " + expected + ", not '" + text + "'"));
    }
}
