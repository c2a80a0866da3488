package org.pgwatchdog.tools.doctor.aws;

import java.net.InetAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.bridge.conf.AwsSettings;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.core.model.NodeAddress;
import org.pgwatchdog.daemon.wiring.AwsWiring;
import org.pgwatchdog.tools.doctor.check.CheckLimits;
import org.pgwatchdog.vip.aws.AnswerDevice;
import org.pgwatchdog.vip.aws.AwsAccess;
import org.pgwatchdog.vip.aws.AwsVipSettings;

/// What the AWS checks need to know.
///
/// @param vip the settings of the configured methods
/// @param aws the endpoints and the availability zone
/// @param prefixLength `vip_prefix_length`
/// @param nodeHosts `hostname<N>` of all nodes, whose addresses count as the cluster's
/// @param access the access to AWS
/// @param clock this host's clock
/// @param answers determines the device through which this host answers
public record AwsSubject(
        AwsVipSettings vip,
        AwsSettings aws,
        int prefixLength,
        List<String> nodeHosts,
        AwsAccess access,
        InstantSource clock,
        AnswerDevice answers) {
    public AwsSubject {
        nodeHosts = List.copyOf(nodeHosts);
    }

    /// The subject of checks that share the time limit `limit`.
    public static AwsSubject of(
            WatchdogSettings settings,
            Optional<InetAddress> address,
            Duration limit,
            InstantSource clock,
            AnswerDevice answers) {
        return new AwsSubject(
                AwsWiring.settingsOf(settings.vip(), settings.aws(), address),
                settings.aws(),
                settings.vip().prefixLength(),
                settings.cluster().nodes().stream().map(NodeAddress::host).toList(),
                AwsWiring.access(
                        settings.aws(), CheckLimits.share(limit, CheckLimits.AWS_FIRST_CALL)),
                clock,
                answers);
    }
}
