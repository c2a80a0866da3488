package org.pgwatchdog.core.message;

import java.util.Optional;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.WatchdogState;

/// What a node reports about itself in ADD NODE and NODE INFO (protocol v4, 7.2). The digest of the key is not
/// included: the codec computes and checks it.
///
/// @param pgpoolVersion `PGPOOL_VERSION`, empty if the sender gave none; natives keep 9 characters
/// @param dataVersionMajor 1 if the sender gave none
/// @param dataVersionMinor 0 if the sender gave none
/// @param state the sender's state
/// @param wdPort its `wd_port<N>`
/// @param pgpoolPort its `pgpool_port<N>`
/// @param priority its `wd_priority`, -1 while resigning
/// @param nodeId its id; empty from releases before 4.2
/// @param nodeName text for people, not an identity
/// @param hostName its `hostname<N>`
/// @param delegateIp `VIP`, may be empty
/// @param standing empty from releases that send `StartupTimeSecs` (up to 3.5.6 / 3.6.2)
/// @param lifecheckStarted empty if the sender did not say (before the branch after 4.7)
/// @param extension present if the sender is a pgwatchdog node
public record NodeInfo(
        String pgpoolVersion,
        int dataVersionMajor,
        int dataVersionMinor,
        WatchdogState state,
        int wdPort,
        int pgpoolPort,
        int priority,
        Optional<NodeId> nodeId,
        String nodeName,
        String hostName,
        String delegateIp,
        Optional<Standing> standing,
        Optional<Boolean> lifecheckStarted,
        Optional<PeerExtension> extension) {

    /// The same node with another [Standing].
    public NodeInfo standing(Standing now) {
        return standing(now, extension);
    }

    /// The same node with another [Standing] and extension.
    public NodeInfo standing(Standing now, Optional<PeerExtension> beyond) {
        return with(state, now, beyond);
    }

    /// The same node after its beacon.
    public NodeInfo leading(PeerMessage.IAmLeader beacon) {
        return with(beacon.state(), beacon.standing(), beacon.extension());
    }

    private NodeInfo with(WatchdogState newState, Standing now, Optional<PeerExtension> beyond) {
        return new NodeInfo(
                pgpoolVersion,
                dataVersionMajor,
                dataVersionMinor,
                newState,
                wdPort,
                pgpoolPort,
                priority,
                nodeId,
                nodeName,
                hostName,
                delegateIp,
                Optional.of(now),
                lifecheckStarted,
                beyond);
    }

    /// True if the sender understands the service message REQUIRE TO RELOAD (protocol v4, 2.4).
    public boolean understandsReload() {
        return dataVersionMajor >= 1 && dataVersionMinor >= 1;
    }

    /// Whether the sender is a built-in watchdog that has just started. It sends no heartbeats, and its Pgpool-II answers no
    /// queries, until it has joined the cluster.
    public boolean isStartingNative() {
        return state == WatchdogState.LOADING && extension.isEmpty();
    }
}
