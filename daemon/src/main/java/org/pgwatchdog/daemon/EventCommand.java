package org.pgwatchdog.daemon;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.command.CommandLine;
import org.pgwatchdog.command.CommandOutcome;
import org.pgwatchdog.command.CommandRunner;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.core.effect.NoticeLevel;
import org.pgwatchdog.daemon.status.HistoryEntry;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs `on_event_command` for the selected events: one at a time on its own thread, so that a slow or broken command
/// delays nothing else. The command gets the event's text in environment variables, never as part of its command line.
///
/// Failures of the command are logged but create no events, because those would start it again. Thread-safe.
final class EventCommand implements Consumer<HistoryEntry>, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(EventCommand.class);
    private static final String NAME = "on_event_command";
    private static final String ALL = "ALL";

    /// Maximum number of waiting events. Further events are skipped, which is logged.
    static final int WAITING_MAX = 64;

    private static final Duration LIMIT = Duration.ofSeconds(30);

    /// How long the end of the daemon waits for the last events.
    private static final Duration CLOSING = Duration.ofSeconds(2);

    private final String command;
    private final List<String> codes;
    private final String node;
    private final CommandRunner runner = new CommandRunner();
    private final Deque<HistoryEntry> waiting = new ArrayDeque<>();
    private @Nullable Task<?> worker;
    private int leftOut;

    /// @param codes the selected event codes; empty selects takeovers, warnings and errors
    EventCommand(String command, List<String> codes, String node) {
        this.command = command;
        this.codes = List.copyOf(codes);
        this.node = node;
    }

    static EventCommand of(WatchdogSettings settings) {
        WatchdogSettings.Log log = settings.log();
        return new EventCommand(
                log.eventCommand(), log.eventCodes(), settings.cluster().localId().toString());
    }

    /// Queues the event; returns at once.
    @Override
    public void accept(HistoryEntry event) {
        if (!command.isEmpty() && isWanted(event)) {
            queue(event);
        }
    }

    private boolean isWanted(HistoryEntry event) {
        if (codes.isEmpty()) {
            return event.code().equals(HistoryEntry.TAKEOVER_DONE)
                    || event.level() == NoticeLevel.WARN
                    || event.level() == NoticeLevel.ERROR;
        }
        return codes.contains(ALL) || codes.contains(event.code());
    }

    private synchronized void queue(HistoryEntry event) {
        if (waiting.size() >= WAITING_MAX) {
            leftOut++;
            return;
        }
        waiting.addLast(event);
        if (worker == null) {
            worker = Task.run(NAME, this::work);
        }
    }

    private synchronized @Nullable HistoryEntry next() {
        if (leftOut > 0) {
            LOG.warn("{} is too slow: {} events were skipped", NAME, leftOut);
            leftOut = 0;
        }
        HistoryEntry event = waiting.pollFirst();
        if (event == null) {
            worker = null;
        }
        return event;
    }

    private void work() {
        for (HistoryEntry event = next(); event != null; event = next()) {
            CommandLine line = lineFor(event);
            CommandOutcome outcome = runner.runQuietly(line, LIMIT);
            if (!(outcome instanceof CommandOutcome.Exited(int code, _)) || code != 0) {
                LOG.warn("{}", CommandRunner.describe(line, outcome));
            }
        }
    }

    private CommandLine lineFor(HistoryEntry event) {
        return CommandLine.shell(NAME, command)
                .with("PGWATCHDOG_EVENT", event.code())
                .with("PGWATCHDOG_LEVEL", event.level().name())
                .with("PGWATCHDOG_TEXT", event.text())
                .with("PGWATCHDOG_TIME", event.at().toString())
                .with("PGWATCHDOG_NODE", node);
    }

    /// Waits up to [#CLOSING] for the last events.
    @Override
    public void close() {
        Task<?> last;
        synchronized (this) {
            last = worker;
        }
        if (last != null && last.outlasts(CLOSING)) {
            last.interrupt();
        }
    }
}
