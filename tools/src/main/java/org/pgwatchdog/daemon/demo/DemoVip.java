package org.pgwatchdog.daemon.demo;

import java.io.IOException;
import java.util.List;
import org.pgwatchdog.daemon.client.Status;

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
}
