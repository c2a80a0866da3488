package org.pgwatchdog.tools.doctor.aws;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.pgwatchdog.tools.doctor.check.Check;
import org.pgwatchdog.tools.doctor.check.CheckFinding;
import org.pgwatchdog.vip.TimeBudget;
import org.pgwatchdog.vip.aws.AwsProblem.Code;
import org.pgwatchdog.vip.aws.AwsVipSettings;
import org.pgwatchdog.vip.aws.ElasticIp;
import org.pgwatchdog.vip.aws.HostedRecord;
import org.pgwatchdog.vip.aws.RouteTables;
import org.pgwatchdog.vip.aws.imds.InstanceMetadata;

/// The checks for the configured AWS methods. Owns their connections.
public final class AwsChecks implements AutoCloseable {
    /// The checks whose result depends on the address, and not only on the host.
    private static final Set<String> OF_ADDRESS =
            Set.of(
                    "aws-vip-range",
                    "aws-route-tables",
                    "aws-coverage",
                    "aws-secondary-range",
                    "aws-eip",
                    "aws-dns",
                    "aws-rights");

    private final AwsCheckContext scene;
    private final boolean fix;
    private final TimeBudget time;

    /// @param time the time limit of the whole run
    /// @param fix whether to repair problems whose repair is harmless
    public AwsChecks(AwsSubject subject, TimeBudget time, boolean fix) {
        this.scene = new AwsCheckContext(subject, time);
        this.time = time;
        this.fix = fix;
    }

    /// All checks, in the order of the report.
    public List<Check> all() {
        AwsSubject subject = scene.subject();
        AwsVipSettings vip = subject.vip();
        var refusals = new Refusals(scene);
        var endpoint = new EndpointCheck(scene, time);
        var eni = new InterfaceChecks(scene, refusals, fix);
        Optional<RouteTableChecks> routes =
                vip.routeTable()
                        .map(of ->
                                new RouteTableChecks(
                                        scene,
                                        refusals,
                                        new RouteTables(of, vip.address().orElseThrow())));
        Supplier<Optional<String>> ec2 = scene::blocked;
        Supplier<Optional<String>> ownInterface = scene::interfaceUnknown;
        var checks = new ArrayList<Check>();
        checks.add(new Check("aws-metadata", new MetadataCheck(scene)::look));
        checks.add(new Check("aws-region", new RegionCheck(scene)::look));
        checks.add(new Check("aws-credentials", _ -> new CredentialsCheck(scene).look().alone()));
        checks.add(new Check("aws-endpoint", _ -> endpoint.reachable().alone()));
        checks.add(new Check("aws-clock", _ -> endpoint.clock().alone()));
        checks.add(new Check("aws-interface", unless(ec2, eni::attached)));
        routes.ifPresent(known -> {
            checks.add(
                    new Check(
                            "aws-source-dest-check",
                            unless(
                                    ownInterface,
                                    () -> eni.sourceDestCheck(known.routes().settings()))));
            var range = new VipRangeCheck(scene, refusals, vip.address().orElseThrow());
            checks.add(new Check("aws-vip-range", unless(ec2, range::outside)));
            checks.add(
                    new Check(
                            "aws-route-tables",
                            unless(() -> ec2.get().or(scene::misplaced), known::look)));
            var coverage = new CoverageCheck(scene, refusals, known);
            checks.add(
                    new Check(
                            "aws-coverage",
                            unless(() -> ownInterface.get().or(scene::misplaced), coverage::look)));
        });
        if (vip.secondaryAddress()) {
            var range = new VipRangeCheck(scene, refusals, vip.address().orElseThrow());
            checks.add(new Check("aws-secondary-range", unless(ownInterface, range::inside)));
        }
        vip.elasticIp()
                .ifPresent(of -> {
                    var eip = new ElasticIpCheck(scene, refusals, new ElasticIp(of));
                    checks.add(new Check("aws-eip", unless(ownInterface, eip::look)));
                });
        vip.route53()
                .ifPresent(of -> {
                    var zone = new HostedZoneCheck(scene, refusals, new HostedRecord(of));
                    checks.add(new Check("aws-dns", unless(ec2, zone::look)));
                });
        var rights = new RightsCheck(scene, refusals, routes);
        checks.add(new Check("aws-rights", unless(ownInterface, rights::look)));
        var zone = new ZoneCheck(scene, refusals, subject.aws().availabilityZone());
        checks.add(
                Check.when(
                        subject.aws().azCheck() || !subject.aws().availabilityZone().isEmpty(),
                        "aws_az_check is off",
                        "aws-zone",
                        unless(ec2, zone::look)));
        return checks.stream()
                .map(check -> check.id().equals("aws-endpoint") ? check : patient(check))
                .toList();
    }

    /// The checks that are repeated for the primary address, with the prefix `primary-` in their ids.
    public List<Check> ofPrimaryAddress() {
        return all().stream()
                .filter(check -> OF_ADDRESS.contains(check.id()))
                .map(check -> new Check("primary-" + check.id(), check.body()))
                .toList();
    }

    /// A check that is skipped if something is missing that it needs.
    ///
    /// @param missing what, and which check says more; empty if nothing
    private static Check.Body unless(
            Supplier<Optional<String>> missing, Supplier<List<CheckFinding>> look) {
        return _ -> missing.get().map(why -> CheckFinding.skipped(why).alone()).orElseGet(look);
    }

    /// The same check, but undecided instead of failed if a slow EC2 or the metadata service has not answered in time.
    private Check patient(Check check) {
        return new Check(
                check.id(),
                left ->
                        check.body().look(left).stream()
                                .map(found -> isLate(found) ? found.asTimeout() : found)
                                .toList());
    }

    /// Other timeouts remain failures, because a missing route to an endpoint shows only as a timeout.
    private boolean isLate(CheckFinding found) {
        int code = found.code().orElse(0);
        boolean isTimeout = code == Code.TIMEOUT.number() || code == Code.TIMEOUT.warning();
        boolean isOfMetadata = InstanceMetadata.isTimeoutIn(found.text());
        return found.isBad() && (isOfMetadata || (isTimeout && scene.lacksTime()));
    }

    @Override
    public void close() {
        scene.close();
    }
}
