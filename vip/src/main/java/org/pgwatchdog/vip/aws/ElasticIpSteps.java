package org.pgwatchdog.vip.aws;

import java.util.LinkedHashMap;
import java.util.Map;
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

    static StepReport status(AwsVipSettings vip, Scene scene) {
        var steps = new ElasticIpSteps(vip.elasticIp().orElseThrow(), scene);
        return StepReport.after(
                steps.eip.look(scene.aws()), now -> StepReport.done(steps.entry(now, "")));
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
                    "it is associated with nobody", "associate it: pgwatchdog eip associate");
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
        Map<String, String> facts = new LinkedHashMap<>();
        facts.put("method", part.method());
        facts.put("allocation", eip.id());
        facts.put("interface", scene.here().interfaceId());
        return StepReport.of(outcome, facts);
    }

    private Entry entry(ElasticAddress now, String word) {
        Map<String, String> facts = new LinkedHashMap<>();
        facts.put("method", part.method());
        facts.put("allocation", now.allocationId());
        facts.put("publicIp", now.publicIp());
        facts.put("interface", now.interfaceId());
        facts.put("instance", now.instanceId());
        facts.put("privateIp", now.privateIp());
        return new Entry(now.text() + " is" + word + " associated with " + now.holder(), facts);
    }
}
