package org.pgwatchdog.tools.doctor.aws;

import static org.pgwatchdog.tools.doctor.aws.Findings.failure;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.fail;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.ok;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.skipped;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.warn;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.tools.doctor.check.CheckFinding;
import org.pgwatchdog.vip.aws.AwsProblem;
import org.pgwatchdog.vip.aws.AwsProblem.Code;
import org.pgwatchdog.vip.aws.Eni;
import org.pgwatchdog.vip.aws.Place;
import org.pgwatchdog.vip.aws.RouteTableSettings;
import org.pgwatchdog.vip.aws.api.ApiFault;
import org.pgwatchdog.vip.aws.api.NetworkInterface;

/// `aws-interface`: this node's network interface exists and is attached to this instance. `aws-source-dest-check`: it
/// accepts packets to addresses that are not its own; the check can repair that.
///
/// @param fix whether to switch off the source/destination check
record InterfaceChecks(AwsCheckContext scene, Refusals refusals, boolean fix) {
    List<CheckFinding> attached() {
        return refusals.or(scene.networkInterface(), eni -> attached(eni).alone());
    }

    private CheckFinding attached(NetworkInterface eni) {
        String instance = scene.here(Place::instanceId);
        if (!eni.isForeignTo(instance)) {
            return ok(eni.id() + " of this instance, in " + eni.subnetId());
        }
        String holder = eni.instanceId().isEmpty() ? "nothing" : eni.instanceId();
        return failure(
                Code.MISPLACED,
                eni.id() + " is attached to " + holder + ", not to this instance " + instance,
                "correct aws_network_interface_id, or remove the setting");
    }

    /// Checks the interface to which the routes lead. If answers leave through another interface, that one is checked
    /// too, because AWS also checks the source of outgoing packets.
    List<CheckFinding> sourceDestCheck(RouteTableSettings routes) {
        NetworkInterface eni = scene.knownInterface();
        var findings = new ArrayList<CheckFinding>();
        findings.add(judged(eni, new Eni(eni.id()).dropsPackets(), routes));
        String remedy =
                ", or set aws_fix_source_dest_check = on, or route responses through " + eni.id();
        scene.answering()
                .map(found ->
                        found.fold(
                                other ->
                                        judged(
                                                other,
                                                new Eni(other.id()).dropsAnswers(remedy),
                                                routes),
                                this::unchecked))
                .ifPresent(findings::add);
        return findings;
    }

    private CheckFinding unchecked(ApiFault fault) {
        return skipped(
                "could not check whether replies leave through another interface: "
                        + refusals.of(fault).cause());
    }

    private CheckFinding judged(NetworkInterface eni, AwsProblem ifOn, RouteTableSettings routes) {
        if (!eni.sourceDestCheck()) {
            return ok("the source/destination check is off for " + eni.id());
        }
        AwsProblem problem = ifOn.withRemedy("run pgwatchdog doctor --fix, or " + ifOn.remedy());
        if (fix && !eni.isForeignTo(scene.here(Place::instanceId))) {
            return fixed(eni, problem);
        }
        return routes.fixSourceDestCheck() ? warn(problem) : fail(problem);
    }

    private CheckFinding fixed(NetworkInterface eni, AwsProblem problem) {
        Optional<ApiFault> refused = new Eni(eni.id()).switchCheckOff(scene).failure();
        if (refused.isEmpty()) {
            return ok(
                    "the source/destination check was on for "
                            + eni.id()
                            + " and has been switched off (--fix)");
        }
        AwsProblem why = refusals.of(refused.get());
        return failure(
                problem.code(), problem.cause() + "; --fix failed: " + why.cause(), why.remedy());
    }
}
