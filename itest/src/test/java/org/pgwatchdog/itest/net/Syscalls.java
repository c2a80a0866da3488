package org.pgwatchdog.itest.net;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;

/// The system calls for which Java has no API.
@SuppressWarnings("restricted")
final class Syscalls {

    static final int SIGKILL = 9;
    static final int SIGCONT = 18;
    static final int SIGSTOP = 19;

    private static final int CLONE_NEWNET = 0x40000000;
    private static final int O_RDONLY_CLOEXEC = 0x80000;

    private static final int AF_INET = 2;
    private static final int SOCK_DGRAM_CLOEXEC = 0x80002;
    private static final Linker LINKER = Linker.nativeLinker();
    private static final MethodHandle OPEN =
            function(
                    "open",
                    FunctionDescriptor.of(
                            ValueLayout.JAVA_INT, ValueLayout.ADDRESS, ValueLayout.JAVA_INT),
                    Linker.Option.firstVariadicArg(2));
    private static final MethodHandle CLOSE = intFunction("close", 1);
    private static final MethodHandle SETNS = intFunction("setns", 2);
    private static final MethodHandle KILL = intFunction("kill", 2);
    private static final MethodHandle SOCKET = intFunction("socket", 3);
    private static final MethodHandle IOCTL =
            function(
                    "ioctl",
                    FunctionDescriptor.of(
                            ValueLayout.JAVA_INT,
                            ValueLayout.JAVA_INT,
                            ValueLayout.JAVA_LONG,
                            ValueLayout.ADDRESS),
                    Linker.Option.firstVariadicArg(2));

    private Syscalls() {}

    /// Moves the calling platform thread, and no other, into the network namespace at `path`.
    static void joinNetworkNamespace(String path) {
        try (Arena arena = Arena.ofConfined()) {
            int descriptor =
                    checked(
                            "open " + path,
                            () ->
                                    (int)
                                            OPEN.invokeExact(
                                                    arena.allocateFrom(path), O_RDONLY_CLOEXEC));
            try {
                checked("setns " + path, () -> (int) SETNS.invokeExact(descriptor, CLONE_NEWNET));
            } finally {
                close(descriptor);
            }
        }
    }

    /// Returns the descriptor of a new socket in the network namespace of the calling thread.
    static int openUdpSocket() {
        return checked("socket", () -> (int) SOCKET.invokeExact(AF_INET, SOCK_DGRAM_CLOEXEC, 0));
    }

    static void ioctl(int descriptor, long request, MemorySegment argument) {
        checked("ioctl", () -> (int) IOCTL.invokeExact(descriptor, request, argument));
    }

    static void close(int descriptor) {
        checked("close", () -> (int) CLOSE.invokeExact(descriptor));
    }

    /// Sends a signal; false if there is no such process any more.
    static boolean kill(long pid, int signal) {
        if (pid <= 1 || pid == ProcessHandle.current().pid()) {
            throw new IllegalArgumentException("refusing to signal process " + pid);
        }
        return invoke("kill", () -> (int) KILL.invokeExact((int) pid, signal)) == 0;
    }

    private interface Call {
        int invoke() throws Throwable;
    }

    private static int checked(String name, Call call) {
        int result = invoke(name, call);
        if (result < 0) {
            throw new IllegalStateException(name + " has failed");
        }
        return result;
    }

    private static int invoke(String name, Call call) {
        try {
            return call.invoke();
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException(name, e);
        }
    }

    private static MethodHandle intFunction(String name, int parameters) {
        ValueLayout[] layouts = new ValueLayout[parameters];
        java.util.Arrays.fill(layouts, ValueLayout.JAVA_INT);
        return function(name, FunctionDescriptor.of(ValueLayout.JAVA_INT, layouts));
    }

    private static MethodHandle function(
            String name, FunctionDescriptor descriptor, Linker.Option... options) {
        MemorySegment symbol = LINKER.defaultLookup().find(name).orElseThrow();
        return LINKER.downcallHandle(symbol, descriptor, options);
    }
}
