package org.pgwatchdog.daemon.key;

import java.security.SecureRandom;
import java.util.Optional;

/// Generates and judges values for `wd_authkey`.
public final class Keys {
    /// Without 0, 1, l and o, which are easily confused. No character needs quotes in a shell.
    private static final String ALPHABET = "abcdefghijkmnpqrstuvwxyz23456789";

    /// 160 bits.
    private static final int GENERATED_LENGTH = 32;

    private static final int LENGTH_MIN = 20;
    private static final int DIFFERENT_MIN = 8;

    /// A new key must fit into an order to a peer, and two keys into one sector of a disk. A longer key is refused.
    private static final int NEW_LENGTH_MAX = 128;

    private Keys() {}

    public static String generate() {
        StringBuilder key = new StringBuilder();
        new SecureRandom()
                .ints(GENERATED_LENGTH, 0, ALPHABET.length())
                .forEach(index -> key.append(ALPHABET.charAt(index)));
        return key.toString();
    }

    /// Why a key is easy to guess; empty if that is not evident. The text does not reveal the key.
    public static Optional<String> weakness(String key) {
        if (key.codePoints().count() < LENGTH_MIN) {
            return Optional.of("it has fewer than " + LENGTH_MIN + " characters");
        }
        return key.codePoints().distinct().count() < DIFFERENT_MIN
                ? Optional.of("it has fewer than " + DIFFERENT_MIN + " different characters")
                : Optional.empty();
    }

    /// Why a running cluster cannot be given this key; empty if it can.
    static Optional<String> objection(String key) {
        return key.length() <= NEW_LENGTH_MAX && key.matches("[ -~]*")
                ? weakness(key)
                : Optional.of(
                        "it must consist of at most "
                                + NEW_LENGTH_MAX
                                + " printable ASCII characters");
    }
}
