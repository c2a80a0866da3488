package org.pgwatchdog.tools.cli;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.control.ControlRequest;
import org.pgwatchdog.daemon.json.JsonIn;
import org.pgwatchdog.replication.membership.Objection;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `pgwatchdog change-key`.
@Command(
        name = "change-key",
        description = {
            "Changes the key of the whole running cluster, and the database password that is derived from it.",
            "Run it on one host, as root or as the user of the service. Clients are not affected. All nodes must be"
                    + " running, and each of them reloads its configuration. If the command is interrupted, the"
                    + " cluster keeps working; run it again, on any host, to complete the change."
        },
        footer = {
            "  pgwatchdog change-key              # generates a key and prints it",
            "  pgwatchdog change-key --new-key    # asks for the new key"
        })
final class ChangeKeyCommand extends DaemonCommand {
    @Option(
            names = "--new-key",
            paramLabel = "KEY",
            arity = "0..1",
            fallbackValue = KeyPrompt.ASK,
            description = {
                "The new key, with at least 20 characters; default: a generated key.",
                "Without KEY, it is read from the terminal or from standard input."
            })
    private @Nullable String newKey;

    @Option(
            names = "--override",
            split = ",",
            paramLabel = "REASON",
            description =
                    "Continue although hosts that force-quorum has declared lost can then no longer learn of that (lost-hosts).")
    private List<String> overrides = new ArrayList<>();

    @Override
    public Integer call() throws IOException, BadConfiguration {
        boolean despiteLostHosts =
                !Overrides.parse(this, overrides, Objection.LOST_HOSTS).isEmpty();
        if (!daemon.hasFiles()) {
            throw new BadConfiguration(
                    "pgwatchdog change-key: -f FILE is missing; the command needs the current key");
        }
        String current = daemon.settings().auth().key().reveal();
        Optional<String> wanted =
                KeyPrompt.ASK.equals(newKey)
                        ? Optional.of(
                                KeyPrompt.read("New key of the cluster", commandLine().getErr())
                                        .orElse(""))
                        : Optional.ofNullable(newKey);
        ControlAnswer answer =
                daemon.ask(new ControlRequest.ChangeKey(current, wanted, despiteLostHosts));
        if (!answer.done() || wanted.isPresent()) {
            return print(answer);
        }
        return print(
                answer.text()
                        + "\nThe new key, for pgwatchdog setup --authkey on hosts that you add later:\n  "
                        + JsonIn.of(answer.data()).text("key"));
    }
}
