package org.pgwatchdog.daemon.doctor.aws;

import java.time.InstantSource;
import java.util.List;
import org.pgwatchdog.bridge.conf.AwsSettings;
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
}
