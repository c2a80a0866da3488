package org.pgwatchdog.daemon.primary;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.pgwatchdog.command.files.DurableFiles;
import org.pgwatchdog.daemon.files.OwnFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Remembers, across restarts, that this host was the last one to have the primary address. The file contains the
/// timeline of the server at that time. A server that has been replaced can only become the primary again on a later
/// timeline, so the marker of a host that missed its replacement is void. Thread-safe; all methods may block on the disk.
public final class HolderMarker {
    private static final Logger LOG = LoggerFactory.getLogger(HolderMarker.class);

    private static final int BYTES_MAX = 32;

    private final Path file;

    /// @param wdPort distinguishes the nodes that share a `state_dir`
    public HolderMarker(Path stateDirectory, int wdPort) {
        this.file = stateDirectory.resolve("pgwatchdog-primary-address-" + wdPort);
    }

    /// Whether this host has had the address on this timeline, and no other node has claimed it since.
    boolean isSetFor(long timeline) {
        try {
            String text = new String(OwnFiles.read(file, BYTES_MAX), StandardCharsets.UTF_8);
            return timeline > 0 && text.strip().equals(Long.toString(timeline));
        } catch (NoSuchFileException _) {
            return false;
        } catch (IOException e) {
            LOG.warn("cannot read {}: {}", file, e.toString());
            return false;
        }
    }

    /// Without the marker, this node only waits longer for nodes that do not answer.
    void set(long timeline) {
        try {
            if (!isSetFor(timeline)) {
                OwnFiles.replace(file, timeline + "\n");
            }
        } catch (IOException e) {
            LOG.warn("cannot write {}: {}", file, e.toString());
        }
    }

    void clear() {
        try {
            DurableFiles.delete(file);
        } catch (IOException e) {
            LOG.warn("cannot remove {}: {}", file, e.toString());
        }
    }
}
