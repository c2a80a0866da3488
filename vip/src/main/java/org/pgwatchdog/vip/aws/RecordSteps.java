package org.pgwatchdog.vip.aws;

import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.vip.aws.AwsProblem.Code;
import org.pgwatchdog.vip.aws.AwsSteps.Scene;
import org.pgwatchdog.vip.aws.StepReport.Entry;
import org.pgwatchdog.vip.aws.api.ApiResult;
import org.pgwatchdog.vip.aws.api.DnsRecord;
import org.pgwatchdog.vip.aws.api.RecordType;
import org.pgwatchdog.vip.dns.BackgroundLookup;
import org.pgwatchdog.vip.dns.NameLookup;
import org.pgwatchdog.vip.dns.Resolved;

/// The steps of [AwsSteps] with a DNS record.
final class RecordSteps {
    private final Route53Settings settings;
    private final HostedRecord hosted;
    private final Scene scene;
    private final Route53Part part;

    /// The address that the record should have; empty if it is not known.
    private final String value;

    RecordSteps(Route53Settings settings, Scene scene) {
        this.settings = settings;
        this.scene = scene;
        this.hosted = new HostedRecord(settings);
        this.part = new Route53Part(settings, scene.caller());
        this.value = hosted.value(scene.here());
    }

    StepReport show() {
        return StepReport.after(
                read(),
                record -> StepReport.done(entry(record.map(DnsRecord::text).orElse(""), "")));
    }

    StepReport upsert(Duration wait) {
        if (value.isEmpty()) {
            return valueUnknown();
        }
        return StepReport.after(
                part.set(value, scene.deadline(), scene.permit()),
                change ->
                        wait.isZero() || change.isEmpty()
                                ? StepReport.done(entry(value, ""))
                                : spread(change, wait));
    }

    private StepReport spread(String change, Duration wait) {
        var end = new Deadline(scene.deadline().pace(), wait);
        if (hosted.awaitSync(scene.caller(), change, end, AwsLimits.IN_SYNC_PAUSE_MAX)) {
            return StepReport.done(entry(value, " on all Route 53 name servers"));
        }
        return new StepReport(
                List.of(entry(value, "")),
                List.of(
                        new AwsProblem(
                                Code.TIMEOUT,
                                "Timeout occurred: GetChange "
                                        + change
                                        + ": still PENDING after "
                                        + wait.toSeconds()
                                        + " s",
                                "the change was accepted and usually propagates within 60"
                                        + " s: wait longer")));
    }

    StepReport delete() {
        if (value.isEmpty()) {
            return valueUnknown();
        }
        return StepReport.of(
                part.release(scene.here(), scene.deadline()), text -> described(text, value));
    }

    StepReport check(NameLookup lookup) {
        if (value.isEmpty()) {
            return valueUnknown();
        }
        return StepReport.after(
                read(),
                record -> {
                    if (record.isEmpty()) {
                        return StepReport.failed(missing());
                    }
                    return record.get().says(value)
                            ? resolved(lookup)
                            : StepReport.failed(otherValue(record.get()));
                });
    }

    private StepReport resolved(NameLookup lookup) {
        String wanted = InetAddress.ofLiteral(value).getHostAddress();
        Resolved answer =
                BackgroundLookup.once(
                        lookup,
                        settings.record().withoutDot(),
                        HostedRecord.type(value) == RecordType.AAAA,
                        scene.deadline().remaining());
        return switch (answer) {
            case Resolved.Failed(var why) -> StepReport.failed(unresolved(why));
            case Resolved.Found(var all) ->
                    all.stream().allMatch(wanted::equals)
                            ? StepReport.done(entry(value, " and is resolved to it"))
                            : StepReport.failed(resolvedOtherwise(all));
        };
    }

    private AwsProblem missing() {
        return new AwsProblem(
                Code.MISPLACED,
                "The resource record set in Amazon Route 53 does not exist. ("
                        + settings.record()
                        + " in "
                        + settings.zoneId()
                        + ")",
                "create it: pgwatchdog dns upsert; or correct zone and name");
    }

    private AwsProblem otherValue(DnsRecord found) {
        return new AwsProblem(
                Code.CHANGED,
                "IP address different from the setting is registered in the resource"
                        + " record set in Amazon Route 53: "
                        + settings.record()
                        + " points to "
                        + found.text()
                        + ", not "
                        + value,
                "find out what else sets it: another cluster, or a script");
    }

    private AwsProblem unresolved(String why) {
        return new AwsProblem(
                Code.UNRESOLVED,
                "Failed to resolve domain name " + settings.record() + ": " + why,
                "check the resolver of this host, the zone's name servers, and for a private zone that"
                        + " the VPC is associated and has enableDnsSupport");
    }

    private AwsProblem resolvedOtherwise(List<String> found) {
        return new AwsProblem(
                Code.RESOLVED_OTHERWISE,
                "IP address which is resolved from domain name does not match the setting: "
                        + settings.record()
                        + " is resolved to "
                        + String.join(", ", found)
                        + ", not "
                        + value,
                "wait for the TTL of the old record; otherwise check the hosts file and"
                        + " the resolver");
    }

    private static StepReport valueUnknown() {
        return StepReport.failed(HostedRecord.noValue("specify an address"));
    }

    private ApiResult<Optional<DnsRecord>> read() {
        return hosted.look(scene.aws(), HostedRecord.type(value));
    }

    private Entry entry(String says, String note) {
        String state = says.isEmpty() ? " does not exist" : " points to " + says + note;
        return described(settings.record() + state, says);
    }

    private Entry described(String text, String says) {
        return Entry.of(text)
                .with("method", part.method())
                .with("zone", settings.zoneId())
                .with("record", settings.record())
                .with("value", says);
    }
}
