package org.pgwatchdog.daemon.witness;

import java.util.List;
import java.util.Optional;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.bridge.conf.WitnessSettings;
import org.pgwatchdog.vip.aws.api.Partition;
import org.pgwatchdog.vip.aws.iam.PolicyStatement;

/// The least IAM rights for a witness store in S3.
public final class WitnessPolicy {
    private WitnessPolicy() {}

    /// Whether the settings name a store in a bucket.
    public static boolean isNeeded(WatchdogSettings settings) {
        return WitnessSettings.of(settings).orElse(null) instanceof WitnessSettings.Bucket;
    }

    /// The statements; none if the settings name no bucket.
    ///
    /// @param region of the nodes, or `*`
    public static List<PolicyStatement> of(WatchdogSettings settings, String region) {
        if (!(WitnessSettings.of(settings).orElse(null) instanceof WitnessSettings.Bucket bucket)) {
            return List.of();
        }
        String arn = arn(bucket, region);
        return List.of(
                new PolicyStatement(
                        "WitnessStore",
                        List.of("s3:GetObject", "s3:PutObject"),
                        List.of(arn + "/" + bucket.folder() + "/*"),
                        List.of()),
                // Without it, S3 answers "access denied" for an object that does not exist yet.
                new PolicyStatement(
                        "WitnessBucket", List.of("s3:ListBucket"), List.of(arn), List.of()));
    }

    /// The statement for a bucket that is encrypted with a customer managed KMS key; empty if the settings name no bucket.
    /// It allows the key to be used only by S3, and only for the store.
    ///
    /// @param keyArn a valid key ARN, whose region is also that of the bucket
    public static Optional<PolicyStatement> ofKey(WatchdogSettings settings, String keyArn) {
        if (!(WitnessSettings.of(settings).orElse(null) instanceof WitnessSettings.Bucket bucket)) {
            return Optional.empty();
        }
        String region = keyArn.split(":", -1)[3];
        String arn = arn(bucket, region);
        // The name of the service has this suffix in all partitions.
        var byS3 =
                new PolicyStatement.Condition(
                        "StringEquals",
                        "kms:ViaService",
                        List.of("s3." + region + ".amazonaws.com"));
        // The context is the object's ARN, or with an S3 Bucket Key the bucket's.
        var forStore =
                new PolicyStatement.Condition(
                        "StringLike",
                        "kms:EncryptionContext:aws:s3:arn",
                        List.of(arn + "/" + bucket.folder() + "/*", arn));
        return Optional.of(
                new PolicyStatement(
                        "WitnessKey",
                        List.of("kms:Decrypt", "kms:GenerateDataKey"),
                        List.of(keyArn),
                        List.of(byS3, forStore)));
    }

    private static String arn(WitnessSettings.Bucket bucket, String region) {
        return "arn:" + Partition.of(region).id() + ":s3:::" + bucket.name();
    }
}
