package org.pgwatchdog.command;

import java.io.IOException;
import java.nio.file.FileSystemLoopException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/// Resolves a path as the kernel does (`path_resolution(7)`), and lists each look-up of a name in a directory.
final class PathSteps {
    /// The kernel's limit for one path.
    private static final int LINKS_MAX = 40;

    private static final int STICKY = 01000;

    /// One look-up.
    ///
    /// @param directory a path without symbolic links
    /// @param isSticky whether users may replace only their own entries of the directory, as in `/tmp`
    record Step(Path directory, boolean isSticky, Path entry) {}

    private PathSteps() {}

    /// The steps from the root directory to the file, or to the first entry that does not exist.
    static List<Step> of(Path path) throws IOException {
        List<Step> steps = new ArrayList<>();
        Deque<Path> rest = new ArrayDeque<>();
        path.toAbsolutePath().forEach(rest::add);
        Path directory = Path.of("/");
        int links = 0;
        while (!rest.isEmpty() && Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
            Path entry = directory.resolve(rest.removeFirst()).normalize();
            int mode = (Integer) Files.getAttribute(directory, "unix:mode");
            steps.add(new Step(directory, (mode & STICKY) != 0, entry));
            if (!Files.isSymbolicLink(entry)) {
                directory = entry;
                continue;
            }
            if (++links > LINKS_MAX) {
                throw new FileSystemLoopException(path + " has too many levels of symbolic links");
            }
            Path target = Files.readSymbolicLink(entry);
            for (int index = target.getNameCount() - 1; index >= 0; index--) {
                rest.addFirst(target.getName(index));
            }
            if (target.isAbsolute()) {
                directory = Path.of("/");
            }
        }
        return steps;
    }
}
