package org.pgwatchdog.vip.aws;

import java.util.List;

/// The location of this node's instance in AWS. The location does not change while the instance runs, so it is
/// determined only once. A string is empty if its value could not be determined or is not needed.
///
/// @param region such as `us-east-1`
/// @param zone availability zone by name
/// @param instanceId `i-…`
/// @param mac of the network interface, as IMDS writes it
/// @param interfaceId `eni-…`, the target of routes and associations
/// @param vpcId its VPC
/// @param vpcCidrs all IPv4 ranges of the VPC
/// @param subnetCidr the subnet's range
/// @param privateIp the interface's primary address
/// @param regionOrigin the setting or service that named the region
public record Place(
        String region,
        String zone,
        String instanceId,
        String mac,
        String interfaceId,
        String vpcId,
        List<String> vpcCidrs,
        String subnetCidr,
        String privateIp,
        String regionOrigin) {
    public Place {
        vpcCidrs = List.copyOf(vpcCidrs);
    }

    /// A place whose region has no known origin.
    public Place(
            String region,
            String zone,
            String instanceId,
            String mac,
            String interfaceId,
            String vpcId,
            List<String> vpcCidrs,
            String subnetCidr,
            String privateIp) {
        this(
                region,
                zone,
                instanceId,
                mac,
                interfaceId,
                vpcId,
                vpcCidrs,
                subnetCidr,
                privateIp,
                "");
    }
}
