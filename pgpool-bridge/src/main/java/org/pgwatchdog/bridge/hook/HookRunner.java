package org.pgwatchdog.bridge.hook;

import java.util.List;
import java.util.Optional;
import org.pgwatchdog.command.CommandLine;
import org.pgwatchdog.command.CommandOutcome;
import org.pgwatchdog.command.CommandRunner;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the operator's commands with `/bin/sh -c`, as natives do with `system(3)`, but with a time limit.
///
/// Thread-safe. Blocks the caller, a worker thread, until the command has ended or has been killed with all processes
/// that it started. Interrupting the caller ends the command, too. Logs what the command printed, then one line about
/// its end.
public final class HookRunner {
    private static final Logger LOG = LoggerFactory.getLogger(HookRunner.class);

    private final CommandRunner runner;

    public HookRunner(CommandRunner runner) {
        this.runner = runner;
    }

    /// Runs one command to its end.
    ///
    /// @return how it ended; empty if there is nothing to run
    public Optional<HookOutcome> run(HookCommand command, HookPlaceholders placeholders) {
        String text = HookTemplate.expand(command.text(), placeholders);
        if (text.isEmpty()) {
            return Optional.empty();
        }
        long start = System.nanoTime();
        CommandOutcome ending =
                runner.runQuietly(CommandLine.shell(command.name(), text), command.limit());
        List<String> printed = ending.printedLines();
        if (printed.size() > 1) {
            // A single line is part of the outcome.
            printed.forEach(line -> LOG.info("{} printed: {}", command.name(), line));
        }
        HookOutcome outcome =
                switch (ending) {
                    case CommandOutcome.Exited ended when ended.code() == 0 ->
                            new HookOutcome.Succeeded(ended.lastLine());
                    case CommandOutcome.Exited ended ->
                            new HookOutcome.Failed(ended.code(), ended.lastLine());
                    case CommandOutcome.TimedOut(var limit, _, var survivors) ->
                            new HookOutcome.TimedOut(limit, survivors);
                    case CommandOutcome.Interrupted(var after, _, var survivors) ->
                            new HookOutcome.Interrupted(after, survivors);
                    case CommandOutcome.NotStarted(var reason) ->
                            new HookOutcome.NotStarted(reason);
                };
        log(command.name(), text, outcome, (System.nanoTime() - start) / 1_000_000);
        return Optional.of(outcome);
    }

    private static void log(String name, String text, HookOutcome outcome, long tookMillis) {
        if (outcome instanceof HookOutcome.Succeeded) {
            LOG.info("{} {}: tookMs={}, command='{}'", name, outcome.text(), tookMillis, text);
        } else {
            LOG.warn("{} {}: tookMs={}, command='{}'", name, outcome.text(), tookMillis, text);
        }
    }
}
