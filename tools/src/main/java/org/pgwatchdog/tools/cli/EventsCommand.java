package org.pgwatchdog.tools.cli;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.control.ControlClient;
import org.pgwatchdog.daemon.control.ControlLimits;
import org.pgwatchdog.daemon.control.ControlRequest;
import org.pgwatchdog.daemon.status.HistoryEntry;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `pgwatchdog events`.
@Command(
        name = "events",
        description = {
            "Shows the local node's events, including those from earlier runs of the daemon.",
            "Each line shows the time, level, code and text of one event. The oldest event comes"
                    + " first."
        },
        footer = {"  pgwatchdog events", "  pgwatchdog events --follow --json"})
final class EventsCommand extends DaemonCommand {
    /// The time limit for the next event with `--follow`; practically none.
    private static final Duration FOR_EVER = Duration.ofDays(365);

    @Option(names = "--json", description = "Print one JSON object per line.")
    private boolean json;

    @Option(names = "--follow", description = "Keep printing new events, until interrupted.")
    private boolean follow;

    /// The date of the last printed event.
    private @Nullable LocalDate shown;

    @Override
    public Integer call() throws Exception {
        PrintWriter out = commandLine().getOut();
        try (ControlClient client =
                ControlClient.ask(daemon.socket(), new ControlRequest.Events(follow))) {
            ControlAnswer answer = client.answer(ControlLimits.ANSWER_TIMEOUT);
            if (!answer.done()) {
                return print(answer);
            }
            for (JsonElement entry : answer.data().getAsJsonArray()) {
                print(out, entry.getAsJsonObject());
            }
            out.flush();
            while (follow) {
                Optional<String> line = client.line(FOR_EVER);
                if (line.isEmpty()) {
                    break;
                }
                print(out, JsonParser.parseString(line.get()).getAsJsonObject());
                out.flush();
            }
        }
        return 0;
    }

    private void print(PrintWriter out, JsonObject entry) {
        if (json) {
            out.println(entry);
            return;
        }
        HistoryEntry fact = HistoryEntry.fromJson(entry);
        LocalDate day = LocalDate.ofInstant(fact.at(), ZoneId.systemDefault());
        if (!day.equals(shown)) {
            out.println(day);
            shown = day;
        }
        out.println(hosts.label(fact.toLine(ZoneId.systemDefault())));
    }
}
