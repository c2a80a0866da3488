package org.pgwatchdog.daemon.logging;

import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.logging.Formatter;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import org.pgwatchdog.command.time.TimeLimit;

/// Writes the log on its own thread, so that a blocked pipe or a hanging disk behind standard error blocks no thread that
/// logs. Records keep their order, and each is written in one piece. Thread-safe.
final class LogWriter extends Handler {
    /// Bytes that may wait. Further records are dropped, and a warning in their place gives their number.
    static final int WAITING_BYTES_MAX = 1 << 20;

    /// How long [#flush] waits for the output.
    private static final Duration FLUSH_MAX = Duration.ofSeconds(2);

    private final PrintStream out;

    // Guarded by this. A line stays in the queue until it is written.
    private final Deque<byte[]> waiting = new ArrayDeque<>();
    private int waitingBytes;
    private long dropped;

    private LogWriter(PrintStream out) {
        this.out = out;
    }

    /// Starts a writer, whose thread runs until the process ends.
    static LogWriter start(PrintStream out, Formatter formatter) {
        var writer = new LogWriter(out);
        writer.setFormatter(formatter);
        Thread.ofPlatform().daemon().name("log").start(writer::run);
        return writer;
    }

    @Override
    public void publish(LogRecord entry) {
        if (isLoggable(entry)) {
            offer(line(entry));
        }
    }

    private byte[] line(LogRecord entry) {
        return getFormatter().format(entry).getBytes(StandardCharsets.UTF_8);
    }

    private synchronized void offer(byte[] line) {
        if (dropped > 0 || waitingBytes >= WAITING_BYTES_MAX) {
            dropped++;
        } else {
            add(line);
        }
    }

    private synchronized void add(byte[] line) {
        waiting.addLast(line);
        waitingBytes += line.length;
        notifyAll();
    }

    private void run() {
        try {
            while (true) {
                byte[] line = next();
                out.write(line, 0, line.length);
                out.flush();
                removeWritten();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized byte[] next() throws InterruptedException {
        while (waiting.isEmpty()) {
            wait();
        }
        return waiting.getFirst();
    }

    private synchronized void removeWritten() {
        waitingBytes -= waiting.removeFirst().length;
        if (waiting.isEmpty() && dropped > 0) {
            String text = dropped + " log records were dropped, because standard error was blocked";
            var warning = new LogRecord(Level.WARNING, text);
            warning.setLoggerName(LogWriter.class.getName());
            dropped = 0;
            add(line(warning));
        }
        notifyAll();
    }

    /// Waits up to [#FLUSH_MAX] until all records are written.
    @Override
    public synchronized void flush() {
        var time = new TimeLimit(FLUSH_MAX);
        try {
            while (!waiting.isEmpty() && !time.spent()) {
                TimeUnit.NANOSECONDS.timedWait(this, time.asTimeout().toNanos());
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        flush();
    }
}
