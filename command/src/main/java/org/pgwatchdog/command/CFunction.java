package org.pgwatchdog.command;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.Arrays;

/// A function of the C library. 64-bit Linux; thread-safe; [#call] allocates nothing.
public final class CFunction {
    private static final Linker LINKER = Linker.nativeLinker();

    /// One signature for all functions, because linking a signature takes tens of milliseconds at the start. That works
    /// on 64-bit Linux: an integer or a pointer takes the same register whatever its size, a variable argument too, and
    /// no function reads the registers after its last argument.
    private static final MethodHandle FUNCTION = function();

    private final MemorySegment address;

    private CFunction(MemorySegment address) {
        this.address = address;
    }

    /// The function of that name, which must exist.
    public static CFunction named(String name) {
        return new CFunction(LINKER.defaultLookup().findOrThrow(name));
    }

    /// Calls the function; arguments that it does not have are 0.
    ///
    /// @param state receives `errno` if the call fails, as [Linker.Option#captureStateLayout()] lays it out: on Linux one
    /// integer. Memory whose address is passed must stay allocated until the call returns
    /// @return the result; if the function returns an `int`, the upper half must be ignored
    public long call(
            MemorySegment state,
            long first,
            long second,
            long third,
            long fourth,
            long fifth,
            long sixth) {
        try {
            return (long)
                    FUNCTION.invokeExact(
                            address, state, first, second, third, fourth, fifth, sixth);
        } catch (Throwable e) {
            throw new AssertionError("a call into the C library failed", e);
        }
    }

    /// The same with up to six arguments.
    public long callWith(MemorySegment state, long... arguments) {
        long[] all = Arrays.copyOf(arguments, 6);
        return call(state, all[0], all[1], all[2], all[3], all[4], all[5]);
    }

    /// The same for a caller that needs no `errno`.
    long callIgnoringErrno(long... arguments) {
        try (Arena arena = Arena.ofConfined()) {
            return callWith(arena.allocate(Linker.Option.captureStateLayout()), arguments);
        }
    }

    @SuppressWarnings("restricted")
    private static MethodHandle function() {
        return LINKER.downcallHandle(
                FunctionDescriptor.of(
                        JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG,
                        JAVA_LONG),
                Linker.Option.captureCallState("errno"));
    }
}
