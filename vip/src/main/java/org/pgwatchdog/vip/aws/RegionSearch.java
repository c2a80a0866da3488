package org.pgwatchdog.vip.aws;

import java.util.Optional;
import java.util.function.Supplier;
import org.pgwatchdog.vip.Region;
import org.pgwatchdog.vip.aws.api.ApiResult;
import org.pgwatchdog.vip.aws.imds.InstanceMetadata;

/// Finds out the region: the configured one, otherwise the one that this host names, otherwise that of the instance.
///
/// @param configured `aws_region`, empty to find it out
/// @param host the region that the environment or the profile of this host names. Called at each search; the first call
/// may take a while, because it loads the SDK
public record RegionSearch(String configured, Supplier<Optional<Region>> host) {
    /// The origin of a region that was read from the instance metadata.
    public static final String INSTANCE = "the instance metadata";

    /// A search that does not look at the environment and the profile of this host.
    public RegionSearch(String configured) {
        this(configured, Optional::empty);
    }

    /// The region, if it is known without the instance metadata.
    public Optional<Region> named() {
        return configured.isEmpty()
                ? host.get()
                : Optional.of(new Region(configured, "aws_region"));
    }

    ApiResult<Region> find(InstanceMetadata metadata, Deadline deadline) {
        Optional<Region> named = named();
        return named.isPresent()
                ? ApiResult.done(named.get())
                : metadata.region(deadline.remaining()).map(name -> new Region(name, INSTANCE));
    }
}
