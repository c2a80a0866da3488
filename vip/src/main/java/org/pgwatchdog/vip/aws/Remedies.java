package org.pgwatchdog.vip.aws;

import org.pgwatchdog.vip.aws.api.ApiFault;

/// What to do about failed calls. Pure.
final class Remedies {
    private Remedies() {}

    static String of(ApiFault fault) {
        return switch (fault.kind()) {
            case NO_ROUTE ->
                    "create the route in this table once, or set aws_create_missing_route = on";
            case ROUTE_EXISTS, CONFLICT ->
                    fault.message().contains("not permitted in zone")
                            ? "correct the record's name or the zone's id"
                            : isOtherSet(fault.message())
                                    ? "delete the other record sets of that name, or choose another name"
                                    : "another client is changing it at the same time: find out which";
            case NOT_FOUND -> "check the id in the configuration, and the region";
            case TAKEN ->
                    fault.call().equals("AssociateAddress")
                            ? "if a NAT gateway or load balancer has this Elastic IP, it"
                                    + " cannot be moved: disassociate it there, or choose another"
                            : "find out which resource has it, and whether another cluster"
                                    + " uses the same address";
            case THROTTLED ->
                    "this account makes too many calls in this region: find out which"
                            + " client makes them, or ask AWS for a higher limit";
            case BUSY -> "AWS reports an internal error: see the AWS health dashboard";
            case DENIED ->
                    fault.call().equals("AssumeRole")
                            ? "allow sts:AssumeRole in the IAM policy of this node's role,"
                                    + " and name that role in the trust policy of the role to be"
                                    + " assumed"
                            : "allow "
                                    + action(fault.call())
                                    + " in the IAM policy of this node's role";
            case CREDENTIALS ->
                    "check the instance profile or the keys, and this host's clock; temporary"
                            + " credentials may have expired";
            case NO_CREDENTIALS ->
                    "attach an instance profile, or provide keys in the environment or ~/.aws";
            case CLOCK ->
                    "set this host's clock if it differs from AWS's by minutes; if not, the temporary"
                            + " credentials have expired: check the instance profile";
            case UNREACHABLE ->
                    "check DNS, the route to the endpoint (NAT, VPC endpoint) and security groups";
            case TIMED_OUT ->
                    fault.call().startsWith("metadata")
                            ? "check that the instance metadata service is enabled, and in a container"
                                    + " that its hop limit is at least 2"
                            : "check the route to the endpoint (NAT, VPC endpoint, proxy),"
                                    + " or increase aws_api_timeout";
            case INVALID ->
                    fault.call().equals("DescribeAvailabilityZones")
                            ? "specify a zone of this region, such as us-east-1a or use1-az1"
                            : isEndpointOfTheSdk(fault.message())
                                    ? "remove aws_endpoint_url_…, or turn off the other"
                                            + " settings that select an endpoint: use_fips_endpoint,"
                                            + " use_dualstack_endpoint in ~/.aws,"
                                            + " AWS_USE_FIPS_ENDPOINT, AWS_USE_DUALSTACK_ENDPOINT"
                                    : "check the configuration";
            case DRY_RUN_PASSED -> "";
            case WITHHELD -> "no action is needed: the new leader makes the change";
        };
    }

    /// Whether there is a CNAME with the same name, or record sets with a routing policy.
    private static boolean isOtherSet(String message) {
        return message.contains("conflicting RRSet") || message.contains("other RRSets exist");
    }

    /// Whether an endpoint is given, and the SDK is also told to find one of a certain kind.
    private static boolean isEndpointOfTheSdk(String message) {
        return message.contains("custom endpoint");
    }

    private static String action(String call) {
        return switch (call) {
            case "ListResourceRecordSets",
                    "ChangeResourceRecordSets",
                    "GetChange",
                    "GetHostedZone" ->
                    "route53:" + call;
            case "AssumeRole", "GetCallerIdentity", "DecodeAuthorizationMessage" -> "sts:" + call;
            default -> "ec2:" + call;
        };
    }
}
