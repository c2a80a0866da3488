package org.pgwatchdog.vip.aws;

import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.vip.aws.AwsProblem.Code;
import org.pgwatchdog.vip.aws.api.ApiResult;
import org.pgwatchdog.vip.aws.api.DnsName;
import org.pgwatchdog.vip.aws.api.DnsRecord;
import org.pgwatchdog.vip.aws.api.HostedZone;
import org.pgwatchdog.vip.aws.api.RecordChange;
import org.pgwatchdog.vip.aws.api.RecordType;

/// The DNS record of the virtual IP in its hosted zone at Route 53: its calls, and whether the zone suits it.
public record HostedRecord(Route53Settings settings) {
    public ApiResult<HostedZone> zone(AwsCalls aws) {
        return aws.route53("GetHostedZone", (dns, terms) -> dns.zone(settings.zoneId(), terms));
    }

    public ApiResult<Optional<DnsRecord>> look(AwsCalls aws, RecordType type) {
        return look(aws, settings.record(), type);
    }

    /// Reads another name of the same zone.
    ApiResult<Optional<DnsRecord>> look(AwsCalls aws, DnsName name, RecordType type) {
        return aws.route53(
                "ListResourceRecordSets",
                (dns, terms) -> dns.record(settings.zoneId(), name, type, terms));
    }

    /// Makes all changes or none.
    ///
    /// @return the change's id
    ApiResult<String> change(AwsCalls aws, List<RecordChange> changes, String comment) {
        return aws.route53(
                "ChangeResourceRecordSets",
                (dns, terms) -> dns.change(settings.zoneId(), changes, comment, terms));
    }

    /// Waits until all name servers have the change; false if they have not by the end.
    boolean awaitSync(Caller caller, String change, Deadline end, Duration pauseMax) {
        return Polled.until(
                        end,
                        pauseMax,
                        left ->
                                caller.until(left)
                                        .route53(
                                                "GetChange",
                                                (dns, terms) -> dns.inSync(change, terms)),
                        done -> done)
                .satisfied();
    }

    /// The address that the record gets when this node leads; empty if it is not known.
    String value(Place here) {
        return settings.address().orElse(here.privateIp());
    }

    /// The name of the text record that says who has set the record.
    public DnsName ownerName() {
        return settings.record().child("_pgwatchdog");
    }

    static AwsProblem noValue(String remedy) {
        return new AwsProblem(Code.MISPLACED, "this node's private address is not known", remedy);
    }

    /// The type of a record with this value.
    static RecordType type(String value) {
        return !value.isEmpty() && InetAddress.ofLiteral(value).getAddress().length > 4
                ? RecordType.AAAA
                : RecordType.A;
    }

    /// The problem of a name that is not below the zone's.
    public Optional<AwsProblem> outside(HostedZone zone) {
        return settings.record().within(zone.name())
                ? Optional.empty()
                : Optional.of(
                        new AwsProblem(
                                Code.MISPLACED,
                                settings.record() + " does not belong to the zone " + zone.name(),
                                "correct aws_route53_record or aws_route53_zone_id"));
    }

    /// The problem of a private zone whose names this VPC does not resolve; none if the VPC is not known.
    public Optional<AwsProblem> hidden(HostedZone zone, String vpc) {
        return !zone.privateZone() || vpc.isEmpty() || zone.vpcIds().contains(vpc)
                ? Optional.empty()
                : Optional.of(
                        new AwsProblem(
                                Code.UNRESOLVED,
                                "the private zone "
                                        + zone.name()
                                        + " is not associated with "
                                        + vpc,
                                "associate it: aws route53 associate-vpc-with-hosted-zone"));
    }
}
