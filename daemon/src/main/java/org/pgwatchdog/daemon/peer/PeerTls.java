package org.pgwatchdog.daemon.peer;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Vector;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bouncycastle.tls.AbstractTlsClient;
import org.bouncycastle.tls.AbstractTlsServer;
import org.bouncycastle.tls.AlertDescription;
import org.bouncycastle.tls.BasicTlsPSKExternal;
import org.bouncycastle.tls.CipherSuite;
import org.bouncycastle.tls.NamedGroup;
import org.bouncycastle.tls.PRFAlgorithm;
import org.bouncycastle.tls.ProtocolVersion;
import org.bouncycastle.tls.PskIdentity;
import org.bouncycastle.tls.TlsAuthentication;
import org.bouncycastle.tls.TlsClient;
import org.bouncycastle.tls.TlsClientProtocol;
import org.bouncycastle.tls.TlsCredentials;
import org.bouncycastle.tls.TlsFatalAlert;
import org.bouncycastle.tls.TlsPSKExternal;
import org.bouncycastle.tls.TlsProtocol;
import org.bouncycastle.tls.TlsServerProtocol;
import org.bouncycastle.tls.crypto.TlsCrypto;
import org.bouncycastle.tls.crypto.impl.bc.BcTlsCrypto;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.wire.auth.PeerAuthentication;

/// Starts TLS 1.3 sessions whose pre-shared key is derived from `wd_authkey` (docs/development/protocol/peer.md, "TLS").
///
/// Each ordered pair of nodes has a key of its own. A connection that node A opens to node B therefore cannot be diverted
/// to node C or back to A, which would let one node's vote count as another's.
// Bouncy Castle's interfaces use raw vectors.
@SuppressWarnings({"JdkObsolete", "rawtypes"})
final class PeerTls {
    /// The first byte of a TLS handshake. No packet of the watchdog protocol begins with it.
    static final byte HANDSHAKE_RECORD = 22;

    private static final Pattern IDENTITY =
            Pattern.compile("pgwatchdog 1 from ([0-9]{1,3}) to ([0-9]{1,3}) key ([0-9a-f]{16})");

    /// The route of a connection for a single request, whose sender need not be a member. Earlier releases refuse it silently.
    private static final String GUEST = "pgwatchdog 1 guest";

    /// Without AES instructions, which Bouncy Castle does not use, ChaCha20 is faster and runs in constant time.
    private static final int CIPHER_SUITE = CipherSuite.TLS_CHACHA20_POLY1305_SHA256;

    private final TlsCrypto crypto = new BcTlsCrypto(new SecureRandom());
    private final PeerAuthentication authentication;
    private final NodeId local;

    /// One side of a TLS connection.
    interface Session {
        /// Starts the handshake, without blocking.
        TlsProtocol begin() throws IOException;

        /// The node at the other end. This is only a claim until the handshake has completed.
        Optional<NodeId> peer();

        /// Whether the other end has connected as a guest. This is only a claim until the handshake has completed.
        default boolean isGuest() {
            return false;
        }

        /// Why this node has refused the handshake, if it knows more than the TLS alert says.
        default Optional<String> refusal() {
            return Optional.empty();
        }
    }

    PeerTls(PeerAuthentication authentication, NodeId local) {
        this.authentication = authentication;
        this.local = local;
    }

    Session client(NodeId to) {
        return new Client(Optional.of(to));
    }

    /// The client's side of a guest connection.
    static TlsClient guest(PeerAuthentication authentication) {
        return new PeerTls(authentication, NodeId.of(0)).new Client(Optional.empty());
    }

    Session server() {
        return new Server();
    }

    /// The public names of the keys that this node accepts, its own first.
    private List<String> fingerprints() {
        return authentication.derive("pgwatchdog 1 fingerprint").stream()
                .map(bytes -> HexFormat.of().formatHex(bytes, 0, 8))
                .toList();
    }

    private static String route(NodeId from, NodeId to) {
        return "pgwatchdog 1 from " + from + " to " + to;
    }

