package org.pgwatchdog.daemon.record;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.pgwatchdog.daemon.files.OwnFiles;
import org.pgwatchdog.replication.epoch.FullCopy;
import org.pgwatchdog.replication.member.FullMember;
import org.pgwatchdog.replication.membership.Members;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// This node's copy of the cluster record, in `state_dir`. Thread-safe.
///
/// The file has the line `pgwatchdog record 1`, `pgwatchdog record 2` or `pgwatchdog record 3`, and the result of [FullCopy#format].
/// It has the lowest format that can express the copy.
final class RecordFile implements FullMember {
    private static final Logger LOG = LoggerFactory.getLogger(RecordFile.class);
    private static final String HEADER = "pgwatchdog record 1";
    private static final String HEADER_2 = "pgwatchdog record 2";
    private static final String HEADER_3 = "pgwatchdog record 3";

    /// The number of lines in a file with each header.
    private static final Map<String, Integer> LINES = Map.of(HEADER, 2, HEADER_2, 2, HEADER_3, 3);

    private static final int FILE_BYTES_MAX = 64 << 10;

    /// How long a request waits for an earlier write. If the disk hangs, later requests fail instead of accumulating.
    private static final long LOCK_SECONDS = 2;

    private final Path file;
    private final ReentrantLock writing = new ReentrantLock();
    private volatile FullCopy copy = FullCopy.BLANK;
    private volatile Members installed = Members.NONE;

    /// Reads the file. One that cannot be used counts as a lost copy, which the other members replace.
    ///
    /// @param wdPort the node's `wd_port<N>`, because several nodes may share a directory
    RecordFile(Path stateDirectory, int wdPort) {
        this.file = stateDirectory.resolve("pgwatchdog-" + wdPort + ".record");
        try {
            copy = parse(new String(OwnFiles.read(file, FILE_BYTES_MAX), StandardCharsets.UTF_8));
        } catch (NoSuchFileException _) {
            LOG.debug("{} does not exist yet", file);
        } catch (IOException e) {
            LOG.warn(
                    "could not read {}, so this node takes the cluster record from the others: {}",
                    file,
                    e.getMessage());
        }
    }

    private static FullCopy parse(String text) throws IOException {
        List<String> lines = text.lines().toList();
        return Optional.of(lines)
                .filter(_ ->
                        !lines.isEmpty() && lines.size() == LINES.getOrDefault(lines.getFirst(), 0))
                .flatMap(_ -> FullCopy.parse(String.join("\n", lines.subList(1, lines.size()))))
                .orElseThrow(() -> new IOException("it is not in the format \"" + HEADER + "\""));
    }

    /// The copy as it is on the disk. Returns at once.
    FullCopy copy() {
        return copy;
    }

    /// See [FullCopy#after(FullCopy, Members)].
    void use(Members members) {
        installed = members;
    }

    @Override
    public FullCopy exchangeFull(FullCopy request) throws IOException {
        FullCopy before = copy;
        if (before.after(request, installed).equals(before)) {
            return before;
        }
        try {
            if (!writing.tryLock(LOCK_SECONDS, TimeUnit.SECONDS)) {
                throw new IOException("an earlier write of " + file + " has not ended");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the daemon is stopping", e);
        }
        try {
            FullCopy next = copy.after(request, installed);
            String earlier = next.base().isFormat1() ? HEADER : HEADER_2;
            OwnFiles.replace(
                    file,
                    (next.record().needsFormat3() ? HEADER_3 : earlier)
                            + "\n"
                            + next.format()
                            + "\n");
            copy = next;
            return next;
        } finally {
            writing.unlock();
        }
    }
}
