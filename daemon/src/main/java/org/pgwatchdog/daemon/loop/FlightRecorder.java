package org.pgwatchdog.daemon.loop;

import com.google.gson.JsonObject;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.command.files.DurableFiles;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.core.model.MonotonicTime;

/// Keeps the last steps of a core in memory and writes them to a dump.
///
/// A core is deterministic: another core of the same [FlightOrigin] that takes the same steps has the same effects
/// (docs/diagnose/explain.md). A dump has one JSON object per line. The header comes first, with the core's constructor
/// arguments (`origin`) and, if older steps were dropped, the core's state after them (`checkpoint`). The steps follow,
/// oldest first, in the form of [FlightFormat]. If the core failed in the last step, that step has no `effects`.
/// [FlightFile] reads dumps.
///
/// The core's thread records; any thread may dump.
///
/// @param <E> the core's events
/// @param <F> its effects
public final class FlightRecorder<E, F> {
    /// The header's `format`. It changes when older versions could no longer read the file.
    public static final String FORMAT = "pgwatchdog-flight/2";

    /// Number of steps that the flight recorder keeps.
    private static final int RECORDED_STEPS_MAX = 4_096;

    /// How long a dump waits for the end of the current step, which normally takes far less than a millisecond.
    private static final Duration STEP_PATIENCE = Duration.ofSeconds(2);

    private final FlightOrigin<E, F> origin;
    private final FlightShadow<E, F> past;
    private final int capacity;
    private final ArrayDeque<CoreLoop.Step<E, F>> ring = new ArrayDeque<>();
    private long recorded;
    private CoreLoop.@Nullable Step<E, F> open;
    private boolean failed;
    private Duration patience = STEP_PATIENCE;

    /// @param origin the constructor arguments of the recorded core
    public FlightRecorder(FlightOrigin<E, F> origin) {
        this(origin, RECORDED_STEPS_MAX);
    }

    FlightRecorder(FlightOrigin<E, F> origin, int capacity) {
        this.origin = origin;
        this.past = new FlightShadow<>(origin);
        this.capacity = capacity;
    }

    /// Records that the core is about to handle this event.
    synchronized void begin(MonotonicTime now, E event) {
        open = new CoreLoop.Step<>(now, event, List.of());
    }

    /// Records that the core has handled the event.
    synchronized void complete(CoreLoop.Step<E, F> step) {
        if (ring.size() == capacity) {
            past.forget(ring.removeFirst());
        }
        ring.addLast(step);
        recorded++;
        open = null;
        notifyAll();
    }

    /// Records that the core failed while it handled the last event. No other follows.
    synchronized void fail() {
        failed = true;
        notifyAll();
    }

    /// Sets how long a dump waits for the end of the current step.
    synchronized void patience(Duration limit) {
        patience = limit;
    }

    /// The kept steps, oldest first.
    public synchronized List<CoreLoop.Step<E, F>> steps() {
        return List.copyOf(ring);
    }

    /// The number of dropped steps.
    public synchronized long forgotten() {
        return recorded - ring.size();
    }

    /// Writes a dump to a new file that only its owner can read.
    ///
    /// @param header more members for the first line
    /// @throws IOException if the file exists or cannot be written
    public void dump(Path file, JsonObject header) throws IOException {
        try (BufferedWriter writer = newPrivateFile(file)) {
            write(writer, header);
        }
        DurableFiles.sync(file);
        DurableFiles.syncName(file);
    }

    /// Writes a dump to `out`.
    public void write(Writer out, JsonObject header) throws IOException {
        Tape<E, F> tape = past.still(this::tape);
        JsonObject first = new JsonObject();
        first.addProperty("format", FORMAT);
        first.addProperty("forgotten", tape.forgotten());
        first.asMap().putAll(header.asMap());
        first.asMap().putAll(tape.before().asMap());
        out.write(first + "\n");
        for (CoreLoop.Step<E, F> step : tape.steps()) {
            out.write(lineOf(step, true));
        }
        CoreLoop.Step<E, F> unfinished = tape.unfinished();
        if (unfinished != null) {
            out.write(lineOf(unfinished, false));
        }
    }

    /// A consistent copy of everything that a dump needs.
    ///
    /// @param before members of the header that describe the core before the first kept step
    private record Tape<E, F>(
            long forgotten,
            List<CoreLoop.Step<E, F>> steps,
            CoreLoop.@Nullable Step<E, F> unfinished,
            JsonObject before) {}

    private Tape<E, F> tape() {
        List<CoreLoop.Step<E, F>> kept;
        CoreLoop.Step<E, F> unfinished;
        long lost;
        synchronized (this) {
            awaitEndOfStep();
            kept = steps();
            unfinished = open;
            lost = forgotten();
        }
        return new Tape<>(lost, kept, unfinished, past.after(lost));
    }

    /// Waits for the end of the current step, because a step without effects would look like one in which the core
    /// failed. If the step does not end in time, the core is stuck, and the step is written without effects.
    private synchronized void awaitEndOfStep() {
        var time = new TimeLimit(patience);
        try {
            while (open != null && !failed && !time.spent()) {
                TimeUnit.NANOSECONDS.timedWait(this, time.remaining().toNanos());
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private String lineOf(CoreLoop.Step<E, F> step, boolean finished) {
        JsonObject json = new JsonObject();
        json.addProperty("now", step.now().nanos());
        json.add("event", FlightFormat.write(step.event(), origin.events()));
        if (finished) {
            json.add("effects", FlightFormat.writeList(step.effects(), origin.effects()));
        }
        return json + "\n";
    }

    private static BufferedWriter newPrivateFile(Path file) throws IOException {
        Files.createFile(
                file,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        return Files.newBufferedWriter(file);
    }
}
