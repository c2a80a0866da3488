package org.pgwatchdog.daemon.witness;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.pgwatchdog.bridge.conf.AwsSettings;
import org.pgwatchdog.bridge.conf.WitnessSettings;
import org.pgwatchdog.daemon.wiring.AwsWiring;
import org.pgwatchdog.vip.Region;
import org.pgwatchdog.vip.aws.api.ApiResult;
import org.pgwatchdog.vip.aws.sdk.ClientSettings;
import org.pgwatchdog.vip.aws.sdk.Identity;
import org.pgwatchdog.vip.aws.sdk.SdkS3;

/// Registers in a folder of a bucket. Each is an object, and its ETag is the version.
///
/// @param quotes whether `If-Match` has the ETag in quotes, as HTTP requires. Some releases of Ceph RGW compare the header
///     with the ETag without its quotes, and so refuse every such write.
record BucketRegisters(SdkS3 s3, String folder, boolean quotes) implements Registers {
    /// The longest wait for a connection or for the instance metadata.
    private static final Duration LIMIT = Duration.ofSeconds(2);

    /// What stores other than AWS accept if they have no regions.
    private static final String ANY_REGION = "us-east-1";

    /// Loads the SDK, and may ask the instance metadata for the region.
    static Registers open(WitnessSettings.Bucket bucket, AwsSettings aws) throws IOException {
        var settings =
                new ClientSettings(
                        region(bucket, aws),
                        Optional.empty(),
                        Optional.empty(),
                        aws.stsEndpoint(),
                        aws.imdsEndpoint(),
                        "",
                        LIMIT,
                        new Identity(aws.identity().profile(), "", "", ""));
        return new BucketRegisters(
                new SdkS3(settings, bucket.endpoint(), bucket.name()), bucket.folder(), true);
    }

    private static String region(WitnessSettings.Bucket bucket, AwsSettings aws)
            throws IOException {
        Optional<Region> named = AwsWiring.access(aws, LIMIT).search(aws.region()).named();
        if (named.isPresent() || bucket.endpoint().isPresent()) {
            return named.map(Region::name).orElse(ANY_REGION);
        }
        return switch (AwsWiring.metadata(aws).text("placement/region", LIMIT)) {
            case ApiResult.Done<String>(String name) -> name.strip();
            case ApiResult.Failed<String>(var fault) ->
                    throw new IOException("aws_region is not set, and " + fault.text());
        };
    }

    @Override
    public Optional<Value> read(String name) throws IOException {
        return s3.get(folder + "/" + name)
                .map(stored -> new Value(stored.etag(), stored.text().strip()));
    }

    @Override
    public Optional<String> replace(String name, Optional<String> version, String text)
            throws IOException {
        return s3.put(folder + "/" + name, version.map(this::condition), text + "\n");
    }

    private String condition(String etag) {
        return quotes ? etag : etag.replaceFirst("^\"([\\w-]+)\"$", "$1");
    }

    @Override
    public Optional<Registers> alternative() {
        return quotes ? Optional.of(new BucketRegisters(s3, folder, false)) : Optional.empty();
    }

    @Override
    public void close() {
        s3.close();
    }
}
