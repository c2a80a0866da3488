package org.pgwatchdog.vip.aws.iam;

import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.vip.aws.api.ApiResult;
import org.pgwatchdog.vip.aws.imds.InstanceMetadata;

/// Finds out the account and region of this instance from its metadata.
public final class InstanceAccount {
    private InstanceAccount() {}

    /// The networks of an instance.
    ///
    /// @param vpcId empty if unknown
    /// @param subnetId of the primary interface; empty if unknown
    public record Network(String vpcId, String subnetId) {
        public static final Network UNKNOWN = new Network("", "");
    }

    /// The networks of this instance. Blocks for at most the limit.
    ///
    /// @param imds another address of the metadata
    public static Network network(Optional<URI> imds, Duration limit) {
        var metadata = new InstanceMetadata(imds.orElse(InstanceMetadata.ADDRESS));
        var time = new TimeLimit(limit);
        ApiResult<Network> found =
                metadata.text("mac", time.remaining())
                        .map(mac -> "network/interfaces/macs/" + mac)
                        .then(at ->
                                metadata.text(at + "/vpc-id", time.remaining())
                                        .then(vpc ->
                                                metadata.text(at + "/subnet-id", time.remaining())
                                                        .map(subnet -> new Network(vpc, subnet))));
        return switch (found) {
            case ApiResult.Done<Network>(var network) -> network;
            case ApiResult.Failed<Network> _ -> Network.UNKNOWN;
        };
    }

    /// Blocks for at most the limit.
    ///
    /// @param imds another address of the metadata
    /// @return empty if this is no instance, or the metadata cannot be read
    public static Optional<Arns> find(Optional<URI> imds, Duration limit) {
        var metadata = new InstanceMetadata(imds.orElse(InstanceMetadata.ADDRESS));
        var time = new TimeLimit(limit);
        ApiResult<Arns> found =
                metadata.text("mac", time.remaining())
                        .then(mac ->
                                metadata.text(
                                        "network/interfaces/macs/" + mac + "/owner-id",
                                        time.remaining()))
                        .then(account ->
                                metadata.text("placement/region", time.remaining())
                                        .map(region -> new Arns(region, account)));
        return switch (found) {
            case ApiResult.Done<Arns>(var arns) -> Optional.of(arns);
            case ApiResult.Failed<Arns> _ -> Optional.empty();
        };
    }
}
