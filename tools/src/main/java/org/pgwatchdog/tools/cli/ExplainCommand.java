package org.pgwatchdog.tools.cli;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.command.files.DurableFiles;
import org.pgwatchdog.command.files.FileMetadata;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.control.ControlRequest;
import org.pgwatchdog.daemon.explain.StoryPage;
import org.pgwatchdog.daemon.explain.TakeoverReport;
import org.pgwatchdog.daemon.failover.ReplicationStatus;
import org.pgwatchdog.daemon.hosts.HostList;
import org.pgwatchdog.daemon.json.JsonIn;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.tools.client.Status;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `pgwatchdog explain`.
@Command(
        name = "explain",
        description = {
            "Shows why the virtual IP moved or the PostgreSQL primary changed.",
            "Without arguments, it explains the more recent of these two changes. It prints the reason,"
                    + " the duration of each step, and the events of all reachable nodes in one timeline. Run it on any node"
                    + " (docs/diagnose/explain.md)."
        },
        footer = {
            "  pgwatchdog explain",
            "  pgwatchdog explain --html takeover.html",
            "  pgwatchdog explain --primary",
            "  pgwatchdog explain --list",
            "  pgwatchdog explain 3"
        })
final class ExplainCommand extends DaemonCommand {
    private static final String LAST = "last";

    @Parameters(
            arity = "0..1",
            paramLabel = "last|N",
            description = "The takeover to explain: last, or a number from --list.")
    private @Nullable String which;

    @Option(names = "--list", description = "List the takeovers that can be explained.")
    private boolean list;

    @Option(
            names = "--primary",
            description =
                    "Explain the latest failover or switchover of the PostgreSQL primary instead.")
    private boolean primary;

    @Option(names = "--json", description = "Print one JSON document.")
    private boolean json;

    @Option(
            names = "--html",
            paramLabel = "FILE",
            description =
                    "Write the explanation as an HTML page with a diagram, for an incident report.")
    private @Nullable Path html;

    @Override
    public Integer call() throws Exception {
        if (html != null && (list || json)) {
            throw new BadConfiguration(
                    "pgwatchdog explain: --html cannot be used with --list or --json");
        }
        if (primary && (list || html != null || number() != 1)) {
            throw new BadConfiguration(
                    "pgwatchdog explain: --primary cannot be used with --list, --html or the number of an earlier takeover");
        }
        ControlAnswer answer =
                daemon.ask(
                        primary
                                ? new ControlRequest.ExplainPrimary()
                                : new ControlRequest.Explain(number(), list));
        if (json && answer.done()) {
            return print(answer.data().toString());
        }
        if (html != null && answer.done()) {
            return write(answer, html);
        }
        if (primary && answer.done()) {
            return print(ControlAnswer.done(answer.text() + discardedCommits() + legend()));
        }
        boolean plain = which == null && !list && !primary && !json && html == null;
        return print(plain ? moreRecent(answer) : answer);
    }

    /// Explains the latest change of the primary instead of this takeover, if that change is more recent or includes it.
    private ControlAnswer moreRecent(ControlAnswer takeover) throws IOException, BadConfiguration {
        if (takeover.done()
                && !JsonIn.of(takeover.data()).flag(TakeoverReport.PRIMARY_CHANGED_SINCE)
                && !JsonIn.of(takeover.data()).flag(TakeoverReport.PRIMARY_CHANGED_JUST_BEFORE)) {
            return takeover;
        }
        ControlAnswer change = daemon.ask(new ControlRequest.ExplainPrimary());
        if (!change.done()) {
            return takeover;
        }
        return ControlAnswer.done(
                "The most recent change was a change of the PostgreSQL primary.\n\n"
                        + change.text()
                        + discardedCommits()
                        + legend()
                        + (takeover.done()
                                ? "\n\nFor the latest takeover of the virtual IP, see pgwatchdog explain last"
                                : ""));
    }

    private int write(ControlAnswer story, Path file) {
        try {
            String page = StoryPage.of(story.data(), hosts.label(story.text()));
            DurableFiles.edit(
                    file, page.getBytes(StandardCharsets.UTF_8), FileMetadata.underUmask(0666));
            return print("written to " + file);
        } catch (IOException failed) {
            return print(ControlAnswer.failed("cannot write " + file + ": " + failed));
        }
    }

    /// The loss of a forced promotion is known only when a lost server has returned and was rewound.
    private String discardedCommits() throws IOException, BadConfiguration {
        ControlAnswer status = daemon.ask(new ControlRequest.Status());
        if (!status.done() || !status.data().isJsonObject()) {
            return "";
        }
        return Status.of(status.data()).additionalWarnings().stream()
                .filter(one ->
                        one.code().equals(ReplicationStatus.word(Trouble.Code.COMMITS_DISCARDED)))
                .map(one -> "\n\nOn backend " + one.backend() + ", " + one.cause() + ".")
                .collect(Collectors.joining());
    }

    /// The hosts for the column `node` in the timeline of a promotion.
    private String legend() {
        HostList nodes = hosts.known().nodes();
        List<String> labels = nodes.entries().stream().map(one -> nodes.label(one.id())).toList();
        return labels.isEmpty() ? "" : "\n\nNodes: " + String.join(", ", labels);
    }

    private int number() throws BadConfiguration {
        try {
            int number = which == null || which.equals(LAST) ? 1 : Integer.parseInt(which);
            if (number >= 1) {
                return number;
            }
        } catch (NumberFormatException _) {
            // The exception below names the valid values.
        }
        throw new BadConfiguration(
                "pgwatchdog explain: '"
                        + which
                        + "' does not identify a takeover; specify last or a number from --list");
    }
}
