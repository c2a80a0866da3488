package org.pgwatchdog.vip.linux;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.lang.foreign.Arena;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import java.time.Duration;
import org.pgwatchdog.command.CFunction;

/// The functions of the C library that this module calls. 64-bit Linux; thread-safe.
final class Libc {
    static final int AF_UNIX = 1;
    static final int AF_NETLINK = 16;
    static final int AF_PACKET = 17;
    static final int SOCK_DGRAM = 2;
    static final int SOCK_RAW = 3;
    static final int NETLINK_ROUTE = 0;
    static final int NETLINK_SOCK_DIAG = 4;
    static final int AF_INET = 2;
    static final int AF_INET6 = 10;

    /// The value on x86 and ARM; MIPS and Alpha differ.
    private static final int SOCK_CLOEXEC = 0x80000;

    /// `O_RDWR | O_CLOEXEC`, the latter as above.
    private static final int OPEN_FLAGS = 0x2 | SOCK_CLOEXEC;

    private static final int MSG_DONTWAIT = 0x40;
    private static final short POLLIN = 1;

    /// The state that the linker saves after a call: on Linux only the integer `errno`.
    private static final StructLayout CALL_STATE = Linker.Option.captureStateLayout();

    private static final CFunction SOCKET = CFunction.named("socket");
    private static final CFunction BIND = CFunction.named("bind");
    private static final CFunction SENDTO = CFunction.named("sendto");
    private static final CFunction RECV = CFunction.named("recv");
    private static final CFunction POLL = CFunction.named("poll");
    private static final CFunction OPEN = CFunction.named("open");
    private static final CFunction IOCTL = CFunction.named("ioctl");
    private static final CFunction CLOSE = CFunction.named("close");

    private Libc() {}

    static int socket(int domain, int type, int protocol) throws SystemCallException {
        try (Arena arena = Arena.ofConfined()) {
            return call(arena, "socket", SOCKET, domain, type | SOCK_CLOEXEC, protocol);
        }
    }

    /// Opens an existing file to read and write.
    static int open(String path) throws SystemCallException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment name = arena.allocateFrom(path);
            return call(arena, "open " + path, OPEN, name.address(), OPEN_FLAGS);
        }
    }

    /// @param argument the argument of the request, replaced by the kernel's answer
    static void ioctl(int fd, long request, byte[] argument) throws SystemCallException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment bytes = arena.allocateFrom(JAVA_BYTE, argument);
            call(arena, "ioctl", IOCTL, fd, request, bytes.address());
            MemorySegment.copy(bytes, JAVA_BYTE, 0, argument, 0, argument.length);
        }
    }

    static void bind(int fd, byte[] address) throws SystemCallException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment name = arena.allocateFrom(JAVA_BYTE, address);
            call(arena, "bind", BIND, fd, name.address(), address.length);
        }
    }

    static void send(int fd, byte[] data, byte[] address) throws SystemCallException {
        try (Arena arena = Arena.ofConfined()) {
            long bytes = arena.allocateFrom(JAVA_BYTE, data).address();
            long name = arena.allocateFrom(JAVA_BYTE, address).address();
            call(
                    arena,
                    "sendto",
                    SENDTO,
                    fd,
                    bytes,
                    data.length,
                    MSG_DONTWAIT,
                    name,
                    address.length);
        }
    }

    /// Receives one datagram without waiting.
    ///
    /// @return its length; bytes that do not fit are lost
    static int receive(int fd, byte[] buffer) throws SystemCallException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment bytes = arena.allocate(buffer.length);
            int length =
                    call(arena, "recv", RECV, fd, bytes.address(), buffer.length, MSG_DONTWAIT);
            MemorySegment.copy(bytes, JAVA_BYTE, 0, buffer, 0, length);
            return length;
        }
    }

    /// Waits until there is something to receive, or the time is over.
    static boolean readable(int fd, Duration timeout) throws SystemCallException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment request = arena.allocate(8, 4);
            request.set(JAVA_INT, 0, fd);
            request.set(JAVA_SHORT, 4, POLLIN);
            int millis = Math.clamp(timeout.toMillis(), 0, Integer.MAX_VALUE);
            return call(arena, "poll", POLL, request.address(), 1, millis) > 0;
        }
    }

    static void close(int fd) {
        try (Arena arena = Arena.ofConfined()) {
            // A failed close cannot be repaired; the descriptor is free either way.
            var _ = CLOSE.call(arena.allocate(CALL_STATE), fd, 0, 0, 0, 0, 0);
        }
    }

    /// Calls a function whose result fits an `int`, and is negative if it has set `errno`.
    private static int call(Arena arena, String name, CFunction function, long... arguments)
            throws SystemCallException {
        MemorySegment state = arena.allocate(CALL_STATE);
        int result = (int) function.callWith(state, arguments);
        if (result < 0) {
            throw new SystemCallException(name, state.get(JAVA_INT, 0));
        }
        return result;
    }
}
