package org.pgwatchdog.vip.aws.sdk;

import java.util.List;
import java.util.Optional;
import org.pgwatchdog.vip.aws.api.ApiResult;
import org.pgwatchdog.vip.aws.api.CallTerms;
import org.pgwatchdog.vip.aws.api.DnsName;
import org.pgwatchdog.vip.aws.api.DnsRecord;
import org.pgwatchdog.vip.aws.api.HostedZone;
import org.pgwatchdog.vip.aws.api.RecordChange;
import org.pgwatchdog.vip.aws.api.RecordType;
import org.pgwatchdog.vip.aws.api.Route53Calls;
import software.amazon.awssdk.services.route53.Route53Client;
import software.amazon.awssdk.services.route53.model.ChangeStatus;
import software.amazon.awssdk.services.route53.model.RRType;
import software.amazon.awssdk.services.route53.model.ResourceRecordSet;
import software.amazon.awssdk.services.route53.model.VPC;
import software.amazon.awssdk.utils.SdkAutoCloseable;

/// Calls Route 53 with the SDK. Thread-safe; owns the client.
record SdkRoute53(Route53Client client, LimitedCall limited)
        implements Route53Calls, SdkAutoCloseable {
    /// Reads two record sets, because the second tells whether the first is the only one.
    private static final String TWO = "2";

    @Override
    public void close() {
        client.close();
    }

    @Override
    public ApiResult<Optional<DnsRecord>> record(
            String zoneId, DnsName name, RecordType type, CallTerms terms) {
        return limited.make(
                "ListResourceRecordSets",
                zoneId + " " + name,
                terms,
                o -> {
                    List<ResourceRecordSet> sets =
                            client
                                    .listResourceRecordSets(r ->
                                            r.hostedZoneId(zoneId)
                                                    .startRecordName(name.text())
                                                    .startRecordType(RRType.fromValue(type.name()))
                                                    .maxItems(TWO)
                                                    .overrideConfiguration(o))
                                    .resourceRecordSets()
                                    .stream()
                                    .filter(set ->
                                            DnsName.of(set.name()).equals(name)
                                                    && set.typeAsString().equals(type.name()))
                                    .toList();
                    return sets.stream()
                            .findFirst()
                            .map(set -> RecordForms.record(name, type, set, sets.size() > 1));
                });
    }

    @Override
    public ApiResult<String> change(
            String zoneId, List<RecordChange> changes, String comment, CallTerms terms) {
        return limited.make(
                "ChangeResourceRecordSets",
                zoneId + " " + changes.getFirst().record().name(),
                terms,
                o ->
                        client.changeResourceRecordSets(r ->
                                        r.hostedZoneId(zoneId)
                                                .changeBatch(RecordForms.batch(changes, comment))
                                                .overrideConfiguration(o))
                                .changeInfo()
                                .id());
    }

    @Override
    public ApiResult<Boolean> inSync(String changeId, CallTerms terms) {
        return limited.make(
                "GetChange",
                changeId,
                terms,
                o ->
                        client.getChange(r -> r.id(changeId).overrideConfiguration(o))
                                        .changeInfo()
                                        .status()
                                == ChangeStatus.INSYNC);
    }

    @Override
    public ApiResult<HostedZone> zone(String zoneId, CallTerms terms) {
        return limited.make(
                "GetHostedZone",
                zoneId,
                terms,
                o -> {
                    var answer = client.getHostedZone(r -> r.id(zoneId).overrideConfiguration(o));
                    return new HostedZone(
                            zoneId,
                            DnsName.of(answer.hostedZone().name()),
                            answer.hostedZone().config() != null
                                    && Boolean.TRUE.equals(
                                            answer.hostedZone().config().privateZone()),
                            answer.vpCs().stream().map(VPC::vpcId).toList());
                });
    }
}
