package org.pgwatchdog.tools.client;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.bridge.conf.Endpoint;
import org.pgwatchdog.bridge.conf.WatchdogSettings;

/// A port on which a program of the node listens.
///
/// @param key the parameter that sets it
/// @param protocol `TCP` or `UDP`
/// @param host empty for all addresses
/// @param isNeeded whether the program does not start without it
public record NodePort(
        String key, String protocol, Optional<String> host, int number, boolean isNeeded) {
    /// The ports of the daemon.
    ///
    /// @param peerKey the name of this node's `wd_port`
    /// @param heartbeatKey the name of this node's `heartbeat_port`
    public static List<NodePort> ofDaemon(
            WatchdogSettings settings, String peerKey, String heartbeatKey) {
        var ports = new ArrayList<NodePort>();
        ports.add(
                new NodePort(
                        peerKey,
                        "TCP",
                        settings.peers().listenAddress(),
                        settings.peers().listenPort(),
                        true));
        settings.control().httpListen().ifPresent(at -> ports.add(optional("http_listen", at)));
        settings.control().leaderListen().ifPresent(at -> ports.add(optional("leader_listen", at)));
        settings.databaseCheckListen()
                .ifPresent(at -> ports.add(optional("database_check_listen", at)));
        settings.bridge().pcpListen().ifPresent(at -> ports.add(optional("bridge_pcp_listen", at)));
        if (settings.lifecheck().method() == WatchdogSettings.LifecheckMethod.HEARTBEAT) {
            for (var listener : settings.heartbeat().listeners()) {
                ports.add(
                        new NodePort(
                                heartbeatKey,
                                "UDP",
                                listener.address(),
                                settings.heartbeat().port(),
                                true));
            }
        }
        return ports;
    }

    private static NodePort optional(String key, Endpoint at) {
        return new NodePort(
                key,
                "TCP",
                Optional.of(at.host()).filter(host -> !host.equals("*")),
                at.port(),
                false);
    }

    public String text() {
        return protocol + " " + number + " (" + key + ")";
    }
}
