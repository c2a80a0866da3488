package org.pgwatchdog.daemon.peer;

import java.net.InetAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import org.pgwatchdog.core.model.NodeAddress;
import org.pgwatchdog.core.model.NodeId;

/// The addresses of hosts that were found to run as a node which another host already is. Thread-safe.
///
/// An address is remembered until a connection from it is admitted, so that a clone cannot take the place of a node that is
/// restarting or has failed.
public final class DuplicateHosts {
    /// The number of addresses that are remembered. One more replaces the one that has been silent the longest.
    private static final int ADDRESSES_MAX = 256;

    /// How long after its last attempt to connect a duplicate is reported.
    private static final Duration REPORTED = Duration.ofMinutes(2);

    private final SequencedMap<Claim, Long> refusedNanos = new LinkedHashMap<>();
    private final Map<String, List<String>> resolved = new HashMap<>();

    private record Claim(NodeId node, String address) {}

    DuplicateHosts() {}

    /// Whether what comes from this address in the name of that node must be ignored.
    public synchronized boolean isDuplicate(NodeId node, InetAddress source) {
        return !refusedNanos.isEmpty() && contains(node, PeerConnection.textOf(source));
    }

    /// The addresses of the duplicates of a node that have recently tried to connect.
    public synchronized List<String> recent(NodeId node) {
        return refusedNanos.entrySet().stream()
                .filter(entry -> entry.getKey().node().equals(node))
                .filter(entry -> System.nanoTime() - entry.getValue() < REPORTED.toNanos())
                .map(entry -> entry.getKey().address())
                .sorted()
                .toList();
    }

    synchronized boolean contains(NodeId node, String address) {
        return refusedNanos.containsKey(new Claim(node, address));
    }

    synchronized void add(NodeId node, String address) {
        refusedNanos.putLast(new Claim(node, address), System.nanoTime());
        if (refusedNanos.size() > ADDRESSES_MAX) {
            refusedNanos.pollFirstEntry();
        }
    }

    synchronized void remove(NodeId node, String address) {
        refusedNanos.remove(new Claim(node, address));
    }

    /// Notes the addresses to which the host name of a peer has just been resolved.
    synchronized void resolved(String host, List<InetAddress> addresses) {
        resolved.put(host, addresses.stream().map(PeerConnection::textOf).toList());
    }

    /// Whether the configured name of the node led to this address when it was last dialed.
    synchronized boolean isConfigured(NodeAddress node, String address) {
        return resolved.getOrDefault(node.host(), List.of()).contains(address);
    }
}
