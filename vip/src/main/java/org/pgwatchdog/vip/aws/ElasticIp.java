package org.pgwatchdog.vip.aws;

import org.pgwatchdog.vip.aws.AwsProblem.Code;
import org.pgwatchdog.vip.aws.AwsVipSettings.ElasticIpSettings;
import org.pgwatchdog.vip.aws.api.ApiResult;
import org.pgwatchdog.vip.aws.api.ElasticAddress;
import org.pgwatchdog.vip.aws.api.Unit;

/// The Elastic IP at AWS: its calls, and whether it leads to a node.
public record ElasticIp(ElasticIpSettings settings) {
    public ApiResult<ElasticAddress> look(AwsCalls aws) {
        return aws.ec2("DescribeAddresses", (ec2, terms) -> ec2.elasticAddress(id(), terms));
    }

    /// Takes the address from whoever has it.
    ///
    /// @return the association's id
    public ApiResult<String> point(AwsCalls aws, String eni) {
        return aws.ec2(
                "AssociateAddress",
                (ec2, terms) -> ec2.associateAddress(id(), eni, settings.privateIp(), terms));
    }

    /// Ends one association by its id, so that it cannot end a successor's.
    public ApiResult<Unit> release(AwsCalls aws, String association) {
        return aws.ec2(
                "DisassociateAddress", (ec2, terms) -> ec2.disassociateAddress(association, terms));
    }

    public String id() {
        return settings.allocationId();
    }

    /// Whether it is associated with the interface, and with the configured private address if there is one.
    boolean leadsTo(ElasticAddress now, String eni) {
        return now.interfaceId().equals(eni)
                && settings.privateIp().filter(wanted -> !wanted.equals(now.privateIp())).isEmpty();
    }

    /// The problem of an address that does not lead here, in the documented words.
    AwsProblem missing(String instead, String remedy) {
        return new AwsProblem(
                Code.MISPLACED,
                "The EIP address does not exist. (EIP ALLOCATION ID=" + id() + "): " + instead,
                remedy);
    }

    /// The problem of an address that somebody else has.
    static AwsProblem taken(ElasticAddress now, String how) {
        return new AwsProblem(
                Code.CHANGED,
                "The EIP " + now.text() + how,
                "find out whether another cluster uses it");
    }
}
