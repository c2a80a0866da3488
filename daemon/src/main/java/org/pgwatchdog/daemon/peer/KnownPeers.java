package org.pgwatchdog.daemon.peer;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.pgwatchdog.core.model.NodeAddress;
import org.pgwatchdog.daemon.files.OwnFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Remembers across restarts how each peer has last authenticated itself. Thread-safe; only [#read] and [#close] block.
///
/// The file has the line `pgwatchdog peers 1`, and then one line for each peer, such as `pg2:9000 tls`. Peers are listed by
/// address, because node numbers can change.
public final class KnownPeers implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(KnownPeers.class);
    private static final String HEADER = "pgwatchdog peers 1";
    private static final int FILE_BYTES_MAX = 1 << 20;
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

    /// The pause before a failed write is repeated.
    private static final Duration RETRY = Duration.ofSeconds(2);

    private final Path file;
    private final AtomicBoolean retrying = new AtomicBoolean();
    private volatile boolean failing;
    private final Map<String, Kind> kinds = new ConcurrentSkipListMap<>();

    /// One waiting task is enough, because each writes the current state.
    private final ExecutorService writer =
            new ThreadPoolExecutor(
                    0,
                    1,
                    1,
                    TimeUnit.SECONDS,
                    new LinkedBlockingQueue<>(1),
                    Thread.ofPlatform().name("known-peers").daemon().factory(),
                    new ThreadPoolExecutor.DiscardPolicy());

    /// The protocol that a peer uses.
    public enum Kind {
        /// A pgwatchdog that uses TLS.
        TLS,
        /// A pgwatchdog of a release without TLS.
        PLAINTEXT,
        /// The built-in watchdog of Pgpool-II.
        BUILTIN;

        private String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private KnownPeers(Path file) {
        this.file = file;
    }

    /// Reads what earlier processes of a node have stored. A file that cannot be used counts as empty, so that it never
    /// keeps the node out of its cluster.
    ///
    /// @param wdPort the node's `wd_port<N>`, because several nodes may share a directory
    public static KnownPeers read(Path stateDirectory, int wdPort) {
        KnownPeers known =
                new KnownPeers(stateDirectory.resolve("pgwatchdog-" + wdPort + ".peers"));
        try {
            known.parse(
                    new String(OwnFiles.read(known.file, FILE_BYTES_MAX), StandardCharsets.UTF_8));
        } catch (NoSuchFileException _) {
            LOG.debug("{} does not exist yet", known.file);
        } catch (IOException e) {
            LOG.warn(
                    "could not read {}, so each peer may connect without TLS until it has used TLS again: {}",
                    known.file,
                    e.getMessage());
        }
        return known;
    }

    private void parse(String text) throws IOException {
        List<String> lines = text.lines().toList();
        if (lines.isEmpty() || !lines.getFirst().equals(HEADER)) {
            throw new IOException("its first line is not \"" + HEADER + "\"");
        }
        for (String line : lines) {
            for (Kind kind : Kind.values()) {
                if (line.endsWith(" " + kind.word())) {
                    kinds.put(line.substring(0, line.lastIndexOf(' ')), kind);
                }
            }
        }
    }

    /// How the peer has last authenticated itself; empty if it never has.
    public Optional<Kind> kindOf(NodeAddress peer) {
        return Optional.ofNullable(kinds.get(nameOf(peer)));
    }

    /// Records how the peer has authenticated itself, and returns whether this is a change.
    boolean remember(NodeAddress peer, Kind kind) {
        boolean changed = kinds.put(nameOf(peer), kind) != kind;
        if (changed) {
            writer.execute(this::write);
        }
        return changed;
    }

    private static String nameOf(NodeAddress peer) {
        return peer.host() + ":" + peer.wdPort();
    }

    private void write() {
        StringBuilder text = new StringBuilder(HEADER).append('\n');
        kinds.forEach((name, kind) -> text.append(name + " " + kind.word() + "\n"));
        try {
            OwnFiles.replace(file, text.toString());
            failing = false;
        } catch (IOException e) {
            if (!failing) {
                LOG.warn(
                        "could not write {}, and will keep trying; until then, a restart lets each peer connect without TLS until it has used TLS again: {}",
                        file,
                        e.toString());
            }
            failing = true;
            retryLater();
        }
    }

    /// After [#close], the writer discards the task.
    private void retryLater() {
        if (retrying.compareAndSet(false, true)) {
            CompletableFuture.delayedExecutor(
                            RETRY.toMillis(), TimeUnit.MILLISECONDS, Runnable::run)
                    .execute(() -> {
                        retrying.set(false);
                        writer.execute(this::write);
                    });
        }
    }

    /// Waits briefly for the last change to be written.
    @Override
    public void close() {
        writer.shutdown();
        try {
            boolean _ = writer.awaitTermination(CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
