package org.pgwatchdog.tools.cli;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.pgwatchdog.core.RecordedStep;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.daemon.loop.FlightFile;
import org.pgwatchdog.daemon.loop.Replay;
import org.pgwatchdog.daemon.status.Version;

/// The result of replaying a dump, as text.
///
/// @param same whether the core made the same decisions as in the recorded run
record ReplayReport(boolean same, String text) {
    /// The line of the file with the first step.
    private static final int FIRST_LINE = 2;

    /// Kinds of differences that are shown; further ones are only counted.
    private static final int KINDS_MAX = 8;

    /// Reads and replays a dump.
    ///
    /// @throws IOException if it cannot be read
    static ReplayReport of(Path file) throws IOException {
        FlightFile<?, ?> flight = FlightFile.read(file);
        Replay.Whole whole = flight.replayWhole();
        boolean same = whole.differences().isEmpty();
        String end =
                switch (whole.end()) {
                    case Replay.Same(int steps, long effects) when same ->
                            "the same decisions: " + steps + " steps, " + effects + " effects";
                    case Replay.SameFault(int step, String fault) ->
                            (same ? "the same decisions, and " : "")
                                    + "the same fault at the end"
                                    + place(file, flight, step)
                                    + "\n  "
                                    + fault;
                    case Replay.FailsElse(int step, String what) ->
                            what + place(file, flight, step);
                    case Replay.Same _, Replay.Differs _ ->
                            "all "
                                    + flight.steps().size()
                                    + " steps are replayed; "
                                    + whole.differences().size()
                                    + " of them had other effects";
                };
        return new ReplayReport(
                same && !(whole.end() instanceof Replay.FailsElse),
                head(flight) + differences(file, flight, whole.differences()) + end);
    }

    /// The first difference of each kind.
    private static String differences(
            Path file, FlightFile<?, ?> flight, List<Replay.Differs> all) {
        Map<String, List<Replay.Differs>> kinds = new LinkedHashMap<>();
        for (Replay.Differs one : all) {
            String kind = kindOf(one.recorded()) + " " + kindOf(one.replayed());
            kinds.computeIfAbsent(kind, _ -> new ArrayList<>()).add(one);
        }
        StringBuilder text = new StringBuilder();
        for (List<Replay.Differs> alike : kinds.values().stream().limit(KINDS_MAX).toList()) {
            Replay.Differs first = alike.getFirst();
            text.append(text.isEmpty() ? "the first difference" : "another difference")
                    .append(" is effect ")
                    .append(first.effect() + 1)
                    .append(place(file, flight, first.step()))
                    .append("\n  recorded: ")
                    .append(text(first.recorded()))
                    .append("\n  replayed: ")
                    .append(text(first.replayed()))
                    .append(
                            alike.size() > 1
                                    ? "\n  the same difference occurs in "
                                            + alike.size()
                                            + " steps\n"
                                    : "\n");
        }
        return text.toString();
    }

    /// The names of an effect and of its message.
    private static String kindOf(Optional<?> effect) {
        return effect.map(one ->
                        one instanceof Effect.Send send
                                ? "Send " + send.message().getClass()
                                : one.getClass().toString())
                .orElse("");
    }

    private static String head(FlightFile<?, ?> flight) {
        JsonObject about = flight.about();
        String recordedBy = word(about, "version");
        String note =
                recordedBy.equals(Version.text())
                        ? ""
                        : "recorded by version "
                                + recordedBy
                                + ", replayed by "
                                + Version.text()
                                + ": differences may be intentional\n";
        return "node "
                + word(about, "node")
                + ", dumped at "
                + word(about, "at")
                + ", "
                + word(about, "forgotten")
                + " earlier steps not included\n"
                + note;
    }

    private static String place(Path file, FlightFile<?, ?> flight, int step) {
        RecordedStep<?, ?> at = flight.steps().get(step);
        return " of step "
                + (step + 1)
                + " ("
                + file
                + ":"
                + (step + FIRST_LINE)
                + ") at "
                + at.now()
                + ": "
                + at.event();
    }

    private static String word(JsonObject about, String key) {
        JsonElement value = about.get(key);
        return value != null && value.isJsonPrimitive() ? value.getAsString() : "unknown";
    }

    private static String text(Optional<?> effect) {
        return effect.isPresent() ? effect.get().toString() : "nothing";
    }
}
