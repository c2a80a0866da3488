package org.pgwatchdog.daemon.pool;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.File;
import java.lang.foreign.Arena;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.pgwatchdog.command.CFunction;

/// Shortens the TCP keepalive times of a running Pgpool-II, which enables keepalives for its clients but has no parameters for them.
///
/// The options are set on copies of its descriptors (`pidfd_getfd`), so no setting of the host changes. Later connections inherit them
/// from the listening socket. The kernel requires the permission to trace the process.
///
/// @param port the port for clients
/// @param timeout the time from a client's last packet to the end of its connection
public record ClientKeepalive(int port, Duration timeout) {
    /// The command with which `pgwatchdog-postgresql@.service` does this as root. It is not meant for operators.
    public static final String COMMAND = "internal-keepalive";

    private static final CFunction SYSCALL = CFunction.named("syscall");
    private static final CFunction GETSOCKNAME = CFunction.named("getsockname");
    private static final CFunction SETSOCKOPT = CFunction.named("setsockopt");
    private static final CFunction CLOSE = CFunction.named("close");

    // These numbers are the same on x86 and ARM.
    private static final int PIDFD_OPEN = 434;
    private static final int PIDFD_GETFD = 438;
    private static final int IPPROTO_TCP = 6;
    private static final int TCP_KEEPIDLE = 4;
    private static final int TCP_KEEPINTVL = 5;
    private static final int TCP_KEEPCNT = 6;

    private static final int PROBES = 3;

    /// Runs [#COMMAND] with the arguments `PID PORT SECONDS`, and returns its exit code.
    public static int execute(List<String> arguments) {
        if (!String.join(" ", arguments).matches("[0-9]{1,9} [0-9]{1,5} [0-9]{1,4}")
                || arguments.size() != 3) {
            return 2;
        }
        var keepalive =
                new ClientKeepalive(
                        Integer.parseInt(arguments.get(1)),
                        Duration.ofSeconds(Long.parseLong(arguments.get(2))));
        return keepalive.applyTo(Long.parseLong(arguments.getFirst())) ? 0 : 1;
    }

    /// Sets the times on the listening sockets of the main process, and then on the connections that its children already have.
    ///
    /// @return whether a listening socket has them now
    boolean applyTo(long mainPid) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment errno = arena.allocate(Linker.Option.captureStateLayout());
            boolean applied = applyToProcess(mainPid, arena, errno);
            if (applied) {
                ProcessHandle.of(mainPid).stream()
                        .flatMap(ProcessHandle::children)
                        .forEach(child -> applyToProcess(child.pid(), arena, errno));
            }
            return applied;
        }
    }

    private boolean applyToProcess(long pid, Arena arena, MemorySegment errno) {
        int process = (int) SYSCALL.call(errno, PIDFD_OPEN, pid, 0, 0, 0, 0);
        if (process < 0) {
            return false;
        }
        boolean applied = false;
        for (String name :
                Objects.requireNonNullElse(
                        new File("/proc/" + pid + "/fd").list(), new String[0])) {
            int copy =
                    (int)
                            SYSCALL.call(
                                    errno, PIDFD_GETFD, process, Integer.parseInt(name), 0, 0, 0);
            if (copy >= 0) {
                applied |= hasPort(copy, arena, errno) && setTimes(copy, arena, errno);
                long _ = CLOSE.call(errno, copy, 0, 0, 0, 0, 0);
            }
        }
        long _ = CLOSE.call(errno, process, 0, 0, 0, 0, 0);
        return applied;
    }

    /// An IPv4 or IPv6 address has the port in its third and fourth byte. Other sockets reject the options anyway.
    private boolean hasPort(int descriptor, Arena arena, MemorySegment errno) {
        MemorySegment address = arena.allocate(JAVA_INT);
        MemorySegment length = arena.allocateFrom(JAVA_INT, Integer.BYTES);
        long result =
                GETSOCKNAME.call(errno, descriptor, address.address(), length.address(), 0, 0, 0);
        return (int) result == 0 && address.asByteBuffer().getChar(2) == port;
    }

    private boolean setTimes(int socket, Arena arena, MemorySegment errno) {
        int interval = (int) Math.max(1, timeout.toSeconds() / (2 * PROBES));
        return setOption(socket, TCP_KEEPIDLE, interval * PROBES, arena, errno)
                && setOption(socket, TCP_KEEPINTVL, interval, arena, errno)
                && setOption(socket, TCP_KEEPCNT, PROBES, arena, errno);
    }

    private static boolean setOption(
            int socket, int option, int value, Arena arena, MemorySegment errno) {
        long address = arena.allocateFrom(JAVA_INT, value).address();
        return (int) SETSOCKOPT.call(errno, socket, IPPROTO_TCP, option, address, Integer.BYTES, 0)
                == 0;
    }
}
