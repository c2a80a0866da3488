package org.pgwatchdog.daemon.history;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.command.files.DurableFiles;
import org.pgwatchdog.daemon.files.OwnFiles;
import org.pgwatchdog.daemon.status.HistoryEntry;

/// The file with a node's events, one JSON object per line, and its predecessor (`.1`). Only the daemon's user can read
/// them. The directory may be writable for everybody, so a link or a file of another user at these paths is refused.
/// Not thread-safe.
final class EventFile implements AutoCloseable {
    /// Size at which a new history file is started. Only the previous file is kept besides the current one.
    private static final int FILE_BYTES_MAX = 1 << 20;

    /// Number of events at which a new history file is started.
    private static final int FILE_ENTRIES_MAX = 4_000;

    /// Maximum length of a line in the file; longer ones are damaged and skipped. A character may need six bytes.
    private static final int LINE_BYTES_MAX = 16 << 10;

    private final Path file;
    private final Path former;
    private final int bytesMax;
    private final int entriesMax;
    private @Nullable FileChannel channel;
    private long bytes;
    private int entries;

    /// The result of reading the files.
    ///
    /// @param entries oldest first, with rising sequence numbers
    /// @param problems one line for each damage
    record Found(List<HistoryEntry> entries, List<String> problems) {}

    EventFile(Path file) {
        this(file, FILE_BYTES_MAX, FILE_ENTRIES_MAX);
    }

    EventFile(Path file, int bytesMax, int entriesMax) {
        this.file = file;
        this.former = file.resolveSibling(file.getFileName() + ".1");
        this.bytesMax = bytesMax;
        this.entriesMax = entriesMax;
    }

    Path path() {
        return file;
    }

    /// Reads the events of earlier processes. Damaged lines are skipped and reported.
    Found read() {
        List<HistoryEntry> found = new ArrayList<>();
        List<String> problems = new ArrayList<>();
        for (Path one : List.of(former, file)) {
            try {
                read(one, found, problems);
            } catch (NoSuchFileException _) {
                // This node has not started before, or has not filled one file yet.
            } catch (IOException unreadable) {
                problems.add("the events in " + one + " cannot be read: " + unreadable);
            }
        }
        return new Found(List.copyOf(found), List.copyOf(problems));
    }

    /// Appends events, and starts a new file when this one is full.
    ///
    /// @throws IOException if at least one event was not written; the next call opens the file again
    void append(List<HistoryEntry> facts) throws IOException {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        for (HistoryEntry fact : facts) {
            text.writeBytes((fact.toJson() + "\n").getBytes(StandardCharsets.UTF_8));
        }
        try {
            FileChannel out = channel == null ? open() : channel;
            if (bytes > 0 && (bytes + text.size() > bytesMax || entries >= entriesMax)) {
                out = rotate();
            }
            ByteBuffer rest = ByteBuffer.wrap(text.toByteArray());
            while (rest.hasRemaining()) {
                out.write(rest);
            }
            bytes += text.size();
            entries += facts.size();
        } catch (IOException failed) {
            close();
            throw failed;
        }
    }

    /// Syncs the appended events to the disk, so that they survive a power failure.
    void force() throws IOException {
        if (channel != null) {
            channel.force(false);
        }
    }

    @Override
    public void close() throws IOException {
        FileChannel open = channel;
        channel = null;
        if (open != null) {
            open.close();
        }
    }

    private FileChannel open() throws IOException {
        FileChannel opened =
                FileChannel.open(
                        file,
                        Set.of(
                                StandardOpenOption.CREATE,
                                StandardOpenOption.READ,
                                StandardOpenOption.WRITE,
                                LinkOption.NOFOLLOW_LINKS),
                        PosixFilePermissions.asFileAttribute(
                                PosixFilePermissions.fromString("rw-------")));
        try {
            OwnFiles.require(file);
            bytes = opened.size();
            if (bytes == 0) {
                DurableFiles.syncName(file);
            }
            opened.position(bytes);
            endLine(opened);
        } catch (IOException refused) {
            opened.close();
            throw refused;
        }
        entries =
                (int)
                        Math.min(
                                bytes / 100,
                                entriesMax - 1L); // An estimate; exact from the next file on.
        channel = opened;
        return opened;
    }

    /// Ends an unfinished last line, which a process leaves if it dies while it writes.
    private void endLine(FileChannel opened) throws IOException {
        ByteBuffer last = ByteBuffer.allocate(1);
        if (bytes > 0 && opened.read(last, bytes - 1) == 1 && last.get(0) != '\n') {
            opened.write(ByteBuffer.wrap(new byte[] {'\n'}));
            bytes++;
        }
    }

    private FileChannel rotate() throws IOException {
        force();
        close();
        DurableFiles.rename(file, former);
        FileChannel fresh = open();
        entries = 0;
        return fresh;
    }

    private void read(Path one, List<HistoryEntry> found, List<String> problems)
            throws IOException {
        if (!Files.exists(one, LinkOption.NOFOLLOW_LINKS)) {
            throw new NoSuchFileException(one.toString());
        }
        OwnFiles.require(one);
        int damaged = 0;
        for (String line : lines(one)) {
            try {
                HistoryEntry fact = HistoryEntry.parse(line);
                if (found.isEmpty() || fact.sequence() > found.getLast().sequence()) {
                    found.add(fact);
                } else {
                    damaged++;
                }
            } catch (IllegalArgumentException _) {
                damaged++;
            }
        }
        if (damaged > 0) {
            problems.add(damaged + " damaged lines of " + one + " were skipped");
        }
    }

    /// The lines at the end of the file, at most twice its normal size.
    private List<String> lines(Path one) throws IOException {
        byte[] text;
        boolean cut;
        try (FileChannel in =
                FileChannel.open(one, Set.of(StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS))) {
            long limit = 2L * bytesMax;
            cut = in.size() > limit;
            in.position(cut ? in.size() - limit : 0);
            ByteBuffer buffer = ByteBuffer.allocate((int) Math.min(in.size(), limit));
            while (buffer.hasRemaining() && in.read(buffer) >= 0) {}
            text = Arrays.copyOf(buffer.array(), buffer.position());
        }
        List<String> lines = new ArrayList<>();
        int from = 0;
        for (int index = 0; index <= text.length; index++) {
            if (index == text.length || text[index] == '\n') {
                int length = index - from;
                boolean whole = !cut || from > 0;
                if (length > 0 && whole) {
                    lines.add(
                            length > LINE_BYTES_MAX
                                    ? "a line too long"
                                    : new String(text, from, length, StandardCharsets.UTF_8));
                }
                from = index + 1;
            }
        }
        return lines;
    }
}
