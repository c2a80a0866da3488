package org.pgwatchdog.replication;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.Pattern;
import java.util.zip.CRC32;

/// Keeps passwords in configuration files out of messages and copies.
final class Confidential {
    /// A shell command or a connection string can contain a password.
    private static final Pattern PARAMETERS =
            Pattern.compile(
                    "(?i).*(_command|conninfo)|.*\\..*(pass|secret|key|token|salt|url|dsn).*");

    private Confidential() {}

    /// Whether the value of this parameter must not be shown.
    static boolean isParameter(String name) {
        return PARAMETERS.matcher(name).matches();
    }

    /// A checksum that reveals a difference, but is too short to identify a password.
    static String checksum(String text) {
        CRC32 sum = new CRC32();
        sum.update(text.getBytes(StandardCharsets.UTF_8));
        return HexFormat.of().toHexDigits((short) sum.getValue());
    }
}
