package org.pgwatchdog.tools.doctor.aws;

import static org.pgwatchdog.tools.doctor.aws.Findings.failure;
import static org.pgwatchdog.tools.doctor.aws.Findings.warning;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.fail;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.ok;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.skipped;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.warn;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.pgwatchdog.tools.doctor.check.CheckFinding;
import org.pgwatchdog.vip.aws.AwsProblem;
import org.pgwatchdog.vip.aws.AwsProblem.Code;
import org.pgwatchdog.vip.aws.HostedRecord;
import org.pgwatchdog.vip.aws.Route53Settings;
import org.pgwatchdog.vip.aws.api.ApiResult;
import org.pgwatchdog.vip.aws.api.DnsRecord;
import org.pgwatchdog.vip.aws.api.HostedZone;
import org.pgwatchdog.vip.aws.api.RecordTraits;
import org.pgwatchdog.vip.aws.api.RecordType;
import org.pgwatchdog.vip.aws.api.VpcAttribute;

/// `aws-dns`: the hosted zone exists, contains the record, and can be read; the record's TTL is short; and this VPC
/// resolves the zone if it is private. Also reports what a takeover will do with the existing record.
record HostedZoneCheck(AwsCheckContext scene, Refusals refusals, HostedRecord hosted) {
    /// The TTL that causes a warning, because clients keep the old address for this time after a takeover.
    private static final Duration TTL_LONG = Duration.ofSeconds(60);

    List<CheckFinding> look() {
        return refusals.or(hosted.zone(scene.first()), this::judged);
    }

    private List<CheckFinding> judged(HostedZone zone) {
        var findings = new ArrayList<CheckFinding>();
        findings.addAll(
                hosted.outside(zone).map(problem -> fail(problem).alone()).orElseGet(this::record));
        String written = scene.subject().aws().route53().record();
        if (!written.equals(written.toLowerCase(Locale.ROOT))) {
            findings.add(
                    warn(
                            "aws_route53_record = '"
                                    + written
                                    + "' contains uppercase letters, which Route 53 stores in lower case",
                            "write it in lower case, because other tools compare it case-sensitively"));
        }
        if (settings().ttl().compareTo(TTL_LONG) > 0) {
            findings.add(
                    warn(
                            "aws_route53_ttl = "
                                    + settings().ttl().toSeconds()
                                    + " s: after a takeover, clients may use the old leader's address"
                                    + " for that long",
                            "set it to 10s, or to the longest outage that clients can tolerate"));
        }
        if (zone.privateZone()) {
            findings.addAll(resolvable(zone));
        }
        return findings.isEmpty()
                ? ok(settings().record() + " in " + zone.name() + " (" + zone.id() + ")").alone()
                : findings;
    }

    private List<CheckFinding> record() {
        return refusals.or(
                hosted.look(scene, settings().type()),
                record ->
                        record.isPresent()
                                ? record.get().traits().stream().flatMap(this::takeover).toList()
                                : alias());
    }

    /// Reports what a takeover does with a record set that has more than a name and an address.
    private Stream<CheckFinding> takeover(RecordTraits traits) {
        String record = settings().record().text();
        if (traits.shared()) {
            return Stream.of(
                    failure(
                            Code.CHANGED,
                            "there are several record sets for "
                                    + record
                                    + ", one of which is '"
                                    + traits.policy()
                                    + "': a takeover changes none of them",
                            "keep only one record set, or specify another record in aws_route53_record"));
        }
        var findings = Stream.<CheckFinding>builder();
        if (!traits.alias().isEmpty()) {
            findings.add(
                    warning(
                            Code.CHANGED,
                            record
                                    + " is an alias of "
                                    + traits.alias()
                                    + ": a takeover replaces the alias with the leader's address",
                            "if the alias is still needed, specify another record in aws_route53_record"));
        }
        if (!traits.policy().isEmpty()) {
            findings.add(
                    warning(
                            Code.CHANGED,
                            "a takeover changes the address of "
                                    + record
                                    + " and keeps '"
                                    + traits.policy()
                                    + "'",
                            "make sure that this policy suits every node: a health check must not use one node's address"));
        }
        return findings.build();
    }

    /// Checks for a CNAME record, which cannot exist beside an address record.
    private List<CheckFinding> alias() {
        return hosted.look(scene, RecordType.CNAME)
                                instanceof ApiResult.Done<Optional<DnsRecord>>(var found)
                        && found.isPresent()
                ? failure(
                                Code.CHANGED,
                                settings().record()
                                        + " is a CNAME of "
                                        + found.get().text()
                                        + ": a takeover cannot assign an address to it",
                                "delete the CNAME, or specify another record in aws_route53_record")
                        .alone()
                : List.of();
    }

    private List<CheckFinding> resolvable(HostedZone zone) {
        String vpc = scene.vpc();
        if (vpc.isEmpty()) {
            return List.of(skipped("this node's VPC is not known: see aws-interface"));
        }
        Optional<AwsProblem> hidden = hosted.hidden(zone, vpc);
        if (hidden.isPresent()) {
            return fail(hidden.get()).alone();
        }
        var findings = new ArrayList<CheckFinding>();
        for (VpcAttribute attribute : VpcAttribute.values()) {
            switchedOn(vpc, attribute).ifPresent(findings::add);
        }
        return findings;
    }

    private Optional<CheckFinding> switchedOn(String vpc, VpcAttribute attribute) {
        ApiResult<Boolean> on =
                scene.ask(terms -> scene.clients().ec2().vpcAttribute(vpc, attribute, terms));
        if (on instanceof ApiResult.Failed<Boolean>(var fault)) {
            // A failover does not need this right.
            return Optional.of(
                    skipped(attribute.word() + " of " + vpc + ": " + refusals.of(fault).cause()));
        }
        if (on.answer().orElseThrow()) {
            return Optional.empty();
        }
        return Optional.of(
                failure(
                        Code.UNRESOLVED,
                        attribute.word()
                                + " is off in "
                                + vpc
                                + ": names of private zones are not resolved there",
                        "aws ec2 modify-vpc-attribute --vpc-id " + vpc + " " + option(attribute)));
    }

    private static String option(VpcAttribute attribute) {
        return switch (attribute) {
            case ENABLE_DNS_SUPPORT -> "--enable-dns-support";
            case ENABLE_DNS_HOSTNAMES -> "--enable-dns-hostnames";
        };
    }

    private Route53Settings settings() {
        return hosted.settings();
    }
}
