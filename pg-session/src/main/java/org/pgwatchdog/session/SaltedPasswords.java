package org.pgwatchdog.session;

import java.io.Serial;
import java.security.InvalidKeyException;
import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import java.security.Security;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.KeySpec;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.crypto.SecretKey;
import javax.crypto.SecretKeyFactory;
import javax.crypto.SecretKeyFactorySpi;
import javax.crypto.spec.PBEKeySpec;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Caches the salted passwords of SCRAM, as RFC 5802 permits in section 5.1. Computing one takes 4096 rounds of HMAC, which
/// is the most expensive part of a login, and the health check logs in every few seconds. The server still verifies each login.
///
/// The driver has no such cache, but it gets the function from Java's security providers. This provider comes first, and
/// delegates to the one that would have been used otherwise. It caches only during the logins of a [LoginLine]. Thread-safe.
final class SaltedPasswords extends Provider {
    @Serial private static final long serialVersionUID = 1L;

    static final String ALGORITHM = "PBKDF2WithHmacSHA256";

    private static final String NAME = "pgwatchdog";

    /// The cache is emptied at this size. A cluster needs one entry for each role, but a server invents the salt of an unknown role.
    static final int ENTRIES_MAX = 64;

    private static final Map<Input, SecretKey> CACHE = new ConcurrentHashMap<>();

    private record Input(String password, String salt, int iterations, int bits) {
        static Input of(PBEKeySpec spec) {
            return new Input(
                    new String(spec.getPassword()),
                    HexFormat.of().formatHex(spec.getSalt()),
                    spec.getIterationCount(),
                    spec.getKeyLength());
        }

        @Override
        public String toString() {
            return "(secret)";
        }
    }

    private SaltedPasswords(Provider original) {
        super(NAME, "1", "caches the salted passwords of SCRAM");
        putService(
                new Service(
                        this, "SecretKeyFactory", ALGORITHM, Factory.class.getName(), null, null) {
                    @Override
                    public Object newInstance(@Nullable Object parameter)
                            throws NoSuchAlgorithmException {
                        return new Factory(SecretKeyFactory.getInstance(ALGORITHM, original));
                    }
                });
    }

    /// Registers the provider, unless that has been done.
    static synchronized void install() {
        try {
            Provider first = SecretKeyFactory.getInstance(ALGORITHM).getProvider();
            if (!first.getName().equals(NAME)) {
                int _ = Security.insertProviderAt(new SaltedPasswords(first), 1);
            }
        } catch (NoSuchAlgorithmException e) { // The driver reports that if a server needs SCRAM.
            LoggerFactory.getLogger(SaltedPasswords.class).debug("SCRAM is not available", e);
        }
    }

    private static final class Factory extends SecretKeyFactorySpi {
        private final SecretKeyFactory original;

        Factory(SecretKeyFactory original) {
            this.original = original;
        }

        @Override
        protected SecretKey engineGenerateSecret(KeySpec spec) throws InvalidKeySpecException {
            if (!LoginSockets.CURRENT.isBound() || !(spec instanceof PBEKeySpec password)) {
                return original.generateSecret(spec);
            }
            Input input = Input.of(password);
            SecretKey key = CACHE.get(input);
            if (key == null) {
                key = original.generateSecret(spec);
                if (CACHE.size() >= ENTRIES_MAX) {
                    CACHE.clear();
                }
                CACHE.put(input, key);
            }
            return key;
        }

        @Override
        protected KeySpec engineGetKeySpec(SecretKey key, Class<?> type)
                throws InvalidKeySpecException {
            return original.getKeySpec(key, type);
        }

        @Override
        protected SecretKey engineTranslateKey(SecretKey key) throws InvalidKeyException {
            return original.translateKey(key);
        }
    }

    /// The number of cached entries.
    static int entries() {
        return CACHE.size();
    }
}
