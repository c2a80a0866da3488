package org.pgwatchdog.command;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// How an external command ended.
public sealed interface CommandOutcome {
    /// It ended by itself.
    ///
    /// @param code exit status; 128 + signal number if a signal ended it
    /// @param output its standard output and error, in order of arrival, cut at
    ///     [CommandLimits#OUTPUT_BYTES_MAX]
    record Exited(int code, String output) implements CommandOutcome {}

    /// It did not end in time and was killed with its children.
    ///
    /// @param limit the time it had
    /// @param output what it had printed
    /// @param survivors process ids that could not be killed, for example those of another user
    record TimedOut(Duration limit, String output, List<Long> survivors) implements CommandOutcome {
        public TimedOut {
            survivors = List.copyOf(survivors);
        }
    }

    /// Its caller was interrupted, so it was killed with its children before its time was over.
    ///
    /// @param after how long it had run
    /// @param output what it had printed
    /// @param survivors process ids that could not be killed
    record Interrupted(Duration after, String output, List<Long> survivors)
            implements CommandOutcome {
        public Interrupted {
            survivors = List.copyOf(survivors);
        }
    }

    /// It could not be started.
    ///
    /// @param reason names the file and why
    record NotStarted(String reason) implements CommandOutcome {}

    /// Whether it ended by itself with exit status 0.
    default boolean succeeded() {
        return this instanceof Exited(int code, _) && code == 0;
    }

    /// What it printed; empty if it never ran.
    default String printed() {
        return switch (this) {
            case Exited(_, var output) -> output;
            case TimedOut(_, var output, _) -> output;
            case Interrupted(_, var output, _) -> output;
            case NotStarted _ -> "";
        };
    }

    /// The last line it printed that is not blank, fit for the log: short, and without control characters; empty if
    /// there is none. The trace of a shell (`set -x`) counts only if there is nothing else, because pgpool's sample
    /// scripts all end with `+ exit 1`.
    default String lastLine() {
        List<String> lines = printed().lines().filter(line -> !line.isBlank()).toList();
        List<String> said = lines.stream().filter(line -> !isTrace(line)).toList();
        List<String> best = said.isEmpty() ? lines : said;
        return best.isEmpty() ? "" : printable(best.getLast().strip());
    }

    private static boolean isTrace(String line) {
        return line.stripLeading().matches("(?s)\\++ .*");
    }

    /// The lines it printed, for the log; of more than [CommandLimits#LOG_LINES_MAX] only the first and the last.
    default List<String> printedLines() {
        List<String> lines = printed().lines().map(CommandOutcome::printable).toList();
        int surplus = lines.size() - CommandLimits.LOG_LINES_MAX;
        if (surplus <= 0) {
            return lines;
        }
        int half = CommandLimits.LOG_LINES_MAX / 2;
        List<String> some = new ArrayList<>(lines.subList(0, half));
        some.add("[" + surplus + " lines were left out]");
        some.addAll(lines.subList(half + surplus, lines.size()));
        return some;
    }

    /// A line cut to [CommandLimits#LINE_CHARS_MAX], without control characters.
    static String printable(String line) {
        int end = Math.min(line.length(), CommandLimits.LINE_CHARS_MAX);
        return line.substring(0, end).replaceAll("\\p{Cc}", "?");
    }
}
