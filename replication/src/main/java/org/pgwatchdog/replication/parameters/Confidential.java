package org.pgwatchdog.replication.parameters;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.Pattern;
import java.util.zip.CRC32;

/// Keeps passwords in configuration files out of messages and copies.
public final class Confidential {
    /// A shell command or a connection string can contain a password.
    private static final Pattern PARAMETERS =
            Pattern.compile(
                    "(?i).*(_command|conninfo)|.*\\..*(pass|secret|key|token|salt|url|dsn).*");

    private static final Pattern MORE_PARAMETERS =
            Pattern.compile(
                    "(?i).*\\.(.*_)?((db)?uris?|pwd|credentials?|conn(ection)?(_?str(ing)?)?)(_.*)?");

    /// A password in a URI or in a connection string, or the result of [#shown].
    private static final Pattern VALUES =
            Pattern.compile("(?i)://[^/@\\s]*:[^\\s]*@|(password|pwd)\\s*=|^\\(not shown, ");

    private Confidential() {}

    /// Whether all releases hide the value of this parameter, and replace it by its bare [#checksum] in a copy.
    public static boolean isHiddenByAllReleases(String name) {
        return PARAMETERS.matcher(name).matches();
    }

    /// Whether this value must not be shown.
    public static boolean isSecret(String name, String value) {
        return !value.isEmpty()
                && (isHiddenByAllReleases(name)
                        || MORE_PARAMETERS.matcher(name).matches()
                        || VALUES.matcher(value).find());
    }

    /// The value, or a placeholder if it is a secret.
    public static String shown(String name, String value) {
        return isSecret(name, value) && !value.startsWith("(not shown, ")
                ? "(not shown, checksum " + checksum(value) + ")"
                : value;
    }

    /// The message without this value, if that is a secret.
    static String hiddenIn(String message, String name, String value) {
        return isSecret(name, value) ? message.replace(value, shown(name, value)) : message;
    }

    /// A checksum that reveals a difference, but is too short to identify a password.
    public static String checksum(String text) {
        CRC32 sum = new CRC32();
        sum.update(text.getBytes(StandardCharsets.UTF_8));
        return HexFormat.of().toHexDigits((short) sum.getValue());
    }
}
