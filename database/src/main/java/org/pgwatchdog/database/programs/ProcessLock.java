package org.pgwatchdog.database.programs;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// An exclusive lock on a file, against other processes and against other users in this one. A process loses a POSIX lock when it closes
/// any descriptor of the file, so a file that this process has locked is not opened again.
final class ProcessLock implements AutoCloseable {
    private static final Set<Object> LOCKED = ConcurrentHashMap.newKeySet();

    private final Object inode;
    private final FileChannel channel;

    private ProcessLock(Object inode, FileChannel channel) {
        this.inode = inode;
        this.channel = channel;
    }

    /// Empty if somebody holds the lock.
    static Optional<ProcessLock> tryAcquire(Path file) throws IOException {
        Object inode =
                Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
                        .fileKey();
        if (!LOCKED.add(inode)) {
            return Optional.empty();
        }
        ProcessLock lock;
        try {
            lock =
                    new ProcessLock(
                            inode,
                            FileChannel.open(
                                    file, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS));
        } catch (IOException e) {
            LOCKED.remove(inode);
            throw e;
        }
        boolean isHeld = false;
        try {
            isHeld = lock.channel.tryLock() != null;
        } finally {
            if (!isHeld) {
                lock.close();
            }
        }
        return isHeld ? Optional.of(lock) : Optional.empty();
    }

    @Override
    public void close() throws IOException {
        try {
            channel.close();
        } finally {
            LOCKED.remove(inode);
        }
    }
}