    /// @param index which of the [#fingerprints]
    private TlsPSKExternal key(String route, int index) {
        return new BasicTlsPSKExternal(
                (route + " key " + fingerprints().get(index)).getBytes(StandardCharsets.US_ASCII),
                crypto.createSecret(authentication.derive(route).get(index)),
                PRFAlgorithm.tls13_hkdf_sha256);
    }

    private final class Client extends AbstractTlsClient implements Session {
        private final Optional<NodeId> to;

        Client(Optional<NodeId> to) {
            super(crypto);
            this.to = to;
        }

        @Override
        public TlsProtocol begin() throws IOException {
            TlsClientProtocol protocol = new TlsClientProtocol();
            protocol.connect(this);
            return protocol;
        }

        @Override
        public Optional<NodeId> peer() {
            return to;
        }

        @Override
        protected ProtocolVersion[] getSupportedVersions() {
            return ProtocolVersion.TLSv13.only();
        }

        @Override
        protected int[] getSupportedCipherSuites() {
            return new int[] {CIPHER_SUITE};
        }

        @Override
        protected Vector getSupportedGroups(Vector roles) {
            return new Vector<>(List.of(NamedGroup.x25519));
        }

        @Override
        public Vector getExternalPSKs() {
            return new Vector<>(List.of(key(to.map(node -> route(local, node)).orElse(GUEST), 0)));
        }

        /// Called only if the server has ignored the pre-shared key and presents a certificate.
        @Override
        public TlsAuthentication getAuthentication() throws IOException {
            throw new TlsFatalAlert(AlertDescription.handshake_failure);
        }
    }

    private final class Server extends AbstractTlsServer implements Session {
        private Optional<NodeId> from = Optional.empty();
        private Optional<String> refusal = Optional.empty();

        private boolean guest;

        Server() {
            super(crypto);
        }

        @Override
        public boolean isGuest() {
            return guest;
        }

        @Override
        public TlsProtocol begin() throws IOException {
            TlsServerProtocol protocol = new TlsServerProtocol();
            protocol.accept(this);
            return protocol;
        }

        @Override
        public Optional<NodeId> peer() {
            return from;
        }

        @Override
        public Optional<String> refusal() {
            return refusal;
        }

        @Override
        protected ProtocolVersion[] getSupportedVersions() {
            return ProtocolVersion.TLSv13.only();
        }

        @Override
        protected int[] getSupportedCipherSuites() {
            return new int[] {CIPHER_SUITE};
        }

        @Override
        public int[] getSupportedGroups() {
            return new int[] {NamedGroup.x25519};
        }

        @Override
        public @Nullable TlsPSKExternal getExternalPSK(Vector identities) throws IOException {
            byte[] offered = ((PskIdentity) identities.getFirst()).getIdentity();
            String name = new String(offered, StandardCharsets.ISO_8859_1);
            int guestKey =
                    fingerprints().stream()
                            .map(one -> GUEST + " key " + one)
                            .toList()
                            .indexOf(name);
            guest = name.startsWith(GUEST + " key ");
            if (guest && guestKey < 0) {
                throw refused("it has a different wd_authkey");
            }
            if (guest) {
                return key(GUEST, guestKey);
            }
            Matcher identity = IDENTITY.matcher(name);
            if (!identity.matches() || Integer.parseInt(identity.group(1)) > NodeId.MAX) {
                throw new TlsFatalAlert(AlertDescription.unknown_psk_identity);
            }
            NodeId sender = NodeId.of(Integer.parseInt(identity.group(1)));
            from = Optional.of(sender);
            int index = fingerprints().indexOf(identity.group(3));
            if (index < 0) {
                throw refused("it has a different wd_authkey");
            }
            if (Integer.parseInt(identity.group(2)) != local.value()) {
                throw refused(
                        "it expects another node than node "
                                + local
                                + " at this address; compare hostnameN, wd_portN and pgpool_node_id");
            }
            return key(route(sender, local), index);
        }

        private TlsFatalAlert refused(String reason) {
            refusal = Optional.of(reason);
            return new TlsFatalAlert(AlertDescription.unknown_psk_identity);
        }

        /// Called only if the client has offered no usable pre-shared key.
        @Override
        public TlsCredentials getCredentials() throws IOException {
            throw new TlsFatalAlert(AlertDescription.handshake_failure);
        }
    }
}
