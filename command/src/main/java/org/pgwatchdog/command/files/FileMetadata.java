package org.pgwatchdog.command.files;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.EnumSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.command.CFunction;

/// The owner, group, mode and extended attributes that a new file gets. Immutable.
public final class FileMetadata {
    /// The user or group that the kernel chooses.
    private static final int DEFAULT = -1;

    /// For a file that only the user of this process can read.
    public static final FileMetadata PRIVATE = underUmask(0600);

    private final int uid;
    private final int gid;
    private final int mode;

    /// The file whose extended attributes are copied.
    private final @Nullable Path original;

    private final boolean isRequired;

    private FileMetadata(int uid, int gid, int mode, @Nullable Path original, boolean isRequired) {
        this.uid = uid;
        this.gid = gid;
        this.mode = mode;
        this.original = original;
        this.isRequired = isRequired;
    }

    /// The file belongs to this process, whose umask reduces the mode.
    public static FileMetadata underUmask(int mode) {
        return new FileMetadata(DEFAULT, DEFAULT, mode, null, true);
    }

    public static FileMetadata ownedBy(int uid, int mode) {
        return new FileMetadata(uid, DEFAULT, mode, null, true);
    }

    /// The owner, group and mode of another file.
    public static FileMetadata like(Path other) throws IOException {
        return read(other, null);
    }

    /// The same with its extended attributes.
    static FileMetadata of(Path file) throws IOException {
        return read(file, file, NOFOLLOW_LINKS);
    }

    private static FileMetadata read(Path file, @Nullable Path original, LinkOption... options)
            throws IOException {
        Map<String, Object> found = Files.readAttributes(file, "unix:uid,gid,mode", options);
        return new FileMetadata(
                (Integer) Objects.requireNonNull(found.get("uid")),
                (Integer) Objects.requireNonNull(found.get("gid")),
                (Integer) Objects.requireNonNull(found.get("mode")) & 07777,
                original,
                true);
    }

    /// The effective user ID of this process.
    public static int processUid() {
        try (Arena arena = Arena.ofConfined()) {
            return (int)
                    CFunction.named("geteuid").call(arena.allocate(JAVA_INT), 0, 0, 0, 0, 0, 0);
        }
    }

    public int mode() {
        return mode;
    }

    public FileMetadata withMode(int newMode) {
        return new FileMetadata(uid, gid, newMode, original, isRequired);
    }

    /// Omits what the process may not set, instead of failing. For example, only root can give a file to another user.
    public FileMetadata ifPermitted() {
        return new FileMetadata(uid, gid, mode, original, false);
    }

    /// The metadata of this file instead, if it is a regular file of the intended owner. Nothing is taken from a file that another
    /// user has put in its place.
    public FileMetadata orKeptFrom(Path file) throws IOException {
        try {
            FileMetadata present = of(file);
            boolean isOwn = present.uid == (uid == DEFAULT ? processUid() : uid);
            return isOwn && Files.isRegularFile(file, NOFOLLOW_LINKS)
                    ? present.ifPermitted()
                    : this;
        } catch (NoSuchFileException _) {
            return this;
        }
    }

    /// The permissions with which to create the file. It is private until it has its owner and group.
    Set<PosixFilePermission> initialPermissions() {
        Set<PosixFilePermission> permissions = EnumSet.noneOf(PosixFilePermission.class);
        int bit = 0400;
        for (PosixFilePermission permission : PosixFilePermission.values()) {
            if (((uid == DEFAULT ? mode : 0600) & bit) != 0) {
                permissions.add(permission);
            }
            bit >>= 1;
        }
        return permissions;
    }

    /// Changes a file or directory without following a symbolic link, and without waiting for the disk.
    public void applyTo(Path file) throws IOException {
        if (uid == DEFAULT) {
            return;
        }
        boolean hasGroup = gid == DEFAULT || attempt(() -> set(file, "unix:gid", gid));
        attempt(() -> set(file, "unix:uid", uid));
        Path source = original;
        boolean hasAcl = source == null || attempt(() -> ExtendedAttributes.copy(source, file));
        // Permissions that were meant for another group or for an ACL must not go to this group.
        int safeMode = hasGroup && hasAcl ? mode : (mode & ~070) | (mode & ((mode & 07) << 3));
        if (of(file).mode != safeMode) {
            attempt(() -> set(file, "unix:mode", safeMode));
        }
    }

    private interface Step {
        void run() throws IOException;
    }

    private boolean attempt(Step step) throws IOException {
        try {
            step.run();
            return true;
        } catch (FileSystemException e) {
            if (isRequired) {
                throw e;
            }
            return false;
        }
    }

    private static void set(Path file, String attribute, int value) throws IOException {
        if (!Files.getAttribute(file, attribute, NOFOLLOW_LINKS).equals(value)) {
            Files.setAttribute(file, attribute, value, NOFOLLOW_LINKS);
        }
    }
}
