package org.pgwatchdog.command.files;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.charset.Charset;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.pgwatchdog.command.CFunction;

/// Copies extended attributes (`xattr(7)`), including the ACL and the SELinux label, for which Java has no API. Symbolic links
/// are not followed.
final class ExtendedAttributes {
    /// The kernel's limit for a value, and for the list of names.
    private static final int BYTES_MAX = 65536;

    private static final int ENOTSUP = 95;
    private static final String ACL = "system.posix_acl_access";

    /// These are valid only for the old content.
    private static final Set<String> OF_CONTENT =
            Set.of("security.ima", "security.evm", "security.capability");

    private final Arena arena;
    private final MemorySegment errno;
    private final MemorySegment buffer;

    private ExtendedAttributes(Arena arena) {
        this.arena = arena;
        this.errno = arena.allocate(JAVA_INT);
        this.buffer = arena.allocate(BYTES_MAX);
    }

    static void copy(Path from, Path to) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            new ExtendedAttributes(arena).copyAll(from, to);
        }
    }

    private void copyAll(Path from, Path to) throws IOException {
        List<String> wanted = names(from);
        List<String> present = names(to);
        if (present.contains(ACL) && !wanted.contains(ACL)) {
            // It was inherited from the directory.
            call("lremovexattr", to, text(ACL, ISO_8859_1), 0, 0);
        }
        for (String name : wanted) {
            byte[] value = value(from, name);
            // SELinux may forbid setting even the label that the file already has.
            if (!present.contains(name) || !Arrays.equals(value, value(to, name))) {
                long address = arena.allocateFrom(JAVA_BYTE, value).address();
                call("lsetxattr", to, text(name, ISO_8859_1), address, value.length);
            }
        }
    }

    /// The namespace `user` comes first, because it requires the write permission that an ACL can remove.
    private List<String> names(Path file) throws IOException {
        try {
            byte[] list = received(call("llistxattr", file, buffer.address(), BYTES_MAX, 0));
            return Arrays.stream(new String(list, ISO_8859_1).split("\0"))
                    .filter(name -> !name.isEmpty() && !OF_CONTENT.contains(name))
                    .sorted(Comparator.reverseOrder())
                    .toList();
        } catch (FileSystemException e) {
            if (errno.get(JAVA_INT, 0) == ENOTSUP) {
                return List.of();
            }
            throw e;
        }
    }

    private byte[] value(Path file, String name) throws IOException {
        return received(
                call("lgetxattr", file, text(name, ISO_8859_1), buffer.address(), BYTES_MAX));
    }

    private byte[] received(int length) {
        return buffer.asSlice(0, length).toArray(JAVA_BYTE);
    }

    private long text(String text, Charset charset) {
        return arena.allocateFrom(JAVA_BYTE, (text + "\0").getBytes(charset)).address();
    }

    private int call(String function, Path file, long second, long third, long fourth)
            throws FileSystemException {
        long path = text(file.toString(), Charset.forName(System.getProperty("sun.jnu.encoding")));
        int result = (int) CFunction.named(function).call(errno, path, second, third, fourth, 0, 0);
        if (result < 0) {
            throw new FileSystemException(
                    file.toString(),
                    null,
                    function + " failed with error " + errno.get(JAVA_INT, 0));
        }
        return result;
    }
}
