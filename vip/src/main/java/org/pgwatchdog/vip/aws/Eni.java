package org.pgwatchdog.vip.aws;

import java.util.List;
import java.util.Optional;
import org.pgwatchdog.vip.aws.AwsProblem.Code;
import org.pgwatchdog.vip.aws.api.ApiResult;
import org.pgwatchdog.vip.aws.api.NetworkInterface;
import org.pgwatchdog.vip.aws.api.Unit;

/// A network interface at AWS: its calls, and its source/destination check, which drops the packets of a routed virtual IP.
public record Eni(String id) {
    public ApiResult<NetworkInterface> look(AwsCalls aws) {
        return aws.ec2(
                "DescribeNetworkInterfaces", (ec2, terms) -> ec2.networkInterface(id, terms));
    }

    /// The interface that has a private address; empty if none has.
    static ApiResult<Optional<NetworkInterface>> holding(AwsCalls aws, String vpc, String address) {
        ApiResult<List<NetworkInterface>> all =
                aws.ec2(
                        "DescribeNetworkInterfaces",
                        (ec2, terms) -> ec2.interfacesWith(vpc, address, terms));
        return all.map(found -> found.stream().findFirst());
    }

    /// Takes a secondary address from whoever has it.
    ApiResult<Unit> assign(AwsCalls aws, String address) {
        return aws.ec2(
                "AssignPrivateIpAddresses",
                (ec2, terms) -> ec2.assignPrivateAddress(id, address, terms));
    }

    ApiResult<Unit> unassign(AwsCalls aws, String address) {
        return aws.ec2(
                "UnassignPrivateIpAddresses",
                (ec2, terms) -> ec2.unassignPrivateAddress(id, address, terms));
    }

    public ApiResult<Unit> switchCheckOff(AwsCalls aws) {
        return aws.ec2(
                "ModifyNetworkInterfaceAttribute",
                (ec2, terms) -> ec2.setSourceDestCheck(id, false, terms));
    }

    /// The problem of the check on the interface to which the routes lead.
    public AwsProblem dropsPackets() {
        return check("packets to the VIP", ", or aws_fix_source_dest_check = on");
    }

    /// The problem of the check on another interface, through which answers leave: AWS checks their source, too.
    public AwsProblem dropsAnswers(String otherRemedy) {
        return check(
                "replies from the VIP, which leave this host by its default route", otherRemedy);
    }

    private AwsProblem check(String dropped, String otherRemedy) {
        return new AwsProblem(
                Code.SOURCE_DEST_CHECK,
                "the source/destination check of " + id + " drops " + dropped,
                "aws ec2 modify-network-interface-attribute --network-interface-id "
                        + id
                        + " --no-source-dest-check"
                        + otherRemedy);
    }
}
