package org.pgwatchdog.tools.cli;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Predicate;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.control.ControlRequest;
import org.pgwatchdog.replication.Order;
import org.pgwatchdog.replication.Reply;
import org.pgwatchdog.tools.client.Status;
import picocli.CommandLine.Option;

/// The step with which a command that can discard data begins. It says on standard error what would be lost, and how to keep it.
final class LossWarning {
    /// The description of the option `--yes`.
    static final String YES = "Do not ask for confirmation on a terminal.";

    private static final Duration STATUS_LIMIT = Duration.ofSeconds(10);

    @Option(
            names = "--dry-run",
            description =
                    "Only show what the command would discard, and whether it would be refused.")
    private boolean dryRun;

    /// Returns one sentence for each kind of data that would be lost.
    interface Subject {
        List<String> losses(Losses known) throws BadConfiguration;
    }

    /// Returns what the cluster says about the command.
    interface Check {
        Preview preview(Losses known) throws BadConfiguration;
    }

    boolean isDryRun() {
        return dryRun;
    }

    /// Prints the warnings.
    ///
    /// @param check is asked only in a dry run
    /// @param isConfirmed whether to continue after the warnings
    /// @return the exit code if the command ends here
    OptionalInt show(
            DaemonCommand command, Subject subject, Check check, Predicate<Losses> isConfirmed)
            throws BadConfiguration {
        Optional<Losses> known = status(command.daemon).map(Losses::new);
        if (known.isPresent()) {
            for (String loss : subject.losses(known.get())) {
                command.commandLine()
                        .getErr()
                        .format("warning: %s%n", Terminal.harmless(command.hosts.label(loss)))
                        .flush();
            }
        } else if (dryRun) {
            return fail(
                    command,
                    "--dry-run needs the status of the running pgwatchdog; see pgwatchdog status");
        }
        if (dryRun) {
            return conclude(command, check.preview(known.orElseThrow()));
        }
        return known.map(isConfirmed::test).orElse(true)
                ? OptionalInt.empty()
                : fail(command, "canceled");
    }

    /// The same for a command whose options let it discard nothing.
    OptionalInt showNone(DaemonCommand command, Check check) throws BadConfiguration {
        if (!dryRun) {
            return OptionalInt.empty();
        }
        Optional<Status> known = status(command.daemon);
        return conclude(
                command,
                known.isPresent() ? check.preview(new Losses(known.get())) : Preview.ACCEPTED);
    }

    private static OptionalInt conclude(DaemonCommand command, Preview preview) {
        return OptionalInt.of(command.print(ControlAnswer.done(preview.verdict())));
    }

    /// The same for a change of the members, which replaces the primary by a switchover if it meets this condition.
    ///
    /// @param question what an operator at a terminal must confirm; if it is empty, only a loss of logical replication slots
    /// @param confirmed whether the operator has answered in advance
    OptionalInt showChange(
            DaemonCommand command,
            Preview preview,
            Predicate<Losses> switchesOver,
            String question,
            boolean confirmed)
            throws BadConfiguration {
        if (!dryRun && !preview.refusal().isEmpty()) {
            return fail(command, preview.refusal());
        }
        preview.printWarnings(command);
        OptionalInt end =
                show(
                        command,
                        known ->
                                known.primary() >= 0 && switchesOver.test(known)
                                        ? known.ofSwitchover(
                                                listUnlogged(command.daemon, known.primary()))
                                        : List.of(),
                        _ -> preview,
                        known ->
                                confirmed
                                        || !question.isEmpty()
                                        || !switchesOver.test(known)
                                        || acceptsLossOfSlots(known));
        return end.isPresent()
                        || confirmed
                        || question.isEmpty()
                        || Terminal.confirms(command.hosts.label(question))
                ? end
                : fail(command, "canceled");
    }

    /// Asks an operator at a terminal. A script is never stopped.
    static boolean acceptsLossOfSlots(Losses known) {
        return known.logicalSlots().isEmpty() || Terminal.confirms("Switch over anyway?");
    }

    private static OptionalInt fail(DaemonCommand command, String reason) {
        return OptionalInt.of(command.print(ControlAnswer.failed(reason)));
    }

    /// Empty if no daemon answers. The command itself then reports that, or works without one.
    private static Optional<Status> status(DaemonAddress daemon) throws BadConfiguration {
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
    static Reply listUnlogged(DaemonAddress daemon, int backend) throws BadConfiguration {
        Order order = Order.of(Order.Kind.LIST_UNLOGGED, backend);
        try {
            return DatabaseStep.replyOf(
                    daemon.ask(new ControlRequest.Database(order), order.kind().limit()));
        } catch (IOException e) {
            return Reply.failed(backend, String.valueOf(e.getMessage()));
        }
    }
}
