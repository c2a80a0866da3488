package org.pgwatchdog.bridge.conf;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.core.model.Durations;

/// The settings of the virtual IP's AWS methods. Texts are empty if the value is to be discovered.
///
/// @param ec2Endpoint `aws_endpoint_url_ec2`
/// @param route53Endpoint `aws_endpoint_url_route53`
/// @param imdsEndpoint `aws_endpoint_url_imds`
/// @param stsEndpoint `aws_endpoint_url_sts`
/// @param roleArn `aws_role_arn`, for the route tables
/// @param interruptionCheck `aws_interruption_check`: hand over before AWS ends or reboots the host
/// @param apiTimeout `aws_api_timeout`, of one call
/// @param onApiError `aws_on_api_error`
/// @param identity the credentials and roles for the calls, in addition to `aws_role_arn`
public record AwsSettings(
        String region,
        Optional<URI> ec2Endpoint,
        Optional<URI> route53Endpoint,
        Optional<URI> imdsEndpoint,
        Optional<URI> stsEndpoint,
        String roleArn,
        RouteTable routeTable,
        Eip eip,
        Route53 route53,
        String availabilityZone,
        boolean azCheck,
        boolean interruptionCheck,
        Duration apiTimeout,
        OnApiError onApiError,
        Identity identity) {
    private static final int CALLS_WHILE_RAISING = 2;

    /// How long one attempt to raise the virtual IP may take with an AWS method.
    ///
    /// @param commandTimeout `vip_command_timeout`
    /// @param apiTimeout `aws_api_timeout`
    public static Duration raisingTimeout(Duration commandTimeout, Duration apiTimeout) {
        return Durations.longer(commandTimeout, apiTimeout.multipliedBy(CALLS_WHILE_RAISING));
    }

    /// The route-table method.
    ///
    /// @param tableIds `aws_route_table_ids`
    /// @param vpcId `aws_vpc_id`: all tables of this VPC instead
    /// @param tag `aws_route_table_tag`, `key=value`: all tables with this tag instead; may be empty
    /// @param networkInterfaceId `aws_network_interface_id`
    public record RouteTable(
            List<String> tableIds,
            String vpcId,
            String tag,
            String networkInterfaceId,
            boolean createMissingRoute,
            boolean deleteRouteOnRelease,
            boolean fixSourceDestCheck) {
        public RouteTable {
            tableIds = List.copyOf(tableIds);
        }
    }

    /// The credentials and roles for the calls, in addition to `aws_role_arn`.
    ///
    /// @param profile `aws_profile`
    /// @param roleExternalId `aws_role_external_id`, for `aws_role_arn`
    /// @param route53RoleArn `aws_route53_role_arn`, for the DNS record
    /// @param route53RoleExternalId `aws_route53_role_external_id`
    public record Identity(
            String profile,
            String roleExternalId,
            String route53RoleArn,
            String route53RoleExternalId) {
        /// The node's own credentials, from the usual places.
        public static final Identity OWN = new Identity("", "", "", "");
    }

    /// What to do when AWS does not answer a check.
    public enum OnApiError {
        WARN,
        FAIL
    }

    /// The Elastic-IP method.
    public record Eip(String allocationId, String privateIp) {}

    /// The Route 53 method.
    ///
    /// @param record the record's full name
    /// @param address the address for the record; empty = this node's private address
    /// @param compareAndSwap `aws_route53_compare_and_swap`
    /// @param resolver `aws_route53_resolver`, a name server that is checked in addition to the host's resolver
    public record Route53(
            String zoneId,
            String record,
            Duration ttl,
            String address,
            boolean deleteOnRelease,
            boolean compareAndSwap,
            Optional<Endpoint> resolver) {}

    /// Only for programs written against an earlier release: the node's own identity.
    public AwsSettings(
            String region,
            Optional<URI> ec2Endpoint,
            Optional<URI> route53Endpoint,
            Optional<URI> imdsEndpoint,
            Optional<URI> stsEndpoint,
            String roleArn,
            RouteTable routeTable,
            Eip eip,
            Route53 route53,
            String availabilityZone,
            boolean azCheck,
            boolean interruptionCheck,
            Duration apiTimeout,
            OnApiError onApiError) {
        this(
                region,
                ec2Endpoint,
                route53Endpoint,
                imdsEndpoint,
                stsEndpoint,
                roleArn,
                routeTable,
                eip,
                route53,
                availabilityZone,
                azCheck,
                interruptionCheck,
                apiTimeout,
                onApiError,
                Identity.OWN);
    }

    /// Only for programs written against an earlier release: no check for an interruption of the host.
    public AwsSettings(
            String region,
            Optional<URI> ec2Endpoint,
            Optional<URI> route53Endpoint,
            Optional<URI> imdsEndpoint,
            Optional<URI> stsEndpoint,
            String roleArn,
            RouteTable routeTable,
            Eip eip,
            Route53 route53,
            String availabilityZone,
            boolean azCheck,
            Duration apiTimeout,
            OnApiError onApiError) {
        this(
                region,
                ec2Endpoint,
                route53Endpoint,
                imdsEndpoint,
                stsEndpoint,
                roleArn,
                routeTable,
                eip,
                route53,
                availabilityZone,
                azCheck,
                false,
                apiTimeout,
                onApiError);
    }
}
