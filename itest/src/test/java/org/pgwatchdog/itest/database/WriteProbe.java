package org.pgwatchdog.itest.database;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.itest.net.Netns;

/// A client that writes one row, mostly through the virtual address, every 200 ms (`itest.write.millis`), each time on a new
/// connection: most make a pool begin sessions of PostgreSQL, which cost this machine more than all else here.
///
/// Four lanes take turns, so that an attempt that hangs delays no other. No attempt lasts longer than
/// two reads' time limits.
public final class WriteProbe implements AutoCloseable {

    private static final int LANES = 4;
    private static final int PERIOD_MILLIS = Integer.getInteger("itest.write.millis", 200);
    private static final int ANSWER_MILLIS = 1_000;
    private static final String INSERT =
            "insert into " + DatabaseTemplate.TABLE + " default values";

    private final InetSocketAddress target;
    private final Netns client;
    private final List<Thread> lanes = new ArrayList<>();
    private long marked = System.nanoTime();
    private long origin = marked;
    private @Nullable Duration outage;
    private int writes;
    private String lastError = "";
    private Instant lastWrite = Instant.MIN;

    /// Begins at once.
    public WriteProbe(Netns client, String address, int port) {
        this.client = client;
        this.target = new InetSocketAddress(address, port);
        for (int lane = 0; lane < LANES; lane++) {
            int number = lane;
            lanes.add(
                    Thread.ofPlatform().daemon().name("writer-" + lane).start(() -> write(number)));
        }
    }

    /// Something was broken at `time` (of `System.nanoTime`), and is broken by now: only writes that
    /// begin after this call show that it is well again.
    public synchronized void brokenSince(long time) {
        origin = time;
        marked = System.nanoTime();
        outage = null;
        writes = 0;
        lastError = "";
    }

    /// The time from the breakage to the end of the first successful write; empty until there is one.
    public synchronized Optional<Duration> outage() {
        return Optional.ofNullable(outage);
    }

    /// Successful writes since the last breakage.
    public synchronized int writes() {
        return writes;
    }

    /// When the last write was acknowledged.
    public synchronized Instant lastWrite() {
        return lastWrite;
    }

    /// Why the last failed attempt since the breakage failed; empty if none did.
    public synchronized String lastError() {
        return lastError;
    }

    @Override
    public void close() {
        lanes.forEach(Thread::interrupt);
        try {
            for (Thread lane : lanes) {
                lane.join(Duration.ofSeconds(5));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void write(int lane) {
        client.enter();
        try {
            Thread.sleep((long) lane * PERIOD_MILLIS);
            while (!Thread.currentThread().isInterrupted()) {
                long begun = System.nanoTime();
                try {
                    attempt();
                    succeeded(begun);
                } catch (IOException e) {
                    failed(begun, String.valueOf(e.getMessage()));
                }
                long spent = (System.nanoTime() - begun) / 1_000_000;
                Thread.sleep(Math.max(1, LANES * PERIOD_MILLIS - spent));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void succeeded(long begun) {
        lastWrite = Instant.now();
        if (begun - marked >= 0) {
            writes++;
            if (outage == null) {
                outage = Duration.ofNanos(System.nanoTime() - origin);
            }
        }
    }

    private synchronized void failed(long begun, String error) {
        if (begun - marked >= 0) {
            lastError = error;
        }
    }

    private void attempt() throws IOException {
        try (ClientSession session = new ClientSession(target, ANSWER_MILLIS)) {
            session.send(INSERT);
        }
    }
}
