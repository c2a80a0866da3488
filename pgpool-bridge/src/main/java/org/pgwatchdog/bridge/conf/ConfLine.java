package org.pgwatchdog.bridge.conf;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/// Parses one line of pgpool.conf by the rules of the native lexer (`pool_config.l`): a name, an optional `=`, one
/// value, an optional comment. Works on bytes read as Latin-1 characters, so that a comment may have any encoding;
/// names and values must be UTF-8.
///
/// A quoted value ends at the first quote without a backslash before it. A quote after a backslash ends the value only
/// if no later quote on the line can. Backslashes stay in the value, as they do natively. In addition to the native
/// syntax, `''` stands for one quote (natives call that a syntax error), and invisible characters after a value count
/// as blanks. A parameter that pgwatchdog does not read may have any value.
final class ConfLine {
    /// The content of a line and its positions.
    ///
    /// @param keyStart the index of the key's first character
    /// @param keyEnd the index after the key
    /// @param valueStart the index of the value's first character, its quote if it has one
    /// @param valueEnd the index after the value
    record Setting(
            String key, String value, int keyStart, int keyEnd, int valueStart, int valueEnd) {}

    /// An error in a line.
    static final class SyntaxError extends Exception {
        private static final long serialVersionUID = 1L;
        private final String valid;
        private boolean isIgnored;

        SyntaxError(String wrong, String valid) {
            super(wrong, null, false, false);
            this.valid = valid;
        }

        /// Whether the line sets a parameter of pgpool that pgwatchdog does not read.
        boolean isIgnored() {
            return isIgnored;
        }

        ConfProblem at(ConfSource where) {
            return ConfProblem.at(where, String.valueOf(getMessage()), valid);
        }
    }

    private static final String FORM = "key = 'value'";

    /// INTEGER, REAL (with a unit, which natives accept only in quotes) and UNQUOTED_STRING of the native lexer.
    private static final Pattern BARE_VALUE =
            Pattern.compile(
                    "\\*|[-+]?(?:[0-9]+|0x[0-9a-fA-F]+)[a-zA-Z]*"
                            + "|[-+]?(?:[0-9]+\\.[0-9]*|\\.[0-9]+)(?:[eE][-+]?[0-9]+|[a-zA-Z]*)"
                            + "|[A-Za-z_\\x80-\\xff][-._:/A-Za-z_0-9\\x80-\\xff]*");

    private final String text;
    private int position;

    private ConfLine(String text) {
        this.text = text;
    }

    /// Parses a line.
    ///
    /// @param latin1 the line's bytes as Latin-1 characters, without the line end
    /// @return empty if the line has only blanks and a comment
    static Optional<Setting> parse(String latin1) throws SyntaxError {
        return new ConfLine(latin1).setting();
    }

    private Optional<Setting> setting() throws SyntaxError {
        skipBlanks();
        if (atEnd()) {
            return Optional.empty();
        }
        int keyStart = position;
        String key = key();
        try {
            return Optional.of(value(key, keyStart));
        } catch (SyntaxError error) {
            error.isIgnored = NativeParameters.isLeftAlone(key);
            throw error;
        }
    }

    private Setting value(String key, int keyStart) throws SyntaxError {
        int keyEnd = position;
        skipBlanks();
        if (!atEnd() && peek() == '=') {
            position++;
            skipBlanks();
        }
        if (atEnd()) {
            throw new SyntaxError(key + " has no value", FORM);
        }
        int valueStart = position;
        String value = peek() == '\'' ? quoted(key) : bare(key);
        int valueEnd = position;
        skipInvisible();
        if (!atEnd()) {
            throw new SyntaxError(
                    "unexpected text after the value of " + key,
                    "one value, in quotes if it has spaces or special characters,"
                            + " optionally followed by a comment");
        }
        return new Setting(key, value, keyStart, keyEnd, valueStart, valueEnd);
    }

    private String key() throws SyntaxError {
        int start = position;
        while (position < text.length() && isNameCharacter(text.charAt(position))) {
            position++;
        }
        Optional<String> invisible = Invisible.find(text.substring(start, position));
        if (invisible.isPresent()) {
            throw new SyntaxError(
                    "there is an invisible character at the parameter name, a "
                            + invisible.get()
                            + ", so Pgpool-II does not recognize the name",
                    "the line retyped with ordinary spaces");
        }
        if (position == start || Character.isDigit(text.charAt(start))) {
            throw new SyntaxError(
                    "a parameter name is expected, not "
                            + ConfProblem.printable(text.substring(start, start + 1), 1),
                    FORM);
        }
        if (position - start > ConfLimits.KEY_LENGTH_MAX) {
            throw new SyntaxError(
                    "the parameter name is too long",
                    "at most " + ConfLimits.KEY_LENGTH_MAX + " characters");
        }
        if (position < text.length() && " \t\r='#".indexOf(text.charAt(position)) < 0) {
            throw new SyntaxError("a parameter name has an unexpected character", FORM);
        }
        return utf8(text.substring(start, position), "the parameter name").toLowerCase(Locale.ROOT);
    }

