package org.pgwatchdog.bridge.conf;

import java.util.stream.Stream;

/// The keys that describe a node, under the names of today and under those of Pgpool-II 3.2 to 4.1.
///
/// Today all nodes are in one numbered list. An old file has plain names for its own node, and numbered ones for the other
/// nodes and for the paths of the heartbeat to them. Its own node counts as node 0 here, and the other node N as node N + 1.

public enum NodeKey {
    HOST("hostname", "wd_hostname", "other_pgpool_hostname"),
    WD_PORT("wd_port", "wd_port", "other_wd_port"),
    PGPOOL_PORT("pgpool_port", "port", "other_pgpool_port"),
    /// An old file does not say where the heartbeats to its own node go.
    HEARTBEAT_HOST("heartbeat_hostname", "", "heartbeat_destination"),
    HEARTBEAT_PORT("heartbeat_port", "wd_heartbeat_port", "heartbeat_destination_port");

    private final String today;
    private final String own;
    private final String other;

    NodeKey(String today, String own, String other) {
        this.today = today;
        this.own = own;
        this.other = other;
    }

    /// The name of today, without the node's number.
    public String today() {
        return today;
    }

    /// The old name for the file's own node.
    public String own() {
        return own;
    }

    /// The old name for the other nodes or the paths to them, without its index.
    String other() {
        return other;
    }

    /// The old key of a node; not for the heartbeat, whose paths have numbers of their own.
    public String old(int node) {
        return node == 0 ? own : other + (node - 1);
    }

    /// Whether this is one of the names of today, without a number.
    static boolean isToday(String name) {
        return Stream.of(values()).anyMatch(key -> key.today.equals(name));
    }
}
