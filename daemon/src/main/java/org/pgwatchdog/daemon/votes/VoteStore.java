package org.pgwatchdog.daemon.votes;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.command.DiskReserve;
import org.pgwatchdog.command.files.DurableFiles;
import org.pgwatchdog.command.time.Waits;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.model.VoteRecord;
import org.pgwatchdog.core.model.VoterMemory;
import org.pgwatchdog.daemon.files.OwnFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The file that stores this node's votes (`state_dir`). One thread overwrites it with each new record, in order, syncs
/// it to the disk, and then informs the core. A missing, damaged or unreadable file does not mean that the node has
/// never voted; the core then does not vote for a while.
///
/// Thread-safe; only [#remember] and [#close] block.
public final class VoteStore implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(VoteStore.class);

    /// Maximum number of records that wait to be written; further ones are refused. A core writes one per election.
    static final int WAITING_MAX = 64;

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

    private volatile Path file;

    /// Keeps [#hideFromEarlierReleases] apart from a write.
    private final Object moving = new Object();

    private final Path usual;
    private final Consumer<Event> sink;
    private final BlockingQueue<VoteRecord> waiting = new LinkedBlockingQueue<>(WAITING_MAX);
    private @Nullable Thread writer;
    private @Nullable FileChannel channel;
    private boolean closed;

    /// @param file opened when the first record is written
    /// @param sink receives a [Event.VotePersisted] for each record, on the writer's thread
    public VoteStore(Path file, Consumer<Event> sink) {
        this.file = Files.exists(hidden(file)) ? hidden(file) : file;
        this.usual = file;
        this.sink = sink;
    }

    /// The path of a node's file.
    ///
    /// @param wdPort its `wd_port<N>`, because several nodes may share a directory
    public static Path fileIn(Path directory, int wdPort) {
        return directory.resolve("pgwatchdog-" + wdPort + ".votes");
    }

    /// The same for a node that stores the members.
    public static Path memberFileIn(Path directory, int wdPort) {
        return hidden(fileIn(directory, wdPort));
    }

    private static Path hidden(Path usual) {
        return usual.resolveSibling(usual.getFileName() + "-as-member");
    }

    /// Renames the file, and puts a directory in its place. An earlier release would count votes by the list in its configuration files,
    /// but it cannot vote without storing its vote. Blocks.
    public void hideFromEarlierReleases() throws IOException {
        synchronized (moving) {
            if (Files.isRegularFile(usual)) {
                DurableFiles.rename(usual, hidden(usual));
            }
            file = hidden(usual);
            DurableFiles.createDirectories(usual);
        }
    }

    /// Reads the votes that an earlier process of this node stored.
    public VoterMemory remember() {
        try {
            return new VoterMemory.Remembered(
                    VoteText.parse(OwnFiles.read(file, VoteText.BYTES + 1)));
        } catch (NoSuchFileException _) {
            return new VoterMemory.Unknown("there is no " + file);
        } catch (IllegalArgumentException damaged) {
            LOG.warn("the votes file is damaged: file={} error={}", file, damaged.getMessage());
            return new VoterMemory.Unknown(file + " is damaged: " + damaged.getMessage());
        } catch (IOException unreadable) {
            LOG.warn("the votes file cannot be read: file={} error={}", file, unreadable);
            return new VoterMemory.Unknown(file + " cannot be read: " + unreadable.getMessage());
        }
    }

    /// Stores a record. The core is informed when that succeeded or failed.
    public synchronized void persist(VoteRecord record) {
        if (closed) {
            return;
        }
        if (!waiting.offer(record)) {
            sink.accept(
                    new Event.VotePersisted(
                            record,
                            false,
                            WAITING_MAX + " records are already waiting to be written"));
            return;
        }
        if (writer == null) {
            writer = Thread.ofPlatform().name("votes").daemon().start(this::write);
        }
    }

    /// Ends the writer after the current record.
    @Override
    public void close() {
        Thread last;
        synchronized (this) {
            closed = true;
            last = writer;
        }
        if (last == null) {
            return;
        }
        last.interrupt();
        if (Waits.outlasts(last, CLOSE_TIMEOUT)) {
            LOG.warn("could not write the votes file: file={}", file);
        }
    }

    private void write() {
        try {
            while (true) {
                VoteRecord record = waiting.take();
                sink.accept(stored(record));
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            closeFile();
        }
    }

    private Event stored(VoteRecord record) {
        byte[] content = VoteText.of(record);
        try {
            synchronized (moving) {
                DiskReserve.write(file, content, "rw-------", () -> overwrite(content));
            }
            return new Event.VotePersisted(record, true, "");
        } catch (IOException e) {
            return new Event.VotePersisted(record, false, file + ": " + e);
        }
    }

    private void overwrite(byte[] content) throws IOException {
        try {
            FileChannel to = channel;
            if (to == null) {
                to = open();
                channel = to;
            }
            ByteBuffer bytes = ByteBuffer.wrap(content);
            for (long at = 0; bytes.hasRemaining(); ) {
                at += to.write(bytes, at);
            }
            to.force(false);
        } catch (IOException e) {
            closeFile();
            throw e;
        }
    }

    private FileChannel open() throws IOException {
        boolean isNew = Files.notExists(file, LinkOption.NOFOLLOW_LINKS);
        FileChannel opened =
                OwnFiles.open(file, Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE));
        if (isNew) {
            DurableFiles.syncName(file);
        }
        return opened;
    }

    private void closeFile() {
        FileChannel open = channel;
        channel = null;
        if (open != null) {
            try {
                open.close();
            } catch (IOException e) {
                LOG.debug("closing the votes file", e);
            }
        }
    }
}
