package org.pgwatchdog.tools.doctor.aws;

import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pgwatchdog.bridge.conf.AwsSettings;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.tools.doctor.check.CheckFinding;
import org.pgwatchdog.tools.doctor.check.Result;
import org.pgwatchdog.vip.TimeBudget;
import org.pgwatchdog.vip.aws.AnswerDevice;
import org.pgwatchdog.vip.aws.AwsProblem;
import org.pgwatchdog.vip.aws.AwsProblem.Code;
import org.pgwatchdog.vip.aws.AwsVipSettings;
import org.pgwatchdog.vip.aws.ElasticIp;
import org.pgwatchdog.vip.aws.HostedRecord;
import org.pgwatchdog.vip.aws.Place;
import org.pgwatchdog.vip.aws.RouteTables;
import org.pgwatchdog.vip.aws.VpcRanges;
import org.pgwatchdog.vip.aws.api.ApiFault;
import org.pgwatchdog.vip.aws.api.ApiResult;
import org.pgwatchdog.vip.aws.api.FaultKind;
import org.pgwatchdog.vip.aws.api.RouteTable;
import org.pgwatchdog.vip.aws.api.TableQuery;
import org.pgwatchdog.vip.aws.iam.Arns;
import org.pgwatchdog.vip.aws.iam.InstanceAccount;
import org.pgwatchdog.vip.aws.iam.LeastPolicy;
import org.pgwatchdog.vip.aws.iam.PolicyStatement;

/// The work of `setup` at AWS: it applies the checks of `doctor` to a planned configuration, and lists and makes the missing
/// [PreparationCall]s. It sends no dry runs, because emulators of AWS execute them.
public record AwsPreparation(WatchdogSettings settings) {
    /// The time limit for the calls about one address. Later calls fail as timed out.
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private static final Duration METADATA_LIMIT = Duration.ofSeconds(3);
    private static final int TOKEN_ATTEMPTS = 5;

    /// The VPC of this instance.
    ///
    /// @param routeTables the main table, and those that have a subnet or a route to the virtual IP
    public record Vpc(String id, List<String> routeTables) {}

    /// The missing calls, and the problems with their remedies.
    ///
    /// @param isMisconfigured whether an error proves that the settings are wrong, and not only that a call has failed
    public record Outcome(
            List<PreparationCall> calls,
            List<String> warnings,
            List<String> errors,
            boolean isMisconfigured) {}

    /// Finds the VPC of this instance.
    public Vpc findVpc() throws IOException {
        try (AwsCheckContext scene = open(settings)) {
            RouteTables routes = routesOf(scene).orElseThrow();
            return switch (scene.networkInterface()
                    .then(eni -> routes.look(scene, new TableQuery.OfVpc(eni.vpcId())))) {
                case ApiResult.Done<List<RouteTable>>(var tables) ->
                        new Vpc(
                                scene.vpc(),
                                tables.stream()
                                        .filter(table ->
                                                table.main()
                                                        || !table.subnetIds().isEmpty()
                                                        || table.routeTo(routes.cidr()).isPresent())
                                        .map(RouteTable::id)
                                        .sorted()
                                        .toList());
                case ApiResult.Failed<List<RouteTable>>(var fault) -> throw failure(scene, fault);
            };
        }
    }

    /// Checks the resources of both addresses. Changes nothing.
    public Outcome examine() {
        Examination examination = new Examination();
        examination.add(settings, "");
        settings.forPrimaryAddress()
                .ifPresent(primary -> examination.add(primary, "the primary address: "));
        return examination.outcome();
    }

    /// Makes the calls in order, and stops at the first failure. A route that another host has just created is no failure.
    public void execute(List<PreparationCall> calls) throws IOException {
        try (AwsCheckContext scene = open(settings)) {
            for (PreparationCall call : calls) {
                Optional<ApiFault> fault =
                        scene.place()
                                .failure()
                                .or(() -> call.request().apply(scene).failure())
                                .filter(failed -> !failed.is(FaultKind.ROUTE_EXISTS));
                if (fault.isPresent()) {
                    throw failure(scene, fault.get());
                }
            }
        }
    }

    private static final class Examination {
        private final Map<String, PreparationCall> calls = new LinkedHashMap<>();
        private final Map<String, String> warnings = new LinkedHashMap<>();
        private final Map<String, String> errors = new LinkedHashMap<>();
        private boolean isMisconfigured;
        private boolean knowsInterface = true;

        /// Examines one address. What applies to both addresses is reported once.
        void add(WatchdogSettings address, String prefix) {
            try (AwsCheckContext scene = open(address)) {
                var refusals =
                        new Refusals(
                                scene,
                                fault -> {
                                    isMisconfigured |=
                                            fault.is(FaultKind.NOT_FOUND) && scene.isPlaced();
                                    return statementFor(scene, fault);
                                });
                var findings = new ArrayList<CheckFinding>();
                if (knowsInterface) {
                    findings.addAll(new InterfaceChecks(scene, refusals, false).attached());
                    knowsInterface = findings.stream().noneMatch(CheckFinding::isBad);
                }
                if (knowsInterface) {
                    findings.addAll(resources(scene, refusals));
                } else {
                    routesOf(scene)
                            .ifPresent(routes -> findings.addAll(insideVpc(scene, routes.vip())));
                }
                findings.stream()
                        .filter(CheckFinding::isBad)
                        .forEach(found -> report(found, prefix));
            }
        }

