package org.pgwatchdog.tools.cli;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.pgwatchdog.daemon.control.ControlAnswer;
import picocli.CommandLine.Mixin;

/// A command of `pgwatchdog database` that begins with a [LossWarning].
abstract class DiscardingStep extends DatabaseStep {
    @Mixin private final LossWarning warning = new LossWarning();

    /// One sentence for each kind of data that would be lost.
    abstract List<String> losses(Losses known) throws BadConfiguration;

    /// Makes those checks of the command that change nothing.
    abstract Preview preview(Losses known) throws BadConfiguration;

    /// Whether to continue after the warnings. A script is never stopped.
    boolean isConfirmed(Losses known) {
        return true;
    }

    /// What an operator at a terminal must confirm in any case, even without a daemon; empty if there is nothing.
    Optional<String> question() {
        return Optional.empty();
    }

    /// Whether the options let the command discard anything. If not, the daemon is not asked for its status.
    boolean mayDiscard() {
        return true;
    }

    @Override
    int run() throws IOException, BadConfiguration, InterruptedException {
        OptionalInt end =
                mayDiscard()
                        ? warning.show(this, this::losses, this::preview, this::isConfirmed)
                        : warning.showNone(this, this::preview);
        if (end.isPresent()) {
            return end.getAsInt();
        }
        return question().map(hosts::label).map(Terminal::confirms).orElse(true)
                ? super.run()
                : print(ControlAnswer.failed("canceled"));
    }
}
