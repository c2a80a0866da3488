package org.pgwatchdog.tools.demo;

import java.util.List;

/// The method that moves the virtual IP of the demonstration.
public sealed interface DemoVariant {
    /// The configured commands, which work on any host.
    record ByCommand() implements DemoVariant {}

    /// An AWS route, simulated by the AWS stand-in.
    ///
    /// @param standIn the command that runs the stand-in, without its last argument, the file that describes the
    /// simulated AWS
    record ByRouteTable(List<String> standIn) implements DemoVariant {
        public ByRouteTable {
            standIn = List.copyOf(standIn);
        }
    }

    /// The parts that are simulated, one per line.
    default List<String> standsIn() {
        String relay = "for each Pgpool-II, a plain TCP relay to the primary that its node knows.";
        return switch (this) {
            case ByCommand _ ->
                    List.of(
                            "one loopback port for the virtual IP (moved by if_up_cmd/if_down_cmd),",
                            relay);
            case ByRouteTable _ ->
                    List.of(
                            "AWS, with EC2, its metadata service and its network: three",
                            "instances in three zones, and the path of a client's packets to",
                            AwsVip.ADDRESS + " through the route table of the client's subnet;",
                            "no address is added to this host's interfaces, because the nodes share it;",
                            relay);
        };
    }
}