        /// The metadata have the CIDR blocks even if EC2 does not answer.
        private static List<CheckFinding> insideVpc(AwsCheckContext scene, InetAddress address) {
            List<String> blocks = scene.place().fold(Place::vpcCidrs, _ -> List.of());
            return VpcRanges.inside(address, blocks, scene.here(Place::vpcId)).stream()
                    .map(CheckFinding::fail)
                    .toList();
        }

        private void report(CheckFinding found, String prefix) {
            boolean isError = found.result() == Result.FAIL;
            int code = found.code().orElse(0);
            isMisconfigured |=
                    isError && code != Code.CALL_FAILED.number() && code != Code.TIMEOUT.number();
            (isError ? errors : warnings)
                    .putIfAbsent(found.text(), prefix + found.text() + "; " + found.remedy());
        }

        private List<CheckFinding> resources(AwsCheckContext scene, Refusals refusals) {
            AwsVipSettings vip = scene.subject().vip();
            var findings = new ArrayList<CheckFinding>();
            routesOf(scene)
                    .ifPresent(routes -> {
                        findings.addAll(new VipRangeCheck(scene, refusals, routes.vip()).outside());
                        var tables = new RouteTableChecks(scene, refusals, routes);
                        findings.addAll(tables.look(true));
                        Stream.concat(
                                        PreparationCall.forInterfaces(scene).stream(),
                                        PreparationCall.forRoutes(
                                                scene, routes, tables.tables().found())
                                                .stream())
                                .forEach(call -> calls.put(call.command(), call));
                    });
            if (vip.secondaryAddress()) {
                findings.addAll(
                        new VipRangeCheck(scene, refusals, vip.address().orElseThrow()).inside());
            }
            vip.elasticIp()
                    .ifPresent(eip ->
                            findings.addAll(
                                    new ElasticIpCheck(scene, refusals, new ElasticIp(eip))
                                            .look()));
            vip.route53()
                    .ifPresent(dns ->
                            findings.addAll(
                                    new HostedZoneCheck(scene, refusals, new HostedRecord(dns))
                                            .look()));
            return findings;
        }

        Outcome outcome() {
            return new Outcome(
                    List.copyOf(calls.values()),
                    List.copyOf(warnings.values()),
                    List.copyOf(errors.values()),
                    isMisconfigured);
        }
    }

    private static AwsCheckContext open(WatchdogSettings address) {
        var scene =
                new AwsCheckContext(
                        AwsSubject.of(
                                address,
                                address.vip().delegateIp().map(InetAddress::ofLiteral),
                                LIMIT,
                                InstantSource.system(),
                                AnswerDevice.SYSTEM),
                        new TimeBudget(LIMIT));
        // A booting instance can miss the short limit for the token, which later requests reuse.
        for (int attempt = 0; attempt < TOKEN_ATTEMPTS; attempt++) {
            if (!scene.metadata().text("mac", METADATA_LIMIT).failedWith(FaultKind.TIMED_OUT)) {
                break;
            }
        }
        return scene;
    }

    private static Optional<RouteTables> routesOf(AwsCheckContext scene) {
        AwsVipSettings vip = scene.subject().vip();
        return vip.routeTable().map(tables -> new RouteTables(tables, vip.address().orElseThrow()));
    }

    private static IOException failure(AwsCheckContext scene, ApiFault fault) {
        AwsProblem problem = new Refusals(scene).of(fault);
        return new IOException(
                problem.cause() + "; " + problem.remedy() + statementFor(scene, fault));
    }

    /// The end of the remedy for a denied call: the statement of `iam-policy` that allows it. Empty for other failures.
    private static String statementFor(AwsCheckContext scene, ApiFault fault) {
        if (!fault.is(FaultKind.DENIED)) {
            return "";
        }
        AwsSettings aws = scene.subject().aws();
        var policy =
                new LeastPolicy(
                        scene.subject().vip(),
                        aws.azCheck(),
                        aws.roleArn(),
                        aws.identity().route53RoleArn(),
                        InstanceAccount.find(aws.imdsEndpoint(), METADATA_LIMIT)
                                .orElse(new Arns("*", "*")),
                        InstanceAccount.network(aws.imdsEndpoint(), METADATA_LIMIT));
        var own = new ArrayList<>(policy.ofNode());
        own.add(policy.ofDoctor(false));
        policy.ofDoctorsFix().ifPresent(own::add);
        return allowing(fault, own, "The instance's role")
                + allowing(fault, policy.ofRole(), policy.roleArn())
                + allowing(fault, policy.ofRoute53Role(), policy.route53RoleArn());
    }

    private static String allowing(ApiFault fault, List<PolicyStatement> statements, String role) {
        return statements.stream()
                .filter(one ->
                        one.actions().stream()
                                .anyMatch(action -> action.endsWith(":" + fault.call())))
                .map(one -> ". " + role + " needs this IAM statement: " + PolicyJson.statement(one))
                .collect(Collectors.joining());
    }
}
