package org.pgwatchdog.tools.demo;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;

/// Loopback ports that were free when they were chosen, by node id.
record DemoPorts(
        List<Integer> watchdogs,
        List<Integer> pools,
        List<Integer> heartbeats,
        List<Integer> http) {
    static DemoPorts free(int nodes) throws IOException {
        List<Integer> tcp = freeTcp(3 * nodes);
        return new DemoPorts(
                tcp.subList(0, nodes),
                tcp.subList(nodes, 2 * nodes),
                freeUdp(nodes),
                tcp.subList(2 * nodes, 3 * nodes));
    }

    /// That many ports for TCP. All are held until the last is chosen, so that they differ.
    static List<Integer> freeTcp(int count) throws IOException {
        List<ServerSocket> held = new ArrayList<>();
        try {
            while (held.size() < count) {
                held.add(new ServerSocket(0, 0, InetAddress.getLoopbackAddress()));
            }
            return held.stream().map(ServerSocket::getLocalPort).toList();
        } finally {
            for (ServerSocket socket : held) {
                socket.close();
            }
        }
    }

    private static List<Integer> freeUdp(int count) throws IOException {
        List<DatagramSocket> held = new ArrayList<>();
        try {
            while (held.size() < count) {
                held.add(new DatagramSocket(0, InetAddress.getLoopbackAddress()));
            }
            return held.stream().map(DatagramSocket::getLocalPort).toList();
        } finally {
            held.forEach(DatagramSocket::close);
        }
    }

    int watchdog(int node) {
        return watchdogs.get(node);
    }

    int pool(int node) {
        return pools.get(node);
    }
}
