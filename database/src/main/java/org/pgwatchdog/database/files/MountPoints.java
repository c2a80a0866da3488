package org.pgwatchdog.database.files;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Objects;

/// Finds the directories that cannot be renamed, and into which no file can be renamed from the parent directory.
public final class MountPoints {
    private static final Path TABLE = Path.of("/proc/self/mountinfo");
    private static final int MOUNT_POINT_FIELD = 4;

    private MountPoints() {}

    /// A bind mount may have the device number of its parent, and a Btrfs subvolume is not in the table of mounts. Both
    /// tests are therefore needed.
    public static boolean contains(Path directory) throws IOException {
        if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
            return false;
        }
        Path real = directory.toRealPath();
        if (!device(real).equals(device(Objects.requireNonNullElse(real.getParent(), real)))) {
            return true;
        }
        String escaped =
                real.toString()
                        .replace("\\", "\\134")
                        .replace(" ", "\\040")
                        .replace("\t", "\\011")
                        .replace("\n", "\\012");
        return new String(Files.readAllBytes(TABLE), StandardCharsets.UTF_8)
                .lines()
                .anyMatch(line -> line.split(" ", -1)[MOUNT_POINT_FIELD].equals(escaped));
    }

    /// A value that is equal for all files on one file system.
    public static Object device(Path file) throws IOException {
        return Files.getAttribute(file, "unix:dev");
    }
}
