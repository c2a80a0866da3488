package org.pgwatchdog.tools.cli;

import java.io.IOException;
import java.util.List;
import java.util.OptionalInt;
import picocli.CommandLine.Mixin;

/// A command of `pgwatchdog database` that begins with a [LossWarning].
abstract class DiscardingStep extends DatabaseStep {
    @Mixin private final LossWarning warning = new LossWarning();

    /// One sentence for each kind of data that would be lost.
    abstract List<String> losses(Losses known) throws BadConfiguration;

    /// Whether to continue after the warnings. A script is never stopped.
    boolean isConfirmed(Losses known) {
        return true;
    }

    /// Whether the options let the command discard anything. If not, the daemon is not asked for its status.
    boolean mayDiscard() {
        return true;
    }

    @Override
    int run() throws IOException, BadConfiguration, InterruptedException {
        OptionalInt end =
                mayDiscard()
                        ? warning.show(this, this::losses, this::isConfirmed)
                        : warning.showNone(this);
        return end.isPresent() ? end.getAsInt() : super.run();
    }
}
