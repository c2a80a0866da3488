package org.pgwatchdog.database.process;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.time.Duration;
import org.pgwatchdog.command.CFunction;

/// Calls into the C library with memory that was allocated beforehand, so that a call allocates nothing. 64-bit Linux.
/// An instance belongs to one thread at a time.
public final class PreallocatedCalls {
    static final int SIGINT = 2;
    static final int SIGKILL = 9;

    /// The value on x86 and ARM, like the next; MIPS and Alpha differ.
    static final int SIGCONT = 18;

    static final int SIGSTOP = 19;

    /// The error number of a process that belongs to another user.
    public static final int EPERM = 1;

    /// Also `TFD_CLOEXEC`.
    private static final int O_CLOEXEC = 0x80000;

    /// The kernel's clock since boot. It goes on while the machine is suspended.
    private static final int CLOCK_BOOTTIME = 7;

    private static final int TIMER_ABSTIME = 1;
    private static final int SCHED_FIFO = 1;
    private static final int NICE_MIN = -20;
    private static final short POLLIN = 1;

    /// The shortest time slice that the kernel gives, in nanoseconds.
    private static final long SLICE_MIN = 100_000;

    /// The size of the first `struct sched_attr`.
    private static final int SCHED_ATTR_BYTES = 48;

    /// Numbers of calls for which older C libraries have no function. The first is the same on all processors.
    private static final int PIDFD_OPEN = 434;

    private static final int SCHED_SETATTR =
            switch (System.getProperty("os.arch")) {
                case "amd64" -> 314;
                case "aarch64" -> 274;
                default -> -1;
            };

    private static final long SECOND = 1_000_000_000L;

    private static final CFunction KILL = CFunction.named("kill");
    private static final CFunction OPEN = CFunction.named("open");
    private static final CFunction READ = CFunction.named("read");
    private static final CFunction CLOSE = CFunction.named("close");
    private static final CFunction POLL = CFunction.named("poll");
    private static final CFunction SYSCALL = CFunction.named("syscall");
    private static final CFunction CLOCK_GETTIME = CFunction.named("clock_gettime");
    private static final CFunction TIMERFD_CREATE = CFunction.named("timerfd_create");
    private static final CFunction TIMERFD_SETTIME = CFunction.named("timerfd_settime");

    private static final CFunction SCHED_SETSCHEDULER = CFunction.named("sched_setscheduler");
    private static final CFunction SETPRIORITY = CFunction.named("setpriority");

    private final MemorySegment errno;
    private final MemorySegment time;
    private final MemorySegment text;
    private final byte[] bytes;

    /// @param readMax the longest text that [#read] returns; the rest of a longer file is left out
    public PreallocatedCalls(int readMax) {
        Arena arena = Arena.ofAuto();
        this.errno = arena.allocate(Linker.Option.captureStateLayout());
        this.time = arena.allocate(SCHED_ATTR_BYTES, 8);
        this.text = arena.allocate(Math.max(readMax, Long.BYTES), 8);
        this.bytes = new byte[readMax];
    }

    /// A file name as the C library wants it, for [#read].
    static MemorySegment name(String path) {
        return Arena.ofAuto().allocateFrom(path);
    }

    /// Sends a signal to one process.
    ///
    /// @return 0 or the error number
    public int kill(long pid, int signal) {
        return (int) call(KILL, pid, signal, 0, 0) == 0 ? 0 : errno.get(JAVA_INT, 0);
    }

    /// Reads a file of `/proc` from its beginning. The text is in [#bytes] until the next call.
    ///
    /// @return its length; -1 if it cannot be read, as when the process has ended
    int read(MemorySegment path) {
        int fd = (int) call(OPEN, path.address(), O_CLOEXEC, 0, 0);
        if (fd < 0) {
            return -1;
        }
        long length = 0;
        long taken;
        do {
            taken = call(READ, fd, text.address() + length, bytes.length - length, 0);
            length += Math.max(taken, 0);
        } while (taken > 0 && length < bytes.length);
        close(fd);
        if (taken < 0) {
            return -1;
        }
        MemorySegment.copy(text, ValueLayout.JAVA_BYTE, 0, bytes, 0, (int) length);
        return (int) length;
    }

    /// What [#read] has read.
    byte[] bytes() {
        return bytes;
    }

    public void close(int fd) {
        // A failed close cannot be handled; the descriptor is free either way.
        long _ = call(CLOSE, fd, 0, 0, 0);
    }

    /// Nanoseconds since boot, including the time for which the machine was suspended.
    public long sinceBoot() {
        long _ = call(CLOCK_GETTIME, CLOCK_BOOTTIME, time.address(), 0, 0);
        return time.get(JAVA_LONG, 0) * SECOND + time.get(JAVA_LONG, 8);
    }

    /// Makes a timer of the clock of [#sinceBoot].
    ///
    /// @return its file descriptor
    public int timer() throws IOException {
        int fd = (int) call(TIMERFD_CREATE, CLOCK_BOOTTIME, O_CLOEXEC, 0, 0);
        if (fd < 0) {
            throw new IOException("timerfd_create: error " + errno.get(JAVA_INT, 0));
        }
        return fd;
    }

    /// Sets a timer to go off once, at that time since boot, or at once if that has passed.
    public void setTimer(int fd, long sinceBoot) {
        time.set(JAVA_LONG, 0, 0);
        time.set(JAVA_LONG, 8, 0);
        time.set(JAVA_LONG, 16, sinceBoot / SECOND);
        time.set(JAVA_LONG, 24, sinceBoot % SECOND);
        long _ = call(TIMERFD_SETTIME, fd, TIMER_ABSTIME, time.address(), 0);
    }

    /// Waits until a timer has gone off since it was set.
    public void awaitTimer(int fd) {
        long _ = call(READ, fd, text.address(), Long.BYTES, 0);
    }

    /// A file descriptor for [#awaitEnd] of a process; negative if it has ended, or before Linux 5.3.
    int openProcess(long pid) {
        return (int) call(SYSCALL, PIDFD_OPEN, pid, 0, 0);
    }

    /// Waits until the process of [#openProcess] has ended.
    ///
    /// @return whether it has
    boolean awaitEnd(int fd, Duration limit) {
        time.set(JAVA_INT, 0, fd);
        time.set(ValueLayout.JAVA_SHORT, 4, POLLIN);
        return (int) call(POLL, time.address(), 1, limit.toMillis(), 0) > 0;
    }

    /// Has the kernel run this thread before all others that want a processor, as far as this user may ask for that: by
    /// real-time scheduling with the lowest priority, else by nice level -20 and a short time slice.
    public void runFirst() {
        time.set(JAVA_INT, 0, 1);
        if ((int) call(SCHED_SETSCHEDULER, 0, SCHED_FIFO, time.address(), 0) != 0) {
            shortenSlice();
            long _ = call(SETPRIORITY, 0, 0, NICE_MIN, 0);
        }
    }

    /// Since Linux 6.12 the thread with the shortest slice runs first among those that wake up, and anybody may ask for one
    /// (`sched_setattr(2)`, `sched_runtime`). Earlier kernels ignore it.
    private void shortenSlice() {
        time.fill((byte) 0);
        time.set(JAVA_INT, 0, SCHED_ATTR_BYTES);
        time.set(JAVA_LONG, 24, SLICE_MIN);
        long _ = call(SYSCALL, SCHED_SETATTR, 0, time.address(), 0);
    }

    private long call(CFunction function, long first, long second, long third, long fourth) {
        return function.call(errno, first, second, third, fourth, 0, 0);
    }
}
