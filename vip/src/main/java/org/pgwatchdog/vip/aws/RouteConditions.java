package org.pgwatchdog.vip.aws;

import java.util.ArrayList;
import java.util.List;
import org.pgwatchdog.vip.aws.AwsProblem.Code;
import org.pgwatchdog.vip.aws.api.ApiFault;
import org.pgwatchdog.vip.aws.api.ApiResult;
import org.pgwatchdog.vip.aws.api.NetworkInterface;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The conditions under which a route brings packets to this node: the address lies outside the VPC, and the interface
/// belongs to this instance and accepts packets that are not addressed to it. Thread-safe.
record RouteConditions(RouteTables routes, Caller caller, AnswerInterface answers) {
    private static final Logger LOG = LoggerFactory.getLogger(RouteConditions.class);

    /// Returns the conditions that are not met. If that is configured, switches the source/destination check off: also
    /// for the interface through which answers leave, because AWS checks the source of outgoing packets.
    List<AwsProblem> unmet(Place here, Deadline deadline) {
        AwsCalls aws = caller.until(deadline);
        var problems = new ArrayList<AwsProblem>(misplaced(here, aws));
        problems.addAll(
                AwsProblem.in(
                        new Eni(here.interfaceId()).look(aws), eni -> checked(eni, here, aws)));
        if (routes.settings().fixSourceDestCheck()) {
            answers.other(here, deadline)
                    .ifPresent(id -> problems.addAll(answering(new Eni(id), aws)));
        }
        return problems;
    }

    private List<AwsProblem> misplaced(Place here, AwsCalls aws) {
        return here.vpcCidrs().isEmpty() && !here.vpcId().isEmpty()
                ? VpcRanges.inside(routes.vip(), aws, here.vpcId())
                : VpcRanges.inside(routes.vip(), here.vpcCidrs(), here.vpcId());
    }

    private List<AwsProblem> checked(NetworkInterface eni, Place here, AwsCalls aws) {
        var problems = new ArrayList<AwsProblem>();
        if (eni.isForeignTo(here.instanceId())) {
            problems.add(
                    new AwsProblem(
                            Code.MISPLACED,
                            eni.id() + " is not attached to this instance " + here.instanceId(),
                            "correct vip_interface, or aws_network_interface_id if it is set"));
        }
        if (eni.sourceDestCheck()) {
            var own = new Eni(eni.id());
            problems.addAll(
                    routes.settings().fixSourceDestCheck()
                            ? switchedOff(own, own.dropsPackets(), aws)
                            : List.of(own.dropsPackets()));
        }
        return problems;
    }

    private static List<AwsProblem> answering(Eni other, AwsCalls aws) {
        return AwsProblem.in(
                other.look(aws),
                eni ->
                        eni.sourceDestCheck()
                                ? switchedOff(other, other.dropsAnswers(""), aws)
                                : List.of());
    }

    /// Switches the check off; empty if that succeeded.
    private static List<AwsProblem> switchedOff(Eni eni, AwsProblem check, AwsCalls aws) {
        if (eni.switchCheckOff(aws) instanceof ApiResult.Failed<?>(ApiFault fault)) {
            return List.of(check, AwsProblem.of(fault));
        }
        LOG.info("source/destination check switched off: interface={}", eni.id());
        return List.of();
    }
}
