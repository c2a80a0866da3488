package org.pgwatchdog.itest;

import java.time.Duration;
import java.time.LocalTime;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.pgwatchdog.itest.net.TestHosts;

/// Looks at the interfaces of all hosts again and again, and records each moment at which two of them have an address.
final class PrimaryAddressWatch implements AutoCloseable {
    private static final Duration PAUSE = Duration.ofMillis(25);

    private final TestHosts network;
    private final String address;
    private final List<String> violations = new CopyOnWriteArrayList<>();
    private final Thread thread;
    private volatile boolean closed;

    PrimaryAddressWatch(TestHosts network, String address) {
        this.network = network;
        this.address = address;
        this.thread = Thread.ofPlatform().daemon().start(this::watch);
    }

    /// The hosts that have the address. They are read one after the other.
    List<Integer> holders() {
        return IntStream.range(0, network.hosts().size()).filter(this::holds).boxed().toList();
    }

    /// @throws IllegalStateException if the watch has ended, because it would then have missed them
    List<String> violations() {
        if (!thread.isAlive()) {
            throw new IllegalStateException("the watch of the primary address has ended");
        }
        return List.copyOf(violations);
    }

    private boolean holds(int id) {
        return network.host(id).holds(address);
    }

    private void watch() {
        while (!closed) {
            List<Integer> found = holders();
            // The address may have moved between two reads. In that case the first host no longer
            // has it.
            if (found.size() > 1 && holds(found.getFirst())) {
                violations.add(LocalTime.now() + " on " + found);
            }
            try {
                Thread.sleep(PAUSE);
            } catch (InterruptedException _) {
                return;
            }
        }
    }

    @Override
    public void close() {
        closed = true;
        try {
            thread.join(Duration.ofSeconds(15));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
