package org.pgwatchdog.vip.aws;

import org.pgwatchdog.vip.aws.AwsSteps.Scene;
import org.pgwatchdog.vip.aws.AwsVipSettings.ElasticIpSettings;
import org.pgwatchdog.vip.aws.StepReport.Entry;
import org.pgwatchdog.vip.aws.api.ElasticAddress;

/// The steps of [AwsSteps] with an Elastic IP.
final class ElasticIpSteps {
    private final ElasticIp eip;
    private final Scene scene;
    private final ElasticIpPart part;

    ElasticIpSteps(ElasticIpSettings settings, Scene scene) {
        this.eip = new ElasticIp(settings);
        this.scene = scene;
        this.part = new ElasticIpPart(eip, scene.caller());
    }

    StepReport show() {
        return StepReport.after(eip.look(scene.aws()), now -> StepReport.done(entry(now, "")));
    }

    /// Keeps an existing association with this node, because each move may be charged.
    StepReport associate() {
        return StepReport.after(
                eip.look(scene.aws()),
                now ->
                        eip.leadsTo(now, scene.here().interfaceId())
                                ? StepReport.done(entry(now, " already"))
                                : report(
                                        part.acquire(
                                                scene.here(), scene.deadline(), scene.permit())));
    }

    StepReport disassociate() {
        return report(part.release(scene.here(), scene.deadline()));
    }

    StepReport check() {
        return StepReport.after(
                eip.look(scene.aws()),
                now ->
                        eip.leadsTo(now, scene.here().interfaceId())
                                ? StepReport.done(entry(now, ""))
                                : StepReport.failed(lost(now)));
    }

    private AwsProblem lost(ElasticAddress now) {
        if (now.free()) {
            return eip.missing(
                    "it is not associated with any interface",
                    "associate it: pgwatchdog eip associate");
        }
        String wanted =
                scene.here().interfaceId()
                        + eip.settings().privateIp().map(ip -> " (" + ip + ")").orElse("");
        return ElasticIp.taken(
                now,
                " is associated with "
                        + now.holder()
                        + " ("
                        + now.privateIp()
                        + "), not with "
                        + wanted);
    }

    private StepReport report(PartOutcome outcome) {
        return StepReport.of(
                outcome,
                text -> entry(text, eip.id()).with("interface", scene.here().interfaceId()));
    }

    private Entry entry(ElasticAddress now, String word) {
        return entry(
                        now.text() + " is" + word + " associated with " + now.holder(),
                        now.allocationId())
                .with("publicIp", now.publicIp())
                .with("interface", now.interfaceId())
                .with("instance", now.instanceId())
                .with("privateIp", now.privateIp());
    }

    private Entry entry(String text, String allocation) {
        return Entry.of(text).with("method", part.method()).with("allocation", allocation);
    }
}
