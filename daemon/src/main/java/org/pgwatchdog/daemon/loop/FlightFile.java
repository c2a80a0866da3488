package org.pgwatchdog.daemon.loop;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.LineNumberReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.pgwatchdog.core.RecordedStep;
import org.pgwatchdog.core.StepwiseCore;
import org.pgwatchdog.core.model.MonotonicTime;

/// A parsed dump of the [FlightRecorder].
///
/// @param about the rest of the header: the program's version, the node, the time
/// @param core a core in the state before the first step
/// @param steps oldest first; the first is on line 2 of the file
/// @param unrecorded the components of effects that were added after the dump was written
/// @param <E> the core's events
/// @param <F> its effects
public record FlightFile<E, F>(
        JsonObject about,
        StepwiseCore<E, F> core,
        List<RecordedStep<E, F>> steps,
        Set<String> unrecorded) {
    /// Maximum size of a dump that can be read. Each line must fit into memory.
    private static final long DUMP_BYTES_MAX = 256L << 20;

    public FlightFile {
        steps = List.copyOf(steps);
        unrecorded = Set.copyOf(unrecorded);
    }

    /// Replays the steps on [#core]. Works only once, because it changes the core.
    public Replay.Outcome replay() {
        return replayWhole().first();
    }

    /// The same, with all differences.
    public Replay.Whole replayWhole() {
        return Replay.whole(core, steps, unrecorded);
    }

    /// Reads a dump.
    ///
    /// @throws IOException naming the file and line that cannot be read, or why the dump cannot be replayed
    public static FlightFile<?, ?> read(Path file) throws IOException {
        if (Files.size(file) > DUMP_BYTES_MAX) {
            throw new IOException(
                    file
                            + " is larger than "
                            + DUMP_BYTES_MAX
                            + " bytes, so it is not a flight recorder file");
        }
        try (LineNumberReader lines = new LineNumberReader(Files.newBufferedReader(file))) {
            try {
                JsonObject header = object(String.valueOf(lines.readLine()));
                return read(header, originOf(header), lines);
            } catch (IllegalArgumentException
                    | IllegalStateException
                    | UnsupportedOperationException
                    | NullPointerException bad) {
                throw new IOException(
                        file + ":" + lines.getLineNumber() + ": " + bad.getMessage(), bad);
            }
        }
    }

    private static <E, F> FlightFile<E, F> read(
            JsonObject header, FlightOrigin<E, F> origin, BufferedReader lines) throws IOException {
        StepwiseCore<E, F> core = coreOf(header, origin);
        List<RecordedStep<E, F>> steps = new ArrayList<>();
        Set<String> unrecorded = new TreeSet<>();
        String line = lines.readLine();
        while (line != null) {
            steps.add(step(object(line), origin, unrecorded));
            line = lines.readLine();
        }
        header.remove("checkpoint");
        return new FlightFile<>(header, core, steps, unrecorded);
    }

    private static FlightOrigin<?, ?> originOf(JsonObject header) {
        JsonElement format = header.get("format");
        if (format == null || !format.getAsString().equals(FlightRecorder.FORMAT)) {
            throw new IllegalArgumentException(
                    "the format is "
                            + format
                            + ", but only \""
                            + FlightRecorder.FORMAT
                            + "\" is supported");
        }
        return FlightOrigin.fromJson(header.get("origin"));
    }

    private static <E, F> StepwiseCore<E, F> coreOf(JsonObject header, FlightOrigin<E, F> origin) {
        if (header.has("checkpoint")) {
            return FlightRestoration.core(header.getAsJsonArray("checkpoint"), origin.coreClass());
        }
        if (header.get("forgotten").getAsLong() > 0) {
            throw new IllegalArgumentException(
                    "the dump cannot be replayed, because its beginning is missing: "
                            + header.get("noCheckpoint"));
        }
        return origin.newCore();
    }

    private static <E, F> RecordedStep<E, F> step(
            JsonObject line, FlightOrigin<E, F> origin, Set<String> unrecorded) {
        Optional<List<F>> effects = Optional.empty();
        if (line.has("effects")) {
            List<F> read = new ArrayList<>();
            for (JsonElement one : line.getAsJsonArray("effects")) {
                read.add(
                        origin.effects()
                                .cast(FlightFormat.read(one, origin.effects(), unrecorded)));
            }
            effects = Optional.of(List.copyOf(read));
        }
        return new RecordedStep<>(
                new MonotonicTime(line.get("now").getAsLong()),
                origin.events().cast(FlightFormat.read(line.get("event"), origin.events())),
                effects);
    }

    private static JsonObject object(String line) {
        try {
            return JsonParser.parseString(line).getAsJsonObject();
        } catch (JsonParseException | IllegalStateException bad) {
            throw new IllegalArgumentException("not a JSON object", bad);
        }
    }
}
