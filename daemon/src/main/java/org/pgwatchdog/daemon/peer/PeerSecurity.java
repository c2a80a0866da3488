package org.pgwatchdog.daemon.peer;

import java.util.Optional;
import org.pgwatchdog.bridge.conf.PeerTlsMode;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.effect.NoticeLevel;
import org.pgwatchdog.core.message.NodeInfo;
import org.pgwatchdog.core.model.NodeAddress;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.daemon.peer.KnownPeers.Kind;
import org.pgwatchdog.daemon.status.NoticeLog;
import org.pgwatchdog.wire.auth.PeerAuthentication;

/// Decides which peers may connect without TLS, and reports failed authentications (docs/operate/security.md). Thread-safe.
///
/// The greeting of a connection without TLS is a constant, which can be recorded and sent again. A peer may therefore never
/// claim more on such a connection than it has had before: neither can a peer that has used TLS go back, nor can a
/// built-in watchdog turn into a pgwatchdog.
public final class PeerSecurity {
    /// The reason for an invalid digest. It is the same in both directions, so that the fault is logged once.
    static final String WRONG_KEY = "it has no wd_authkey or a different one";

    private static final String REMEDY =
            "; if that host was downgraded, set peer_tls = 'optional' here and reload";

    private final PeerAuthentication authentication;
    private final PeerTls tls;
    private final NodeId local;
    private final KnownPeers known;
    private final Notices notices;
    private volatile PeerTlsMode mode;

    /// Receives the events for the operator.
    @FunctionalInterface
    public interface Notices {
        void tell(String code, NoticeLevel level, String text);
    }

    /// @param authentication the cluster's keys, which may change while they are in use
    public PeerSecurity(
            PeerAuthentication authentication,
            NodeId local,
            PeerTlsMode mode,
            KnownPeers known,
            Notices notices) {
        this.authentication = authentication;
        this.tls = new PeerTls(authentication, local);
        this.local = local;
        this.mode = mode;
        this.known = known;
        this.notices = notices;
    }

    /// Applies a reloaded `peer_tls`.
    public void use(PeerTlsMode next) {
        mode = next;
    }

    /// Whether the cluster has a key. Without one, every connection is in plaintext and is trusted.
    boolean hasKey() {
        return authentication.enabled();
    }

    /// Recognizes the peers that use the protocol of Pgpool-II 3.3 and 3.4.
    public ProtocolMismatch mismatch() {
        return new ProtocolMismatch(WatchdogSettings.Protocol.V4, authentication, notices);
    }

    PeerTls tls() {
        return tls;
    }

    /// Whether every connection with this peer must use TLS.
    boolean requiresTls(NodeAddress peer) {
        return hasKey()
                && switch (mode) {
                    case REQUIRED -> true;
                    case AUTO -> is(peer, Kind.TLS);
                    case OPTIONAL -> false;
                };
    }

    private boolean is(NodeAddress peer, Kind kind) {
        return known.kindOf(peer).equals(Optional.of(kind));
    }

    /// The peer has completed a TLS handshake.
    void usedTls(NodeAddress peer) {
        if (known.remember(peer, Kind.TLS)) {
            notices.tell(
                    "PEER_ENCRYPTED",
                    NoticeLevel.INFO,
                    "the connections with " + title(peer) + " use TLS from now on");
        }
    }

    /// Decides about a peer that has sent a valid digest without TLS, and reports a refusal.
    ///
    /// @param source the address of the other end
    /// @return whether the connection may be used
    boolean admitsPlaintext(NodeAddress peer, NodeInfo info, String source) {
        if (!hasKey()) {
            return true;
        }
        Kind claimed = info.extension().isPresent() ? Kind.PLAINTEXT : Kind.BUILTIN;
        if (requiresTls(peer)) {
            lacksTls(peer, source);
            return false;
        }
        if (claimed == Kind.PLAINTEXT && mode == PeerTlsMode.AUTO && is(peer, Kind.BUILTIN)) {
            failed(
                    source,
                    title(peer)
                            + " was a built-in watchdog, and now claims to be a pgwatchdog without TLS"
                            + "; install the current release there, or set peer_tls = 'optional' here and reload");
            return false;
        }
        boolean _ = known.remember(peer, claimed);
        return true;
    }

    /// Reports that a peer which must use TLS does not.
    void lacksTls(NodeAddress peer, String source) {
        failed(
                source,
                mode == PeerTlsMode.REQUIRED
                        ? title(peer) + " does not use TLS, and peer_tls is 'required'"
                        : title(peer)
                                + " has used TLS before, but does not now; check its wd_authkey"
                                + REMEDY);
    }

    /// Reports a connection that has not proved the key.
    ///
    /// @param reason must not contain text that the other side has chosen, because each different line is logged
    void failed(String source, String reason) {
        notices.tell(
                NoticeLog.PEER_NOT_AUTHENTICATED,
                NoticeLevel.WARN,
                "authentication failed for a connection with " + source + ": " + reason);
    }

    /// Reports that a peer has refused this node.
    void refusedBy(NodeAddress peer) {
        notices.tell(
                NoticeCode.PEER_REFUSED_US.name(),
                NoticeLevel.ERROR,
                "%1$s refuses this node: compare wd_authkey, hostname%2$s, wd_port%2$s, pgpool_port%2$s and pgpool_node_id on both; trying again"
                        .formatted(title(peer), local));
    }

    /// Reports that a second host runs as this peer.
    void duplicate(NodeAddress peer, String source) {
        notices.tell(
                NoticeLog.DUPLICATE_NODE,
                NoticeLevel.ERROR,
                "the host at "
                        + source
                        + " is a duplicate of "
                        + title(peer)
                        + ", and is refused; if it is a clone, stop and disable pgwatchdog, Pgpool-II and PostgreSQL there");
    }

    /// Reports that a peer knows another host as this node.
    void refusedAsDuplicateBy(NodeAddress peer) {
        notices.tell(
                NoticeLog.DUPLICATE_NODE,
                NoticeLevel.ERROR,
                title(peer)
                        + " refuses this host as a duplicate of node "
                        + local
                        + "; if this host replaces that node, make hostname"
                        + local
                        + " resolve to it on all nodes");
    }

    private static String title(NodeAddress peer) {
        return "node " + peer.id() + " \"" + peer.host() + ":" + peer.pgpoolPort() + "\"";
    }
}