    private String quoted(String key) throws SyntaxError {
        position++;
        StringBuilder value = new StringBuilder();
        int closing = -1;
        int closingLength = 0;
        while (position < text.length()) {
            char character = text.charAt(position);
            if (character == '\'') {
                boolean escapable = text.charAt(position - 1) == '\\';
                if (!escapable && text.startsWith("''", position)) {
                    value.append('\'');
                    position += 2;
                    continue;
                }
                closing = position;
                closingLength = value.length();
                if (!escapable) {
                    break;
                }
            }
            value.append(character);
            position++;
        }
        if (closing < 0) {
            throw new SyntaxError("the quote of the value of " + key + " is not closed", FORM);
        }
        position = closing + 1;
        value.setLength(closingLength);
        return checked(key, value.toString());
    }

    private String bare(String key) throws SyntaxError {
        int start = position;
        while (position < text.length()
                && " \t\r#'=".indexOf(text.charAt(position)) < 0
                && Invisible.lengthAt(text, position) == 0) {
            position++;
        }
        String value = text.substring(start, position);
        if (value.startsWith("\"") || value.startsWith("\u00e2\u0080")) {
            throw new SyntaxError(
                    "the value of "
                            + key
                            + " is in double or typographic quotes, which Pgpool-II does not accept",
                    "single quotes: " + FORM);
        }
        if (value.isEmpty() && position < text.length() && Invisible.lengthAt(text, position) > 0) {
            throw new SyntaxError(
                    "there is an invisible character before the value of "
                            + key
                            + ", a "
                            + Invisible.find(text.substring(position)).orElseThrow(),
                    "the line retyped with ordinary spaces");
        }
        if (value.length() > ConfLimits.VALUE_LENGTH_MAX || !BARE_VALUE.matcher(value).matches()) {
            throw new SyntaxError(
                    "the value of " + key + " needs quotes",
                    FORM + "; only numbers and plain words can be written without quotes");
        }
        return checked(key, value);
    }

    private static String checked(String key, String value) throws SyntaxError {
        if (!isRead(key)) {
            String start =
                    value.substring(0, Math.min(value.length(), ConfLimits.VALUE_LENGTH_MAX));
            return new String(start.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
        }
        if (value.length() > ConfLimits.VALUE_LENGTH_MAX) {
            throw new SyntaxError(
                    "the value of " + key + " is too long",
                    "at most " + ConfLimits.VALUE_LENGTH_MAX + " characters");
        }
        if (value.indexOf('\0') >= 0) {
            throw new SyntaxError("the value of " + key + " has a NUL byte", "text");
        }
        return utf8(value, "the value of " + key);
    }

    /// Whether pgwatchdog reads the parameter.
    private static boolean isRead(String key) {
        return key.startsWith("include")
                || LegacyParameters.ALIASES.containsKey(key)
                || Parameters.find(Parameters.canonicalName(key)).isPresent();
    }

    private static String utf8(String latin1, String what) throws SyntaxError {
        byte[] bytes = latin1.getBytes(StandardCharsets.ISO_8859_1);
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        } catch (CharacterCodingException notUtf8) {
            throw new SyntaxError(what + " is not UTF-8", "UTF-8 text");
        }
    }

    private void skipBlanks() {
        while (position < text.length() && " \t\r".indexOf(text.charAt(position)) >= 0) {
            position++;
        }
    }

    private void skipInvisible() {
        int before;
        do {
            before = position;
            skipBlanks();
            position += Invisible.lengthAt(text, position);
        } while (position > before);
    }

    /// True at the end of the line or at a comment.
    private boolean atEnd() {
        return position >= text.length() || text.charAt(position) == '#';
    }

    private char peek() {
        return text.charAt(position);
    }

    private static boolean isNameCharacter(char character) {
        return (character >= 'a' && character <= 'z')
                || (character >= 'A' && character <= 'Z')
                || (character >= '0' && character <= '9')
                || character == '_'
                || character >= 0x80;
    }
}
