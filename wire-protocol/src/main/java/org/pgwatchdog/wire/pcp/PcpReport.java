package org.pgwatchdog.wire.pcp;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.wire.ProtocolException;
import org.pgwatchdog.wire.ProtocolLimits;

/// The fields of an error (`E`) or a notice (`N`). Each is a letter, a text and NUL; another NUL ends the list (native
/// `send_frontend_message`, `process_error_response`). Source file and line are neither kept nor sent; the code is only
/// sent.
///
/// @param severity `ERROR`, `FATAL`, `PANIC` of errors; `WARNING`, `NOTICE` … of notices
/// @param message what failed, one line
/// @param detail why, one line
public record PcpReport(String severity, String message, Optional<String> detail) {
    private static final String ERROR = "ERROR";
    private static final String FATAL = "FATAL";
    private static final String CODE = "XX000";

    /// An error after which the session continues.
    public static PcpReport error(String message, String detail) {
        return new PcpReport(ERROR, message, Optional.of(detail));
    }

    /// An error after which the server closes the connection.
    public static PcpReport fatal(String message, String detail) {
        return new PcpReport(FATAL, message, Optional.of(detail));
    }

    /// Whether the server closes the connection after this error.
    public boolean endsSession() {
        return !severity.equals(ERROR);
    }

    /// Message and detail on one line.
    public String line() {
        return detail.map(more -> message + ": " + more).orElse(message);
    }

    static PcpReport read(byte[] payload) {
        String severity = "";
        String message = "";
        Optional<String> detail = Optional.empty();
        for (String field : PcpTexts.read(payload)) {
            String text = field.isEmpty() ? "" : oneLine(field.substring(1));
            switch (field.isEmpty() ? '\0' : field.charAt(0)) {
                case 'S' -> severity = text;
                case 'M' -> message = text;
                case 'D' -> detail = Optional.of(text);
                default -> {}
            }
        }
        if (severity.isEmpty() || message.isEmpty()) {
            throw new ProtocolException("PCP error or notice without severity or message");
        }
        return new PcpReport(severity, message, detail);
    }

    byte[] bytes() {
        List<String> fields =
                new ArrayList<>(
                        List.of(field('S', severity), "C" + CODE, field('M', readable(message))));
        detail.ifPresent(text -> fields.add(field('D', text)));
        fields.add("");
        return PcpTexts.write(fields);
    }

    /// Changes the first letter if it is D, M or S, because the native tools split a message that begins with one
    /// (`process_error_response`).
    private static String readable(String message) {
        return message.isEmpty() || "DMS".indexOf(message.charAt(0)) < 0
                ? message
                : Character.toLowerCase(message.charAt(0)) + message.substring(1);
    }

    /// A field, cut off at the limit as in native nodes, but never within a character.
    private static String field(char letter, String text) {
        String field = letter + oneLine(text);
        if (field.length() > ProtocolLimits.PCP_REPORT_FIELD_LENGTH_MAX) {
            field = field.substring(0, ProtocolLimits.PCP_REPORT_FIELD_LENGTH_MAX);
        }
        while (field.getBytes(StandardCharsets.UTF_8).length
                > ProtocolLimits.PCP_REPORT_FIELD_LENGTH_MAX) {
            field = field.substring(0, field.offsetByCodePoints(field.length(), -1));
        }
        return field;
    }

    private static String oneLine(String text) {
        return text.replaceAll(" *\\p{Cntrl}[\\s\\p{Cntrl}]*", " ").strip();
    }
}
