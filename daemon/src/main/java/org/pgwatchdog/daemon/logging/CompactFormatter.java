package org.pgwatchdog.daemon.logging;

import com.google.gson.JsonObject;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.logging.Formatter;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.regex.Pattern;
import org.pgwatchdog.daemon.hosts.ClusterHosts;
import org.pgwatchdog.daemon.hosts.HostLabels;

/// Formats each record as one line, either text (`2026-01-31 12:00:00.123 INFO  text`) or JSON. Line breaks in a
/// message become blanks, so that a message cannot forge a line, and characters that would steer the terminal of a reader
/// become question marks: a message may contain what a stranger has sent. A stack trace follows on separate lines in text, and
/// is a member of the object in JSON.
final class CompactFormatter extends Formatter {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss.SSS");

    /// Control and format characters, but for those that lay out a stack trace.
    private static final Pattern STEERING = Pattern.compile("[\\p{Cc}\\p{Cf}&&[^\n\r\t]]");

    private final boolean json;
    private final ZoneId zone;
    private volatile ClusterHosts hosts = ClusterHosts.NONE;

    CompactFormatter(boolean json, ZoneId zone) {
        this.json = json;
        this.zone = zone;
    }

    /// Sets the hosts that a text line names after its message.
    void nameHosts(ClusterHosts current) {
        hosts = current;
    }

    @Override
    public String format(LogRecord entry) {
        String text =
                STEERING.matcher(formatMessage(entry).replaceAll("\\R|\t", " ")).replaceAll("?");
        return json
                ? jsonLine(entry, text)
                : textLine(entry, text + HostLabels.legend(text, hosts));
    }

    private String textLine(LogRecord entry, String text) {
        StringBuilder line = new StringBuilder(text.length() + 40);
        TIME.formatTo(entry.getInstant().atZone(zone), line);
        line.append(' ').append(levelOf(entry.getLevel())).append(' ').append(text).append('\n');
        if (entry.getThrown() != null) {
            line.append(traceOf(entry.getThrown()));
        }
        return line.toString();
    }

    private static String jsonLine(LogRecord entry, String text) {
        JsonObject object = new JsonObject();
        object.addProperty("at", entry.getInstant().toString());
        object.addProperty("level", levelOf(entry.getLevel()).strip());
        object.addProperty("logger", entry.getLoggerName());
        object.addProperty("text", text);
        if (entry.getThrown() != null) {
            object.addProperty("trace", traceOf(entry.getThrown()));
        }
        return object + "\n";
    }

    private static String traceOf(Throwable thrown) {
        StringWriter trace = new StringWriter();
        thrown.printStackTrace(new PrintWriter(trace));
        return STEERING.matcher(trace.toString()).replaceAll("?");
    }

    private static String levelOf(Level level) {
        int value = level.intValue();
        if (value >= Level.SEVERE.intValue()) {
            return "ERROR";
        }
        if (value >= Level.WARNING.intValue()) {
            return "WARN ";
        }
        return value >= Level.INFO.intValue() ? "INFO " : "DEBUG";
    }
}
