package org.pgwatchdog.tools.doctor.aws;

import static org.pgwatchdog.tools.doctor.aws.Findings.warning;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.fail;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.ok;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.skipped;

import java.util.List;
import org.pgwatchdog.tools.doctor.check.CheckFinding;
import org.pgwatchdog.vip.aws.AwsProblem;
import org.pgwatchdog.vip.aws.AwsProblem.Code;
import org.pgwatchdog.vip.aws.Place;
import org.pgwatchdog.vip.aws.api.ApiFault;
import org.pgwatchdog.vip.aws.api.AvailabilityZone;
import org.pgwatchdog.vip.aws.api.FaultKind;

/// `aws-zone`: the monitored availability zone exists, is the zone of this node, and is available.
///
/// @param zone `aws_availability_zone`; if empty, the zone of this node
record ZoneCheck(AwsCheckContext scene, Refusals refusals, String zone) {
    List<CheckFinding> look() {
        String wanted = zone.isEmpty() ? own() : zone;
        if (wanted.isEmpty()) {
            return skipped("the instance metadata does not contain the Availability Zone").alone();
        }
        return scene.ask(terms -> scene.clients().ec2().availabilityZone(wanted, terms))
                .fold(this::judged, fault -> fail(problem(fault)))
                .alone();
    }

    private AwsProblem problem(ApiFault fault) {
        AwsProblem plain = refusals.of(fault);
        return fault.is(FaultKind.INVALID, FaultKind.NOT_FOUND)
                ? plain.withRemedy(
                        "correct aws_availability_zone, or remove the setting to use this node's zone")
                : plain;
    }

    private CheckFinding judged(AvailabilityZone found) {
        String name = found.name() + " (" + found.id() + ")";
        if (!own().isEmpty() && !own().equals(found.name())) {
            return warning(
                    Code.MISPLACED,
                    "aws_availability_zone is " + name + ", but this node is in " + own(),
                    "correct aws_availability_zone on this node, or remove the setting");
        }
        String messages = String.join("; ", found.messages());
        return switch (found.state()) {
            case AVAILABLE -> ok(name + " is available");
            case INFORMATION -> ok(name + " is available, but AWS reports: " + messages);
            case IMPAIRED, UNAVAILABLE, CONSTRAINED, UNKNOWN ->
                    warning(
                            Code.CALL_FAILED,
                            name
                                    + " is "
                                    + found.state().word()
                                    + (found.messages().isEmpty() ? "" : ": " + messages),
                            "see the AWS health dashboard; meanwhile, move the leader to another zone");
        };
    }

    private String own() {
        return scene.here(Place::zone);
    }
}
