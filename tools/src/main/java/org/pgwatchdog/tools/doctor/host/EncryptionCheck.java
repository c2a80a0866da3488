package org.pgwatchdog.tools.doctor.host;

import static org.pgwatchdog.tools.doctor.check.CheckFinding.ok;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.skipped;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.warn;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.pgwatchdog.bridge.conf.PeerTlsMode;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.core.model.NodeAddress;
import org.pgwatchdog.daemon.peer.KnownPeers;
import org.pgwatchdog.tools.doctor.check.Check;
import org.pgwatchdog.tools.doctor.check.CheckFinding;

/// `encryption`: which peers use TLS, and whether a peer that has used it is held to it.
final class EncryptionCheck {
    private EncryptionCheck() {}

    static Check of(WatchdogSettings settings, DaemonView daemon) {
        return Check.when(
                !settings.auth().key().isEmpty()
                        && settings.peers().protocol() == WatchdogSettings.Protocol.V4
                        && !settings.cluster().remotes().isEmpty(),
                "TLS needs peers, wd_authkey and the protocol of Pgpool-II 3.5 or later",
                "encryption",
                _ -> look(settings, daemon).alone());
    }

    private static CheckFinding look(WatchdogSettings settings, DaemonView daemon) {
        if (daemon.status().isEmpty()) {
            return skipped("needs the running daemon, which knows the other nodes");
        }
        try (KnownPeers known =
                KnownPeers.read(
                        settings.control().stateDirectory(),
                        settings.cluster().localAddress().wdPort())) {
            return finding(settings.peerTls(), settings.cluster().remotes(), known::kindOf);
        }
    }

    /// A peer without TLS is no warning, because mixed clusters are supported.
    static CheckFinding finding(
            PeerTlsMode mode,
            List<NodeAddress> peers,
            Function<NodeAddress, Optional<KnownPeers.Kind>> kinds) {
        String text =
                peers.stream()
                        .map(peer ->
                                "node "
                                        + peer.id()
                                        + kinds.apply(peer)
                                                .map(EncryptionCheck::describe)
                                                .orElse(" has not connected yet"))
                        .collect(Collectors.joining("; "));
        return mode == PeerTlsMode.OPTIONAL
                ? warn(
                        "peer_tls is 'optional', so a replayed handshake can impersonate any node; "
                                + text,
                        "remove the setting and reload when the downgrade is complete")
                : ok(text);
    }

    private static String describe(KnownPeers.Kind kind) {
        return switch (kind) {
            case TLS -> " uses TLS";
            case PLAINTEXT -> " is not encrypted (an earlier pgwatchdog)";
            case BUILTIN -> " is not encrypted (a built-in watchdog)";
        };
    }
}
