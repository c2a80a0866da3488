package org.pgwatchdog.tools.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.control.ControlRequest;
import org.pgwatchdog.replication.RollingRestart;
import org.pgwatchdog.tools.client.Status;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `pgwatchdog database restart`.
@Command(
        name = "restart",
        description = {
            "Restarts all PostgreSQL servers, one at a time.",
            "Use it after you have changed a parameter that needs a restart, or installed a minor version, on every host."
                    + " It checks that the hosts agree, restarts the standbys, and then restarts the primary, with a"
                    + " switchover if that is possible and loses no unlogged data or logical replication slot. Open sessions end (docs/operate/maintenance.md)."
        },
        footer = {"  pgwatchdog database restart --dry-run", "  pgwatchdog database restart"})
final class RestartCommand extends DaemonCommand {
    @Option(
            names = "--dry-run",
            description = "Only check the hosts, and show what would be applied.")
    private boolean dryRun;

    @Option(
            names = "--allow-differences",
            description = "Restart even if the new values or versions differ between the hosts.")
    private boolean allowDifferences;

    @Override
    public Integer call() throws IOException, BadConfiguration {
        ControlAnswer answer = daemon.ask(new ControlRequest.Status());
        if (!answer.done()) {
            return print(answer);
        }
        Status status = Status.of(answer.data());
        List<Integer> backends = new ArrayList<>();
        for (Status.Backend backend : status.backends()) {
            Status.Replication replication = backend.replication();
            if (replication != null && !replication.streaming() && isRemote(status, backend.id())) {
                printProgress(
                        "warning: backend "
                                + backend.id()
                                + " is not restarted, because it is at another site and does not follow the primary; repeat the command when it does");
            } else if (replication != null) {
                backends.add(backend.id());
            }
        }
        if (backends.isEmpty()) {
            return print(
                    ControlAnswer.failed(
                            "this command needs manage_replication = on, and a cluster with a leader"));
        }
        Path socket = daemon.socket();
        PrintWriter out = commandLine().getOut();
        var restart =
                new RollingRestart(
                        backends,
                        order -> DatabaseStep.send(socket, order),
                        line -> out.format("%s%n", Terminal.harmless(hosts.label(line))).flush());
        try (var _ =
                        new Interruption(
                                "the current step continues, but no further server is restarted; repeat the command");
                var _ = new LongStepOutput(this::printProgress, -1).watching(socket)) {
            return print(DatabaseStep.answerOf(restart.run(allowDifferences, dryRun)));
        } catch (UncheckedIOException e) {
            throw new IOException(
                    "the restart was interrupted, and can be repeated: " + e.getMessage(), e);
        }
    }

    private static boolean isRemote(Status status, int id) {
        return status.nodes().stream()
                .anyMatch(node -> node.id() == id && "remote".equals(node.stage()));
    }
}
