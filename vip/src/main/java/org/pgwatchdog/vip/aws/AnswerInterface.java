package org.pgwatchdog.vip.aws;

import java.util.Optional;
import org.pgwatchdog.vip.aws.imds.InstanceMetadata;

/// Finds the AWS network interface through which this host answers clients in other subnets.
interface AnswerInterface {
    /// Its id; empty if it is the interface that routes lead to, or if it is unknown.
    Optional<String> other(Place here, Deadline deadline);

    /// Finds the interface by the MAC address of a device.
    static AnswerInterface of(AnswerDevice device, InstanceMetadata metadata) {
        return (here, deadline) ->
                device.mac()
                        .filter(mac -> !mac.equals(here.mac()))
                        .flatMap(mac -> metadata.interfaceId(mac, deadline.remaining()).answer())
                        .filter(id -> !id.equals(here.interfaceId()));
    }
}
