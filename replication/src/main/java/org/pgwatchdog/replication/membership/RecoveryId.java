package org.pgwatchdog.replication.membership;

import java.util.HexFormat;
import java.util.OptionalInt;

/// The ID of a forced change: 16 random hexadecimal digits, and two for the node on which it was forced. Release 0.3.0 has written only
/// the random digits.
public final class RecoveryId {
    private static final int RANDOM_DIGITS = 16;

    private RecoveryId() {}

    public static String of(long random, int node) {
        return HexFormat.of().toHexDigits(random) + HexFormat.of().toHexDigits((byte) node);
    }

    static OptionalInt nodeOf(String id) {
        return id.length() == RANDOM_DIGITS + 2
                ? OptionalInt.of(HexFormat.fromHexDigits(id, RANDOM_DIGITS, id.length()))
                : OptionalInt.empty();
    }
}
