package org.pgwatchdog.daemon.logging;

import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogManager;
import java.util.logging.Logger;
import org.pgwatchdog.daemon.hosts.ClusterHosts;

/// Configures the log of the process: one line per record on standard error, without reading configuration files.
public final class LogSetup {
    /// The connection pool logs every connection; its callers log what matters. Loggers are kept in fields here,
    /// because an unreferenced logger is garbage-collected and loses its level.
    private static final Logger CHATTY = Logger.getLogger("com.zaxxer.hikari");

    private static final List<Logger> OURS =
            List.of(Logger.getLogger("org.pgwatchdog"), Logger.getLogger("watchdog"));

    private static volatile Optional<CompactFormatter> formatter = Optional.empty();

    private LogSetup() {}

    /// Starts the log.
    ///
    /// @param json whether to write JSON lines instead of text
    /// @param level the lowest level to write: `ERROR`, `WARN`, `INFO` or `DEBUG`
    public static void start(boolean json, String level) {
        LogManager.getLogManager().reset();
        Logger root = Logger.getLogger("");

        CHATTY.setLevel(Level.SEVERE);
        var lines = new CompactFormatter(json, ZoneId.systemDefault());
        formatter = Optional.of(lines);
        root.addHandler(LogWriter.start(System.err, lines));
        useLevel(level);
    }

    /// Sets the lowest level of a log that has been started. Libraries never log below `INFO`.
    public static void useLevel(String level) {
        if (formatter.isPresent()) {
            Level shown = levelOf(level);
            OURS.forEach(logger -> logger.setLevel(shown));
            Logger.getLogger("")
                    .setLevel(shown.intValue() > Level.INFO.intValue() ? shown : Level.INFO);
        }
    }

    /// Makes the log name the hosts of the nodes and backends that a message mentions.
    public static void nameHosts(ClusterHosts hosts) {
        formatter.ifPresent(lines -> lines.nameHosts(hosts));
    }

    /// Waits briefly until all records are written.
    public static void flush() {
        for (Handler handler : Logger.getLogger("").getHandlers()) {
            handler.flush();
        }
    }

    /// Switches the log off, for commands whose output is their answer.
    public static void silence() {
        LogManager.getLogManager().reset();
        Logger.getLogger("").setLevel(Level.OFF);
    }

    private static Level levelOf(String name) {
        return switch (name) {
            case "ERROR" -> Level.SEVERE;
            case "WARN" -> Level.WARNING;
            case "DEBUG" -> Level.FINE;
            default -> Level.INFO;
        };
    }
}
