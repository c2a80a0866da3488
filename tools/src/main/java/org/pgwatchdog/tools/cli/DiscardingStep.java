package org.pgwatchdog.tools.cli;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.control.ControlRequest;
import org.pgwatchdog.replication.Order;
import org.pgwatchdog.replication.Reply;
import org.pgwatchdog.tools.client.Status;
import picocli.CommandLine.Option;

/// A command that can discard data. It first says on standard error what would be lost, and how to keep it.
abstract class DiscardingStep extends DatabaseStep {
    private static final Duration STATUS_LIMIT = Duration.ofSeconds(10);

    @Option(names = "--dry-run", description = "Only show what the command would discard.")
    private boolean dryRun;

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
        Optional<Losses> known = mayDiscard() ? status().map(Losses::new) : Optional.empty();
        if (known.isPresent()) {
            for (String loss : losses(known.get())) {
                commandLine()
                        .getErr()
                        .format("warning: %s%n", Terminal.harmless(hosts.label(loss)))
                        .flush();
            }
        } else if (dryRun && mayDiscard()) {
            return print(
                    ControlAnswer.failed(
                            "--dry-run needs the status of the running pgwatchdog; see pgwatchdog status"));
        }
        if (dryRun) {
            return print("dry run: nothing was changed");
        }
        return known.map(this::isConfirmed).orElse(true)
                ? super.run()
                : print(ControlAnswer.failed("canceled"));
    }

    /// Empty if no daemon answers. The command itself then reports that, or works without one.
    private Optional<Status> status() throws BadConfiguration {
        try {
            ControlAnswer answer = daemon.ask(new ControlRequest.Status(), STATUS_LIMIT);
            return answer.done() && answer.data().isJsonObject()
                    ? Optional.of(Status.of(answer.data()))
                    : Optional.empty();
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /// Sends [Order.Kind#LIST_UNLOGGED]. A failure does not stop the command.
    Reply listUnlogged(int backend) throws BadConfiguration {
        Order order = Order.of(Order.Kind.LIST_UNLOGGED, backend);
        try {
            return replyOf(daemon.ask(new ControlRequest.Database(order), order.kind().limit()));
        } catch (IOException e) {
            return Reply.failed(backend, String.valueOf(e.getMessage()));
        }
    }
}
