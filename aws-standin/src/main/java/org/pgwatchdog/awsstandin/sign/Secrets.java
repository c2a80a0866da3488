package org.pgwatchdog.awsstandin.sign;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/// Derives ids and secrets from a text. The same text always gives the same secret: right for tests, wrong for real
/// keys.
final class Secrets {
    private static final String ALPHABET = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";

    private Secrets() {}

    static byte[] sha256(String text) {
        try {
            return MessageDigest.getInstance("SHA-256")
                    .digest(text.getBytes(StandardCharsets.UTF_8));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    static String hex(byte[] bytes) {
        return HexFormat.of().formatHex(bytes);
    }

    /// A text of `length` capital letters and digits.
    static String letters(String from, int length) {
        StringBuilder text = new StringBuilder();
        for (int round = 0; text.length() < length; round++) {
            for (byte one : sha256(from + round)) {
                text.append(ALPHABET.charAt(one & 31));
            }
        }
        return text.substring(0, length);
    }
}
