package org.pgwatchdog.tools.demo;

import java.io.IOException;
import java.net.NetworkInterface;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.tools.client.Status;

/// The virtual IP of the demonstration: the port for the client, and the configuration by which the nodes move the
/// address.
interface DemoVip extends AutoCloseable {
    /// The loopback port that leads to the pgpool of the node with the virtual IP.
    int port();

    /// The lines for a node's configuration.
    List<String> settings(int node);

    /// Whether a node with this status is prepared for a takeover.
    boolean isPrepared(Status status);

    /// Adds the events of the move to the timeline.
    void addTo(DemoTimeline timeline) throws IOException;

    /// Suggestions for further experiments, shown if the cluster keeps running.
    List<String> invitation();

    @Override
    void close() throws IOException;

    /// An interface of this host with an address in the same /24 network.
    static Optional<NetworkInterface> interfaceNear(String address) throws IOException {
        String prefix = address.substring(0, address.lastIndexOf('.') + 1);
        return NetworkInterface.networkInterfaces()
                .filter(each ->
                        each.inetAddresses()
                                .anyMatch(one -> one.getHostAddress().startsWith(prefix)))
                .findFirst();
    }
}
