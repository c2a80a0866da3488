package org.pgwatchdog.wire.auth;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.bouncycastle.crypto.digests.MD5Digest;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.macs.HMac;
import org.bouncycastle.crypto.params.KeyParameter;
import org.jspecify.annotations.Nullable;

/// Creates and checks the digests that prove possession of the cluster's key (protocol v4, chapter 5; native
/// `wd_calc_hash`, `calculate_hmac_sha256`). Any thread; the keys may change while it is in use.
///
/// Uses Bouncy Castle's lightweight classes: no provider is registered, and MD5 works where the JDK has it disabled.
public final class PeerAuthentication {
    /// No key: signs nothing and accepts everything.
    public static final PeerAuthentication DISABLED =
            new PeerAuthentication(WatchdogKey.NONE, AuthMethod.HMAC_SHA256);

    private final AuthMethod method;
    private volatile Keys keys;

    /// @param own signs and checks
    /// @param accepted checks the digests that `own` does not match; may have no key
    private record Keys(Signer own, Signer accepted) {}

    public PeerAuthentication(WatchdogKey key, AuthMethod method) {
        this(key, WatchdogKey.NONE, method);
    }

    /// @param accepted a second key that other nodes may sign with while the cluster's key is changed; may be
    ///     [WatchdogKey#NONE]
    public PeerAuthentication(WatchdogKey key, WatchdogKey accepted, AuthMethod method) {
        this.method = method;
        this.keys = new Keys(new Signer(key, method), new Signer(accepted, method));
    }

    /// Signs and checks with these keys from now on.
    public void use(WatchdogKey key, WatchdogKey accepted) {
        if (this == DISABLED) {
            throw new IllegalStateException("shared by all who have no key");
        }
        keys = new Keys(new Signer(key, method), new Signer(accepted, method));
    }

    /// True if a key is configured.
    public boolean enabled() {
        return !keys.own().key.isEmpty();
    }

    /// The digest of `text` in lower-case hex.
    ///
    /// @throws IllegalStateException without a key
    public String digest(String text) {
        return keys.own().digest(text);
    }

    /// True if `digest` is that of `text` with one of the keys, or if there is no key. Upper-case hex does not match.
    /// The time taken does not depend on where the digests differ.
    public boolean matches(String text, String digest) {
        Keys now = keys;
        return now.own().key.isEmpty()
                || now.own().matches(text, digest)
                || now.accepted().matches(text, digest);
    }

    /// The digests of `text` with each key that [#matches] accepts; empty without a key.
    public List<String> acceptedDigests(String text) {
        Keys now = keys;
        if (now.own().key.isEmpty()) {
            return List.of();
        }
        return now.accepted().key.isEmpty()
                ? List.of(now.own().digest(text))
                : List.of(now.own().digest(text), now.accepted().digest(text));
    }

    /// Derives a secret of 32 bytes from each key, the own key first. It is an HMAC-SHA256, whatever the method is.
    ///
    /// @param purpose must differ from every text whose [#digest] is sent over the network
    public List<byte[]> derive(String purpose) {
        Keys now = keys;
        byte[] message = purpose.getBytes(StandardCharsets.UTF_8);
        return Stream.of(now.own().key, now.accepted().key)
                .filter(key -> !key.isEmpty())
                .map(key -> Signer.mac(Signer.keyed(key), message))
                .toList();
    }

    /// True if `text` is one of the keys in clear.
    public boolean isKey(String text) {
        Keys now = keys;
        return now.own().shows(text) || now.accepted().shows(text);
    }

    /// Creates the digests of one key.
    private static final class Signer {
        private final WatchdogKey key;
        private final AuthMethod method;

        /// Initialised for the next message, which saves half of the work. Used by one thread at a time.
        private final Optional<HMac> hmac;

        /// The last digest, because a node signs the same state and port for hours. Threads that race compute it twice
        /// at worst.
        private volatile @Nullable Signed last;

        private record Signed(String text, String digest) {}

        Signer(WatchdogKey key, AuthMethod method) {
            this.key = key;
            this.method = method;
            this.hmac =
                    key.isEmpty() || method != AuthMethod.HMAC_SHA256
                            ? Optional.empty()
                            : Optional.of(keyed(key));
        }

        private static HMac keyed(WatchdogKey key) {
            HMac hmac = new HMac(new SHA256Digest());
            hmac.init(new KeyParameter(key.secret()));
            return hmac;
        }

        String digest(String text) {
            if (key.isEmpty()) {
                throw new IllegalStateException("no wd_authkey is configured");
            }
            Signed known = last;
            if (known != null && known.text().equals(text)) {
                return known.digest();
            }
            byte[] message = text.getBytes(StandardCharsets.UTF_8);
            String digest =
                    switch (method) {
                        case HMAC_SHA256 -> hmacSha256(message);
                        case MD5 -> doubleMd5(key, message);
                    };
            last = new Signed(text, digest);
            return digest;
        }

        boolean matches(String text, String digest) {
            return !key.isEmpty()
                    && MessageDigest.isEqual(
                            digest(text).getBytes(StandardCharsets.UTF_8),
                            digest.getBytes(StandardCharsets.UTF_8));
        }

        boolean shows(String text) {
            return !key.isEmpty() && key.isEqualTo(text);
        }

        private String hmacSha256(byte[] message) {
            return HexFormat.of().formatHex(mac(hmac.orElseThrow(), message));
        }

        private static byte[] mac(HMac ready, byte[] message) {
            byte[] result = new byte[ready.getMacSize()];
            synchronized (ready) {
                ready.update(message, 0, message.length);
                ready.doFinal(result, 0);
            }
            return result;
        }
    }

    /// The native digest without SSL: the key is split in the middle, its halves are swapped and hashed; the hex text
    /// of that and the message are hashed again.
    private static String doubleMd5(WatchdogKey key, byte[] message) {
        byte[] secret = key.secret();
        int middle = secret.length / 2;
        String stage =
                md5(
                        Arrays.copyOfRange(secret, middle, secret.length),
                        Arrays.copyOfRange(secret, 0, middle));
        return md5(stage.getBytes(StandardCharsets.US_ASCII), message);
    }

    private static String md5(byte[] first, byte[] second) {
        MD5Digest md5 = new MD5Digest();
        md5.update(first, 0, first.length);
        md5.update(second, 0, second.length);
        byte[] result = new byte[md5.getDigestSize()];
        md5.doFinal(result, 0);
        return HexFormat.of().formatHex(result);
    }
}
