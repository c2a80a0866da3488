package org.pgwatchdog.tools.doctor.aws;

import static org.pgwatchdog.tools.doctor.aws.Findings.some;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.fail;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.ok;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.skipped;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.warn;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.tools.doctor.check.CheckFinding;
import org.pgwatchdog.vip.aws.AwsCalls;
import org.pgwatchdog.vip.aws.AwsVipSettings;
import org.pgwatchdog.vip.aws.ElasticIp;
import org.pgwatchdog.vip.aws.Eni;
import org.pgwatchdog.vip.aws.RouteTableSettings;
import org.pgwatchdog.vip.aws.RouteTables;
import org.pgwatchdog.vip.aws.api.ApiFault;
import org.pgwatchdog.vip.aws.api.ApiResult;
import org.pgwatchdog.vip.aws.api.ElasticAddress;
import org.pgwatchdog.vip.aws.api.NetworkInterface;
import org.pgwatchdog.vip.aws.api.RouteTable;

/// `aws-rights`: every change that a takeover or a release makes in EC2 is allowed. Each call is tested by a dry run.
/// Rights for calls without a dry run are reported as unproven; the check never changes anything to prove them.
///
/// @param routes the route tables; empty if that method is not used
record RightsCheck(AwsCheckContext scene, Refusals refusals, Optional<RouteTableChecks> routes) {
    /// One dry run.
    ///
    /// @param action the AWS name of the action
    /// @param target the id of the resource
    private record Probe(String action, String target, Function<AwsCalls, ApiResult<?>> call) {}

    List<CheckFinding> look() {
        AwsVipSettings vip = scene.subject().vip();
        NetworkInterface eni = scene.knownInterface();
        var findings = new ArrayList<CheckFinding>();
        var probes = new ArrayList<Probe>();
        routes.filter(_ -> scene.misplaced().isEmpty())
                .ifPresent(known -> probes.addAll(ofRoutes(known, eni)));
        vip.elasticIp()
                .ifPresent(eip -> probes.addAll(ofElasticIp(new ElasticIp(eip), eni, findings)));
        if (vip.secondaryAddress()) {
            findings.add(
                    skipped(
                            "AssignPrivateIpAddresses and UnassignPrivateIpAddresses do not support dry"
                                    + " runs, so only a takeover can verify the permission"));
        }
        if (vip.route53().isPresent()) {
            findings.add(
                    skipped(
                            "ChangeResourceRecordSets does not support dry runs, so only a takeover can verify the permission"));
        }
        findings.addAll(asked(probes));
        return findings.isEmpty() ? skipped("there are no permissions to check").alone() : findings;
    }

    private List<Probe> ofRoutes(RouteTableChecks known, NetworkInterface eni) {
        RouteTables tables = known.routes();
        RouteTableSettings settings = tables.settings();
        var probes = new ArrayList<Probe>();
        for (RouteTable table : known.tables().found()) {
            if (!table.vpcId().equals(eni.vpcId())) {
                continue;
            }
            String id = table.id();
            probes.add(new Probe("ReplaceRoute", id, aws -> tables.replace(aws, id, eni.id())));
            if (settings.createsRoutes()) {
                probes.add(new Probe("CreateRoute", id, aws -> tables.create(aws, id, eni.id())));
            }
            if (settings.deleteOnRelease()) {
                probes.add(new Probe("DeleteRoute", id, aws -> tables.delete(aws, id)));
            }
        }
        if (settings.fixSourceDestCheck()) {
            probes.add(
                    new Probe(
                            "ModifyNetworkInterfaceAttribute",
                            eni.id(),
                            new Eni(eni.id())::switchCheckOff));
        }
        return probes;
    }

    private List<Probe> ofElasticIp(
            ElasticIp eip, NetworkInterface eni, List<CheckFinding> findings) {
        String id = eip.id();
        if (!(eip.look(scene) instanceof ApiResult.Done<ElasticAddress>(var address))) {
            findings.add(skipped("needs the Elastic IP, see aws-eip"));
            return List.of();
        }
        var associate = new Probe("AssociateAddress", id, aws -> eip.point(aws, eni.id()));
        if (address.free()) {
            findings.add(
                    skipped(
                            "DisassociateAddress cannot be checked while "
                                    + id
                                    + " has no association"));
            return List.of(associate);
        }
        return List.of(
                associate,
                new Probe(
                        "DisassociateAddress",
                        address.associationId(),
                        aws -> eip.release(aws, address.associationId())));
    }

    private List<CheckFinding> asked(List<Probe> probes) {
        Map<String, List<String>> allowed = new LinkedHashMap<>();
        var findings = new ArrayList<CheckFinding>();
        List<ApiResult<?>> answers =
                Task.each(
                        "doctor-right",
                        probes,
                        AwsCheckContext.REQUESTS_AT_ONCE_MAX,
                        probe -> probe.call().apply(scene.dryRun()));
        for (int i = 0; i < probes.size(); i++) {
            Probe probe = probes.get(i);
            switch (answers.get(i)) {
                case ApiResult.Done<?> _ ->
                        findings.add(
                                warn(
                                        probe.action()
                                                + " "
                                                + probe.target()
                                                + " was executed although it was a dry run",
                                        "this endpoint is not AWS, so its dry runs do not verify permissions"));
                case ApiResult.Failed<?>(var fault) ->
                        judged(probe, fault)
                                .ifPresentOrElse(
                                        findings::add,
                                        () ->
                                                allowed.computeIfAbsent(
                                                                probe.action(),
                                                                _ -> new ArrayList<>())
                                                        .add(probe.target()));
            }
        }
        var all = new ArrayList<CheckFinding>();
        allowed.forEach((action, ids) -> all.add(ok(action + " is allowed: " + some(ids))));
        all.addAll(findings);
        return all;
    }

    /// The finding for a failed dry run; empty if its error proves the right.
    private Optional<CheckFinding> judged(Probe probe, ApiFault fault) {
        return switch (fault.kind()) {
            case DRY_RUN_PASSED -> Optional.empty();
            case NO_ROUTE, ROUTE_EXISTS, TAKEN, CONFLICT ->
                    Optional.of(
                            skipped(
                                    probe.action()
                                            + " "
                                            + probe.target()
                                            + ": AWS rejected the change before it checked the permission: "
                                            + fault.code()));
            case THROTTLED, BUSY -> Optional.of(warn(refusals.of(fault)));
            case NOT_FOUND,
                    DENIED,
                    CREDENTIALS,
                    NO_CREDENTIALS,
                    CLOCK,
                    UNREACHABLE,
                    TIMED_OUT,
                    INVALID,
                    WITHHELD ->
                    Optional.of(fail(refusals.of(fault)));
        };
    }
}
