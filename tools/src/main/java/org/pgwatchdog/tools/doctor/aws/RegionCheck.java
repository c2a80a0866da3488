package org.pgwatchdog.tools.doctor.aws;

import static org.pgwatchdog.tools.doctor.aws.Findings.warning;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.ok;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.skipped;

import java.util.List;
import java.util.Optional;
import org.pgwatchdog.tools.doctor.check.CheckFinding;
import org.pgwatchdog.tools.doctor.check.CheckLimits;
import org.pgwatchdog.vip.Region;
import org.pgwatchdog.vip.TimeBudget;
import org.pgwatchdog.vip.aws.AwsProblem.Code;
import org.pgwatchdog.vip.aws.AwsVipSettings;
import org.pgwatchdog.vip.aws.Place;
import org.pgwatchdog.vip.aws.api.ApiResult;

/// `aws-region`: the region that this node uses, where it was configured, and whether the instance is in it.
record RegionCheck(AwsCheckContext scene) {
    List<CheckFinding> look(TimeBudget time) {
        Optional<Region> named = scene.region().named();
        if (named.isEmpty()) {
            return (scene.place() instanceof ApiResult.Done<Place>(var here)
                            ? ok(here.region() + ", from " + here.regionOrigin())
                            : skipped(
                                    "no region is configured, and the instance's is not known: see"
                                            + " aws-metadata"))
                    .alone();
        }
        Region region = named.get();
        String said = region.name() + ", from " + region.origin();
        Optional<String> elsewhere =
                Optional.of(scene.subject().vip())
                        .filter(RegionCheck::needsItsOwnRegion)
                        .flatMap(_ -> instance(time))
                        .filter(own -> !own.equals(region.name()));
        return elsewhere
                .map(own ->
                        warning(
                                Code.MISPLACED,
                                said + ", but this instance is in " + own,
                                "set aws_region = '"
                                        + own
                                        + "', or correct the region where it is defined"))
                .orElseGet(() -> ok(said))
                .alone();
    }

    /// Whether a configured method only works in the instance's own region. Route 53 works from everywhere.
    private static boolean needsItsOwnRegion(AwsVipSettings vip) {
        return vip.routeTable().isPresent()
                || vip.elasticIp().isPresent()
                || vip.secondaryAddress();
    }

    private Optional<String> instance(TimeBudget time) {
        return scene.metadata()
                .region(CheckLimits.share(time.limit(), CheckLimits.METADATA))
                .answer();
    }
}
