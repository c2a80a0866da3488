package org.pgwatchdog.vip.aws.iam;

import static org.pgwatchdog.vip.aws.imds.InstanceMetadata.ofInterface;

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
        var metadata = InstanceMetadata.at(imds);
        var time = new TimeLimit(limit);
        return metadata.text("mac", time.remaining())
                .then(mac -> network(metadata, mac, time))
                .answer()
                .orElse(Network.UNKNOWN);
    }

    private static ApiResult<Network> network(
            InstanceMetadata metadata, String mac, TimeLimit time) {
        return metadata.text(ofInterface(mac, "vpc-id"), time.remaining())
                .then(vpc ->
                        metadata.text(ofInterface(mac, "subnet-id"), time.remaining())
                                .map(subnet -> new Network(vpc, subnet)));
    }

    /// Blocks for at most the limit.
    ///
    /// @param imds another address of the metadata
    /// @return empty if this is no instance, or the metadata cannot be read
    public static Optional<Arns> find(Optional<URI> imds, Duration limit) {
        var metadata = InstanceMetadata.at(imds);
        var time = new TimeLimit(limit);
        return metadata.text("mac", time.remaining())
                .then(mac -> metadata.text(ofInterface(mac, "owner-id"), time.remaining()))
                .then(account ->
                        metadata.region(time.remaining()).map(region -> new Arns(region, account)))
                .answer();
    }
}
