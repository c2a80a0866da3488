package org.pgwatchdog.bridge.conf;

import java.time.Duration;
import java.util.List;

/// Defines, reads and checks the parameters of the AWS methods of the virtual IP.
record AwsSection(ConfigValues configValues) {
    static final String ALLOCATION_ID = "eipalloc-[0-9a-f]{8,17}";
    static final String DNS_NAME = "(?=.{1,254}$)([A-Za-z0-9_-]{1,63}\\.)+[A-Za-z0-9-]{1,63}\\.?";

    /// The parameters that only pgwatchdog has.
    static final List<OwnParameter> OWN =
            List.of(
                    Parameter.matching(
                                    "aws_region",
                                    "[a-z]{2,4}(-[a-z]+)+-[0-9]{1,2}",
                                    "such as us-east-1")
                            .clusterWide(),
                    endpoint("aws_endpoint_url_ec2").clusterWide(),
                    endpoint("aws_endpoint_url_route53").clusterWide(),
                    endpoint("aws_endpoint_url_imds").perHost(),
                    endpoint("aws_endpoint_url_sts").clusterWide(),
                    endpoint("aws_endpoint_url_s3").clusterWide(),
                    Parameter.matching(
                                    "aws_profile", "[^\\[\\]\\s]{1,128}", "the name of a profile")
                            .perHost(),
                    Parameter.shaped(
                                    "aws_route_table_ids",
                                    Validators.listOf(',', id -> id.matches("rtb-[0-9a-f]{8,17}")),
                                    "rtb-… ids separated by commas")
                            .clusterWide(),
                    Parameter.matching("aws_vpc_id", "vpc-[0-9a-f]{8,17}", "vpc-…").clusterWide(),
                    Parameter.matching(
                                    "aws_route_table_tag",
                                    "[^=,]{1,128}=[^,]{0,256}",
                                    "a tag, key=value")
                            .clusterWide(),
                    Parameter.matching("aws_network_interface_id", "eni-[0-9a-f]{8,17}", "eni-…")
                            .perHost(),
                    Parameter.flag("aws_create_missing_route", false).clusterWide(),
                    Parameter.flag("aws_delete_route_on_release", false).clusterWide(),
                    Parameter.flag("aws_fix_source_dest_check", false).clusterWide(),
                    Parameter.matching("aws_eip_allocation_id", ALLOCATION_ID, "eipalloc-…")
                            .clusterWide(),
                    Parameter.shaped("aws_eip_private_ip", Validators::isIpv4, "an IPv4 address")
                            .perHost(),
                    Parameter.matching(
                                    "aws_availability_zone",
                                    "[a-z]{2,4}(-[a-z0-9]+)+-[0-9]{1,2}[a-z]|[a-z]{2,4}[0-9]-az[0-9]{1,2}",
                                    "a zone's name or id, such as us-east-1a or use1-az1")
                            .perHost(),
                    Parameter.flag("aws_az_check", false).clusterWide(),
                    Parameter.flag("aws_interruption_check", true).clusterWide(),
                    Parameter.limitedTime("aws_api_timeout", Duration.ofMillis(100), "5s")
                            .clusterWide(),
                    Parameter.choice("aws_on_api_error", "warn", "fail")
                            .appliedByReload()
                            .clusterWide(),
                    role("aws_role_arn").clusterWide(),
                    role("aws_route53_role_arn").clusterWide(),
                    externalId("aws_role_external_id").clusterWide(),
                    externalId("aws_route53_role_external_id").clusterWide(),
                    Parameter.matching(
                                    "aws_route53_zone_id",
                                    "Z[0-9A-Z]{5,31}",
                                    "the hosted zone's id, Z…")
                            .clusterWide(),
                    Parameter.matching("aws_route53_record", DNS_NAME, "a full DNS name")
                            .clusterWide(),
                    Parameter.time("aws_route53_ttl", Duration.ZERO, Duration.ofDays(7), "10s")
                            .clusterWide(),
                    Parameter.address("aws_route53_address").perHost(),
                    Parameter.flag("aws_route53_delete_on_release", false).clusterWide(),
                    Parameter.flag("aws_route53_compare_and_swap", false).clusterWide(),
                    Parameter.shaped(
                                    "aws_route53_resolver",
                                    text -> Validators.nameServer(text).isPresent(),
                                    "an IPv4 or [IPv6] address of a name server, with :port if not 53")
                            .perHost());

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
                        checkedExternalId("aws_role_external_id", "aws_role_arn"),
                        configValues.text("aws_route53_role_arn"),
                        checkedExternalId("aws_route53_role_external_id", "aws_route53_role_arn")));
    }

    /// The external id that a role's owner requires; it needs that role to have an effect.
    private String checkedExternalId(String key, String role) {
        String id = configValues.text(key);
        if (!id.isEmpty() && configValues.isMissing(role)) {
            configValues.warning(key, "has no effect without " + role, "'', or set " + role);
        }
        return id;
    }

    /// Checks that the route tables can be found; for `vip_method = 'aws_route_table'`.
    void judgeRouteTables() {
        if (configValues.isMissing("aws_route_table_ids")
                && configValues.isMissing("aws_vpc_id")
                && configValues.isMissing("aws_route_table_tag")) {
            configValues.problem(
                    "aws_route_table_ids",
                    "is not set, and vip_method has 'aws_route_table'",
                    "rtb-… ids, or aws_vpc_id for all tables of that VPC");
        }
        warnOfForgottenTables();
    }

    /// Warns of settings that have no effect if only a VPC is given, because its tables are then found by their route.
    private void warnOfForgottenTables() {
        if (!configValues.isMissing("aws_route_table_ids")
                || configValues.isMissing("aws_vpc_id")) {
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
                    "deletes the routes by which aws_vpc_id selects its tables; a node"
                            + " that starts afterwards finds no route table",
                    "off, or aws_route_table_ids");
        }
    }

    private static Parameter endpoint(String name) {
        return Parameter.shaped(
                name, text -> Validators.url(text).isPresent(), "an http or https URL");
    }

    private static Parameter role(String name) {
        return Parameter.matching(
                name,
                "arn:aws[a-z-]*:iam::[0-9]{12}:role/[\\x21-\\x7e]{1,512}",
                "arn:aws:iam::ACCOUNT:role/NAME");
    }

    private static Parameter externalId(String name) {
        return Parameter.matching(
                name, "[A-Za-z0-9_+=,.@:/-]{2,1224}", "2 to 1224 letters, digits and _+=,.@:/-");
    }
}
