package org.pgwatchdog.command;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;

/// The functions of the C library that this module needs. 64-bit Linux; thread-safe.
final class PipeCalls {
    /// The value on x86 and ARM; MIPS and Alpha differ.
    private static final int O_CLOEXEC = 0x80000;

    private static final int EMFILE = 24;
    private static final int ENFILE = 23;

    private static final CFunction PIPE2 = CFunction.named("pipe2");
    private static final CFunction CLOSE = CFunction.named("close");
    private static final CFunction WAITPID = CFunction.named("waitpid");
    private static final long WNOHANG = 1;

    private PipeCalls() {}

    /// Makes a pipe: its reading and its writing end.
    ///
    /// @throws IOException naming the call and the reason
    static int[] pipe() throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment state = arena.allocate(Linker.Option.captureStateLayout());
            MemorySegment pair = arena.allocate(JAVA_INT, 2);
            if ((int) PIPE2.call(state, pair.address(), O_CLOEXEC, 0, 0, 0, 0) < 0) {
                throw new IOException("pipe2: " + name(state.get(JAVA_INT, 0)));
            }
            return pair.toArray(JAVA_INT);
        }
    }

    static void close(int fd) {
        // A failed close cannot be handled; the descriptor is free either way.
        long _ = CLOSE.callIgnoringErrno(fd);
    }

    /// Takes the exit status of a child that has ended, so that the kernel forgets it. Does not wait for one that lives.
    static void reap(long child) {
        long _ = WAITPID.callIgnoringErrno(child, 0, WNOHANG);
    }

    private static String name(int errno) {
        return switch (errno) {
            case EMFILE -> "too many open files in this process (EMFILE)";
            case ENFILE -> "too many open files in the system (ENFILE)";
            default -> "error " + errno;
        };
    }
}
