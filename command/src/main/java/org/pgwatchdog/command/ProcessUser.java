package org.pgwatchdog.command;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.Closeable;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The user and group IDs of this process (`credentials(7)`), for [Account]. The C library changes them in all threads.
final class ProcessUser {
    private static final int UNCHANGED = -1;

    private static final int SIGQUIT = 3;

    /// More than a `struct sigaction` needs. Filled with zeros, it selects the default action.
    private static final int SIGACTION_BYTES = 256;

    private static final int PR_SET_KEEPCAPS = 8;
    private static final int PR_CAP_AMBIENT = 47;
    private static final int PR_CAP_AMBIENT_RAISE = 2;
    private static final int CAPABILITY_VERSION_3 = 0x20080522;
    private static final int CAP_NET_ADMIN = 12;
    private static final int CAP_NET_RAW = 13;

    /// The layout of `struct passwd` on 64-bit Linux.
    private static final int PASSWD_BYTES = 48;

    private static final int PASSWD_UID = 16;
    private static final int PASSWD_GID = 20;
    private static final int PASSWD_HOME = 32;

    private static volatile @Nullable Account current;

    private ProcessUser() {}

    /// The user to whom this process has switched; empty if it runs as it was started.
    static Optional<Account> switchedTo() {
        return Optional.ofNullable(current);
    }

    static boolean isRoot() {
        return uid() == 0;
    }

    /// The effective user ID.
    static int uid() {
        return (int) call("geteuid");
    }

    static synchronized Optional<Account> lookUp(String name) {
        try (Arena arena = Arena.ofConfined()) {
            return account(call("getpwnam", arena.allocateFrom(name).address()));
        }
    }

    static synchronized Optional<Account> lookUp(int uid) {
        return account(call("getpwuid", uid));
    }

    private static Optional<Account> account(long address) {
        if (address == 0) {
            return Optional.empty();
        }
        MemorySegment entry = memory(address, PASSWD_BYTES);
        return Optional.of(
                new Account(
                        text(entry.get(JAVA_LONG, 0)),
                        entry.get(JAVA_INT, PASSWD_UID),
                        entry.get(JAVA_INT, PASSWD_GID),
                        Path.of(text(entry.get(JAVA_LONG, PASSWD_HOME)))));
    }

    private static String text(long address) {
        return memory(address, Integer.MAX_VALUE).getString(0);
    }

    @SuppressWarnings("restricted")
    private static MemorySegment memory(long address, long bytes) {
        return MemorySegment.ofAddress(address).reinterpret(bytes);
    }

    /// Sets the real and effective IDs until the result is closed. The saved user ID stays 0. It keeps the user from tracing
    /// this process, and `execve(2)` discards it.
    static Closeable borrow(Account user) throws IOException {
        Arena arena = Arena.ofAuto();
        int count = require("getgroups", 0, 0);
        MemorySegment groups = arena.allocate(JAVA_INT, count);
        require("getgroups", count, groups.address());
        long uid = call("getuid");
        long gid = call("getgid");
        long effectiveGid = call("getegid");
        String name = System.getProperty("user.name");
        String home = System.getProperty("user.home");
        MemorySegment quit = arena.allocate(SIGACTION_BYTES, Long.BYTES);
        refuseAttaching(quit);
        Closeable back =
                () -> {
                    require("setresuid", uid, 0, UNCHANGED);
                    require("setresgid", gid, effectiveGid, effectiveGid);
                    require("setgroups", count, groups.address());
                    require("sigaction", SIGQUIT, quit.address());
                    announce(null, name, home);
                };
        try {
            enter(user, 0);
        } catch (IOException e) {
            back.close();
            throw e;
        }
        return back;
    }

    /// Sets all IDs. Capabilities belong to a thread: the other threads lose all of theirs.
    static void become(Account user) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            refuseAttaching(MemorySegment.NULL);
            require("prctl", PR_SET_KEEPCAPS, 1);
            enter(user, user.uid());
            MemorySegment header = arena.allocateFrom(JAVA_INT, CAPABILITY_VERSION_3, 0);
            // Effective, permitted and inheritable, for the capabilities 0 to 31 and 32 to 63.
            MemorySegment sets = arena.allocate(JAVA_INT, 6);
            require("capget", header.address(), sets.address());
            int kept = sets.getAtIndex(JAVA_INT, 1) & (1 << CAP_NET_ADMIN | 1 << CAP_NET_RAW);
            sets.copyFrom(MemorySegment.ofArray(new int[] {kept, kept, kept, 0, 0, 0}));
            require("capset", header.address(), sets.address());
            // These fail before Linux 4.3, where the programs of the service have none either.
            long _ = call("prctl", PR_CAP_AMBIENT, PR_CAP_AMBIENT_RAISE, CAP_NET_ADMIN);
            long _ = call("prctl", PR_CAP_AMBIENT, PR_CAP_AMBIENT_RAISE, CAP_NET_RAW);
        }
    }

    /// On SIGQUIT the Java machine opens a socket by which its effective user can load code into it.
    ///
    /// @param previous receives the action that was set
    private static void refuseAttaching(MemorySegment previous) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            long standard = arena.allocate(SIGACTION_BYTES, Long.BYTES).address();
            require("sigaction", SIGQUIT, standard, previous.address());
        }
    }

    private static void enter(Account user, int savedUid) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            require("initgroups", arena.allocateFrom(user.name()).address(), user.gid());
            require("setresgid", user.gid(), user.gid(), user.gid());
            require("setresuid", user.uid(), user.uid(), savedUid);
        } catch (IOException e) {
            throw new IOException(
                    "could not switch from root to user " + user.name() + ": " + e.getMessage(), e);
        }
        announce(user, user.name(), user.home().toString());
    }

    private static void announce(@Nullable Account user, String name, String home) {
        current = user;
        System.setProperty("user.name", name);
        System.setProperty("user.home", home);
    }

    /// Calls a function that returns an `int`, which is negative if it fails.
    private static int require(String function, long... arguments) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment errno = arena.allocate(JAVA_INT);
            long[] all = Arrays.copyOf(arguments, 3);
            int result =
                    (int) CFunction.named(function).call(errno, all[0], all[1], all[2], 0, 0, 0);
            if (result < 0) {
                String reason = text(call("strerror", errno.get(JAVA_INT, 0)));
                throw new IOException(function + " failed: " + reason);
            }
            return result;
        }
    }

    private static long call(String function, long... arguments) {
        return CFunction.named(function).callIgnoringErrno(arguments);
    }
}
