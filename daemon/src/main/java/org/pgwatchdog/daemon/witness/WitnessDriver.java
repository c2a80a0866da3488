package org.pgwatchdog.daemon.witness;

import java.io.IOException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.bridge.conf.WitnessSettings;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.model.WitnessRecord;
import org.pgwatchdog.daemon.loop.Driver;

/// Carries out the core's requests to the witness store, and answers each with an event. Never blocks.
///
/// Each request has its own thread, because a call to a file server that is down cannot be interrupted.
/// The core does not wait for a request that hangs, but sends another.
public final class WitnessDriver implements Driver.Witness, AutoCloseable {
    /// Requests that may hang at once; one more fails at once.
    private static final int REQUESTS_MAX = 16;

    /// Longer than the core's pause between two reads, so that one thread stays.
    private static final long IDLE_SECONDS = 90;

    private final WitnessStore store;
    private final String place;
    private final Consumer<Event> sink;
    private final ThreadPoolExecutor threads =
            new ThreadPoolExecutor(
                    0,
                    REQUESTS_MAX,
                    IDLE_SECONDS,
                    TimeUnit.SECONDS,
                    new SynchronousQueue<>(),
                    Thread.ofPlatform().name("witness").daemon().factory());

    @FunctionalInterface
    private interface Request {
        WitnessStore.Entry make() throws IOException;
    }

    WitnessDriver(WitnessStore store, String place, Consumer<Event> sink) {
        this.store = store;
        this.place = place;
        this.sink = sink;
    }

    /// The driver for the store that the settings name.
    ///
    /// @param sink receives the answers, on any thread
    public static WitnessDriver of(WatchdogSettings settings, Consumer<Event> sink) {
        WitnessSettings place = WitnessSettings.of(settings).orElseThrow();
        return new WitnessDriver(WitnessStore.of(place, settings, "node"), place.toString(), sink);
    }

    @Override
    public void read(long ticket) {
        start(ticket, store::read);
    }

    @Override
    public void write(long ticket, String version, WitnessRecord record) {
        start(ticket, () -> store.replace(version, record));
    }

    private void start(long ticket, Request request) {
        try {
            threads.execute(() -> sink.accept(answer(ticket, request)));
        } catch (RejectedExecutionException _) {
            sink.accept(
                    new Event.WitnessFailed(
                            ticket,
                            place + ": " + REQUESTS_MAX + " earlier requests have not finished"));
        }
    }

    private Event answer(long ticket, Request request) {
        try {
            WitnessStore.Entry entry = request.make();
            return new Event.WitnessAnswered(
                    ticket, entry.written(), entry.version(), entry.record());
        } catch (IOException | RuntimeException failure) { // The SDK throws several types.
            return new Event.WitnessFailed(ticket, place + ": " + WitnessStore.why(failure));
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
        store.close();
    }
}
