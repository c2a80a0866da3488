package org.pgwatchdog.database.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import org.pgwatchdog.command.files.DurableFiles;
import org.pgwatchdog.command.progress.LongStep;
import org.pgwatchdog.database.DataDirectory;

/// Measures and deletes directory trees with constant memory. Follows no links. The work runs in another thread, so that a disk
/// that hangs fails the step.
///
/// @param data the server whose status shows the steps
public record FileTrees(DataDirectory data, Duration stallLimit) {
    /// The entries of a directory that have these names, with all that is below them.
    public record Part(Path directory, Predicate<String> names) {
        static Part allOf(Path directory) {
            return new Part(directory, _ -> true);
        }
    }

    /// The size of the files, by [MountPoints#device].
    public Map<Object, Long> measure(List<Part> parts) throws IOException {
        Map<Object, Long> sizes = new HashMap<>();
        for (Part part : existing(parts)) {
            sizes.merge(
                    MountPoints.device(part.directory()),
                    walk(List.of(part), LongStep.Kind.SIZING, _ -> {}),
                    Long::sum);
        }
        return sizes;
    }

    /// The deletion is on the disk when this returns.
    public void delete(List<Part> parts) throws IOException {
        List<Part> present = existing(parts);
        long _ = walk(present, LongStep.Kind.DELETION, file -> Files.deleteIfExists(file));
        for (Part part : present) {
            DurableFiles.sync(part.directory());
        }
    }

    /// Removes the directories of a layout that [StorageLayout#alongside] has returned.
    public void remove(StorageLayout layout) throws IOException {
        delete(
                layout.directories().stream()
                        .filter(one -> !Files.isSymbolicLink(one))
                        .map(Part::allOf)
                        .toList());
        layout.remove();
    }

    private static List<Part> existing(List<Part> parts) {
        return parts.stream().filter(part -> Files.isDirectory(part.directory())).toList();
    }

    private long walk(List<Part> parts, LongStep.Kind kind, Disk.Visitor action)
            throws IOException {
        try (LongStep step = LongStep.begin(data.path(), kind, stallLimit)) {
            Walk walk = new Walk(step, action);
            Future<Long> result = Timeouts.begin(() -> walk.through(parts));
            boolean _ = step.await(result::isDone);
            walk.abandoned = true;
            return Timeouts.answer(result, Duration.ZERO)
                    .orElseThrow(() -> new IOException(step.describeStall()));
        }
    }

    private static final class Walk {
        private final LongStep step;
        private final Disk.Visitor action;
        private long files;
        private long bytes;

        /// A thread that returns from a hanging disk must not delete the files of a later attempt.
        private volatile boolean abandoned;

        Walk(LongStep step, Disk.Visitor action) {
            this.step = step;
            this.action = action;
        }

        long through(List<Part> parts) throws IOException {
            for (Part part : parts) {
                Disk.forEach(
                        part.directory(),
                        entry -> {
                            if (part.names().test(Disk.name(entry))) {
                                visit(entry);
                            }
                        });
            }
            return bytes;
        }

        private void visit(Path file) throws IOException {
            try {
                BasicFileAttributes attributes = Disk.attributes(file);
                if (attributes.isDirectory()) {
                    Disk.forEach(file, this::visit);
                }
                if (abandoned) {
                    throw new IOException(step.describeStall());
                }
                action.visit(file);
                bytes += attributes.size();
            } catch (NoSuchFileException _) {
                // A running server has removed it.
            }
            step.noteActivity(++files);
            step.report(bytes, 0);
        }
    }
}
